import Testing

/// Rules of this project that the compiler does not check.
@Suite struct HouseRuleTests {
    /// A longer file has more than one subject.
    static let linesMax = 600

    @Test(arguments: Rule.ofSources)
    func `sources follow the rule`(rule: Rule) throws {
        for file in Repository.sources { try expect(rule, in: file) }
    }

    @Test(arguments: Rule.ofPureCode)
    func `pure code follows the rule`(rule: Rule) throws {
        for target in Manifest.ofRepository.targets where Layering.isPure(target) {
            for file in Repository.sources where file.path.hasPrefix(target.directory + "/") {
                try expect(rule, in: file)
            }
        }
    }

    @Test func `numbers from outside are read within a range`() throws {
        let rule = Rule(
            "unbounded number", "use readStreamNumber, readCounter, readMilliseconds or readCount",
            #"\btry (\w+\.)?readVarint\(\)"#)
        #expect(try rule.offences(SourceCode("let version = try reader.readVarint()")) == [1])
        for file in Repository.sources where !file.path.hasPrefix("Sources/Base/RoostCore/Bytes/") {
            try expect(rule, in: file)
        }
    }

    @Test func `numbers are written within the range in which they are read`() throws {
        let rule = Rule(
            "unbounded number", "use writeStreamNumber, writeCounter, writeMilliseconds or writeCount",
            #"writeVarint\("#)
        #expect(try rule.offences(SourceCode("writer.writeVarint(version)")) == [1])
        // Clients' frames follow protobuf, and fuzzing needs numbers out of range.
        let free = [
            "Sources/Base/RoostCore/Bytes/", "Sources/Protocol/RoostFrameCodec/", "Sources/Testing/RoostFuzzing/",
        ]
        for file in Repository.sources where !free.contains(where: file.path.hasPrefix) {
            try expect(rule, in: file)
        }
    }

    @Test func `only one place writes to the terminal, and it escapes text from others`() throws {
        let place = "Sources/Commands/roost/Ring/Output.swift"
        let rule = Rule(
            "terminal", "print() and Output escape control characters",
            #"standardOutput|\bSwift\.print\(|\bfputs\(|\bputs\("#)
        #expect(try rule.offences(SourceCode(Repository.text(place))) != [])
        for file in Repository.sources where file.path.hasPrefix("Sources/Commands/roost/") && file.path != place {
            try expect(rule, in: file)
        }
    }

    /// Their extensions are in several files, so the compiler cannot keep their state private.
    @Test(arguments: ["gateway": "Gateway/GatewayMachine", "replica": "Replica/ReplicaMachine"])
    func `other parts of a shard do not touch the stored properties of a role`(name: String, file: String) throws {
        let text = try Repository.text("Sources/Server/Machines/RoostNode/\(file).swift")
        let properties = text.matches(of: /\n    (?:var|let) (\w+)/).map(\.1)
        let rule = Rule(
            "stored property", "call a named method of the \(name)",
            #"\b\#(name)\.(\#(properties.joined(separator: "|")))\b(?!\()"#)
        #expect(try rule.offences(SourceCode("gateway.view = nil; replica.ring = nil")) == [1])
        for file in Repository.sources where file.path.hasPrefix("Sources/Server/Machines/RoostNode/") {
            try expect(rule, in: file)
        }
    }

    @Test func `the rules of accounts, groups and files do not know HTTP`() throws {
        let rule = Rule(
            "HTTP", "take values and throw a Denial; only resources read requests",
            #"\b(Hummingbird\w*|\w*HTTP\w*|Request|RequestBody|ResourceContext|Response)\b"#)
        #expect(try rule.offences(SourceCode("import HTTPTypes\nlet r: RegisterRequest\nResponse(denial)")) == [1, 3])
        let edge: [String] = ["/HTTP/", "/Web/", "/Tus", "Resources", "Answer.swift"]
        let rules: [Repository.SwiftFile] = Repository.sources.filter { file in
            file.path.hasPrefix("Sources/Server/Shells/RoostAPI/") && !edge.contains { file.path.contains($0) }
                && !file.code.text.contains("ClientFeature")
        }
        for name in ["Denial", "AccountAccess", "AccountDeletion", "NameRelease", "Admission", "PasswordCheck"] {
            #expect(rules.contains { $0.path.hasSuffix("/\(name).swift") })
        }
        for file in rules { try expect(rule, in: file) }
    }

    private func expect(_ rule: Rule, in file: Repository.SwiftFile) throws {
        for line in try rule.offences(file.code) {
            Issue.record("\(file.path):\(line): \(rule.name): \(rule.reason)")
        }
    }

    @Test func `the code contains no open tasks`() throws {
        let marks = try LinePattern(#"\b(TODO|FIXME|XXX|HACK)\b"#)
        #expect(marks.lines(in: "done\n// FIXME\n") == [2])
        for file in Repository.sources {
            for line in marks.lines(in: file.text) { Issue.record("\(file.path):\(line): do it or open an issue") }
        }
    }

    @Test func `files are short`() {
        for file in Repository.sources + Repository.tests {
            let lines = file.code.lines.count
            #expect(lines <= HouseRuleTests.linesMax, "\(file.path) has \(lines) lines")
        }
    }

    @Test func `folders have meaningful names`() {
        let nameless: Set = ["utils", "util", "helpers", "helper", "common", "misc", "extensions", "new", "shared"]
        for path in Repository.directories(under: "Sources") + Repository.directories(under: "Tests") {
            let name = path.split(separator: "/").last.map { $0.lowercased() } ?? ""
            #expect(!nameless.contains(name), "\(path)")
        }
    }

    @Test func `tests use only public interfaces`() throws {
        let rule = Rule("testable import", "release builds do not support it", #"@testable\b"#)
        for file in Repository.tests { try expect(rule, in: file) }
    }

    @Test func `the top level contains only known entries`() {
        // SwiftPM writes Package.resolved.
        let allowed: Set = [
            "Package.swift", "Package.resolved", "Sources", "Tests", "cluster", "bench", "README.md", "LICENSE",
        ]
        for entry in Repository.entries("") where !entry.hasPrefix(".") {
            #expect(allowed.contains(entry), "\(entry)")
        }
    }
}
