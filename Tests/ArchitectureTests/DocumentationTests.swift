import Testing

/// Checks that the pages for users are complete, short, and linked correctly.
@Suite struct DocumentationTests {
    private static let manual = "Sources/Docs/"
    private static let specifications = ["Apps/Protocol.md", "Apps/Encryption.md"].map { manual + $0 }

    @Test func `the client protocol's page lists every error of the HTTP resources`() throws {
        let page = try Repository.text("Sources/Docs/Apps/Protocol.md")
        let listed = Set(
            Prose.lines(of: page).filter { $0.hasPrefix("| `") }.map { $0.dropFirst(3).prefix { $0 != "`" } })
        let registry = try Repository.text("Sources/Server/Shells/RoostTransport/ClientPort/HTTP/ErrorAnswer.swift")
        let codes = registry.matches(of: /case \w+ = "([A-Z_]+)"/).map(\.output.1)
        #expect(codes.count > 10)
        #expect(codes.filter { !listed.contains($0) } == [])
    }

    @Test func `the page of settings lists every setting`() throws {
        let page = try Repository.text("Sources/Docs/Run/Settings.md")
        let settings = try Repository.text("Sources/Server/Shells/RoostSettings/Table/Setting+All.swift")
        let keys = settings.matches(of: /Setting\(\s*"([a-z0-9-]+)"/).map(\.output.1)
        #expect(keys.count > 5)
        #expect(keys.filter { !page.contains("`--\($0)`") } == [])
    }

    @Test func `the page of the admin API lists every resource`() throws {
        let page = try Repository.text("Sources/Docs/Run/AdminAPI.md")
        let folders = ["RoostAdmin", "RoostServer"].map { "Sources/Server/Shells/\($0)/" }
        // `AdminCaller` has the beginnings of paths, and no routes.
        let lines = Repository.sources.filter { folders.contains(where: $0.path.hasPrefix) }
            .filter { !$0.path.hasSuffix("/AdminCaller.swift") }
            .flatMap { Prose.lines(of: $0.text) }
        let paths = lines.flatMap { $0.split(separator: "\"") }.filter { $0.hasPrefix("/admin/v1/") }
            .map { $0.replacing(/:(\w+)/) { $0.1.uppercased() } }
        #expect(paths.count > 10)
        #expect(paths.filter { !page.contains(" \($0)`") && !page.contains(" \($0)?") } == [])
    }

    @Test func `the page for contributors gives a reason for each dependency`() throws {
        let page = try Repository.text("Sources/Docs/Develop/Contributing.md")
        let manifest = try Repository.text("Package.swift")
        let packages = manifest.matches(of: /\.package\(\s*url: "[^"]*\/([^"\/]+)"/).map(\.output.1)
        #expect(packages.count > 5)
        #expect(packages.filter { !page.contains("\n| \($0) | ") } == [])
    }

    @Test func `the page of the terminal lists every command of the chat`() throws {
        let page = try Repository.text("Sources/Docs/Use/Terminal.md")
        let listed = Set(page.matches(of: /`\/([a-z-]+)/).map(\.output.1))
        let folder = "Sources/Commands/roost/Chat/Commands"
        let source = try Repository.entries(folder).map { try Repository.text("\(folder)/\($0)") }.joined()
        let commands = Set(source.matches(of: /SlashCommand\(\s*"\/([a-z-]+)/).map(\.output.1))
        #expect(commands.count > 10)
        #expect(commands.subtracting(listed) == [])
    }

    @Test func `the README has one page`() throws {
        let lines = Prose.lines(of: try Repository.text("README.md"))
        #expect(lines.count <= 121)
        for line in lines where !line.hasPrefix("|") { #expect(line.count <= 120, "\(line)") }
    }

    @Test func `only the specifications have more than 300 lines`() throws {
        for path in Repository.pages where !DocumentationTests.specifications.contains(path) {
            let count = Prose.lines(of: try Repository.text(path)).count - 1
            #expect(count <= 300, "split \(path) by subject")
        }
    }

    @Test func `the manual's first page links to every other one`() throws {
        let manual = DocumentationTests.manual
        let linked = Set(links(in: try Repository.text(manual + "README.md")).map { manual + $0 })
        #expect(Repository.pages.filter { $0.hasPrefix(manual) && !linked.contains($0) } == [manual + "README.md"])
    }

    @Test(arguments: Repository.pages)
    func `paths on the pages exist`(path: String) throws {
        for code in try Repository.text(path).utf8.split(separator: UInt8(ascii: "`")).map(Substring.init)
        where ["./", "Sources/", "Tests/", "bench/", "cluster/"].contains(where: code.hasPrefix) {
            guard let match = code.wholeMatch(of: /(?:\.\/)?((?:Sources|Tests|bench|cluster)\/\w[\w\/.-]*)/) else {
                continue
            }
            #expect(Repository.exists(String(match.output.1)), "\(path) names \(match.output.1)")
        }
    }

    @Test(arguments: Repository.pages)
    func `links lead to a file, and to one of its headings`(path: String) throws {
        let folder = path.split(separator: "/").dropLast().map { "\($0)/" }.joined()
        for link in links(in: try Repository.text(path)) where !link.contains(":") {
            let parts = link.split(separator: "#", omittingEmptySubsequences: false)
            let target = parts[0].isEmpty ? path : folder + parts[0]
            try #require(Repository.exists(target), "\(path) links to \(link)")
            guard parts.count > 1 else { continue }
            let hasHeading = anchors(in: try Repository.text(target)).contains(String(parts[1]))
            #expect(hasHeading, "\(path) links to \(link)")
        }
    }

    private func links(in page: String) -> [Substring] {
        page.utf8.split(separator: UInt8(ascii: "]")).map(Substring.init).filter { $0.hasPrefix("(") }
            .map { $0.dropFirst().prefix { $0 != ")" } }
    }

    /// GitHub names a heading in lower case, without punctuation and with hyphens for spaces.
    private func anchors(in page: String) -> [String] {
        Prose.lines(of: page).filter { $0.hasPrefix("#") }.map { heading in
            heading.drop { $0 == "#" }.dropFirst().lowercased()
                .filter { $0.isLetter || $0.isNumber || " -_".contains($0) }.replacing(" ", with: "-")
        }
    }
}
