import Testing

/// Checks the dependencies between targets. SwiftPM allows a file to import any target of its package, declared or not.
@Suite struct LayeringTests {
    private let manifest = Manifest.ofRepository

    private var code: [Manifest.Target] { manifest.targets.filter { $0.kind != .tests } }

    private func files(of target: Manifest.Target) -> [Repository.SwiftFile] {
        (target.kind == .tests ? Repository.tests : Repository.sources).filter {
            $0.path.hasPrefix(target.directory + "/")
        }
    }

    @Test func `a target depends only on the groups that its folder may see`() throws {
        for target in code {
            let group = try #require(Group(of: target), "\(target.directory) is in no group")
            for need in target.needs.sorted() {
                let needed = try #require(manifest[need].flatMap(Group.init), "\(target.name) needs \(need)")
                #expect(group.sees.contains(needed), "\(target.directory) may not use \(needed.rawValue)/\(need)")
            }
        }
    }

    @Test func `clients and the server cannot see each other`() {
        #expect(Group.client.sees.flatMap(\.sees).allSatisfy { ![.machines, .shells].contains($0) })
        #expect(!Group.shells.sees.flatMap(\.sees).contains(.client))
    }

    @Test func `deterministic code depends only on deterministic code`() {
        for target in code where Layering.isDeterministic(target) {
            for need in target.needs.sorted() {
                #expect(manifest[need].map(Layering.isDeterministic) == true, "\(target.name) needs \(need)")
            }
            #expect(target.products.subtracting(Layering.pureProducts) == [], "\(target.name)")
        }
    }

    @Test func `a file imports only what its target declares`() {
        for target in manifest.targets {
            for file in files(of: target) {
                let allowed = Layering.allowed(target, path: file.path)
                for (module, line) in file.code.imports where !allowed.contains(module) {
                    Issue.record("\(file.path):\(line): \(target.name) may not import \(module): see Package.swift")
                }
            }
        }
    }

    @Test func `every dependency is imported`() {
        for target in manifest.targets {
            let imported = files(of: target).flatMap(\.code.imports).map(\.module)
            for unused in target.needs.union(target.products).subtracting(imported).sorted() {
                Issue.record("no file of \(target.name) imports \(unused): remove it from Package.swift")
            }
        }
    }

    @Test func `every Swift file belongs to a target`() {
        let known = Set(manifest.targets.flatMap(files(of:)).map(\.path) + ["Tests/XCTMain.swift"])
        for file in Repository.sources + Repository.tests where !known.contains(file.path) {
            Issue.record("\(file.path) is never compiled: Package.swift has no target for its folder")
        }
    }

    @Test func `the folder of sources contains only the groups`() {
        let known = Set(Group.allCases.map(\.rawValue))
            .union(["Server", "Web", "Docs", "Samples", "README.md"].map { "Sources/\($0)" })
        for folder in ["Sources", "Sources/Server"] {
            for entry in Repository.entries(folder) { #expect(known.contains("\(folder)/\(entry)")) }
        }
    }

    @Test func `every target has tests, in the same group`() {
        for target in code where target.kind == .swift && Layering.untested[target.name] == nil {
            let expected = "Tests" + target.directory.dropFirst("Sources".count) + "Tests"
            #expect(manifest["\(target.name)Tests"]?.directory == expected)
        }
    }

    @Test func `the map of the code lists every target`() throws {
        let map = try Repository.text("Sources/README.md")
        for target in code where !map.contains("`\(target.name)`") { Issue.record("the map lacks `\(target.name)`") }
    }

    @Test func `the manifest's targets are parsed with their dependencies`() {
        let parsed = Manifest(
            """
            let nioCore: Target.Dependency = .product(name: "NIOCore", package: "swift-nio")
            let package = Package(
                targets: [
                    system("Base/C", pkgConfig: "c"),
                    library("Base/Low", [.target(name: "C", condition: .when(platforms: [.linux]))]),
                    library(
                        "Client/High", ["Low", nioCore], exclude: ["x"]),
                    program("tool", ["High"], path: "bench/Tool"),
                    tests("Base/LowTests", ["Low"]),
                ])
            """)
        #expect(
            parsed.targets == [
                .init(kind: .c, directory: "Sources/Base/C", name: "C"),
                .init(kind: .swift, directory: "Sources/Base/Low", name: "Low", needs: ["C"]),
                .init(
                    kind: .swift, directory: "Sources/Client/High", name: "High", needs: ["Low"], products: ["NIOCore"]),
                .init(kind: .swift, directory: "bench/Tool", name: "tool", needs: ["High"]),
                .init(kind: .tests, directory: "Tests/Base/LowTests", name: "LowTests", needs: ["Low"]),
            ])
        #expect(parsed.targets.map(Group.init) == [.base, .base, .client, .benchmarks, nil])
    }

    @Test(arguments: [
        ("RoostNode", "Foundation", false), ("RoostNode", "RoostLog", false), ("RoostNode", "RoostRing", true),
        ("RoostSimulator", "Dispatch", false), ("RoostConnection", "Glibc", false), ("RoostStorage", "Glibc", true),
        ("RoostClient", "RoostNode", false), ("RoostFrameCodec", "Foundation", true),
    ])
    func `a target may import what its place allows`(name: String, module: String, isAllowed: Bool) throws {
        let target = try #require(manifest[name])
        #expect(Layering.allowed(target, path: target.directory + "/File.swift").contains(module) == isAllowed)
    }
}
