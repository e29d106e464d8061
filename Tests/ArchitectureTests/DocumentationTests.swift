import Testing

/// Checks that the pages for users are complete.
@Suite struct DocumentationTests {
    @Test func `the client protocol's page lists every error of the HTTP resources`() throws {
        let page = try Repository.text("Sources/Docs/Apps/Protocol.md")
        let registry = try Repository.text("Sources/Server/Shells/RoostTransport/Resources/ErrorAnswer.swift")
        let codes = registry.matches(of: /case \w+ = "([A-Z_]+)"/).map(\.output.1)
        #expect(codes.count > 10)
        for code in codes { #expect(page.contains("\n| `\(code)` | "), "\(code)") }
    }

    @Test func `the operations page lists every setting`() throws {
        let page = try Repository.text("Sources/Docs/Run/Install.md")
        let settings = try Repository.text("Sources/Server/Shells/RoostServer/Configuration/NodeSettings.swift")
        let keys = settings.matches(of: /(?:text|number|isSet)\("([a-z-]+)"[,)]/).map(\.output.1)
        #expect(keys.count > 5)
        for key in keys { #expect(page.contains("`--\(key)`"), "--\(key)") }
    }

    @Test func `the page of dependencies gives a reason for each`() throws {
        let page = try Repository.text("Sources/Docs/Develop/Dependencies.md")
        let manifest = try Repository.text("Package.swift")
        let packages = manifest.matches(of: /\.package\(\s*url: "[^"]*\/([^"\/]+)"/).map(\.output.1)
        #expect(packages.count > 5)
        for package in packages { #expect(page.contains("\n| \(package) | "), "\(package)") }
    }

    @Test func `the map of the code lists every target`() throws {
        let map = try Repository.text("Sources/Docs/Design/Architecture.md")
        for layer in Layering.layers { #expect(map.contains("`\(layer.directory)`"), "\(layer.directory)") }
    }

    @Test func `the README has one page`() throws {
        let lines = try Repository.text("README.md").split(separator: "\n", omittingEmptySubsequences: false)
        #expect(lines.count <= 121)
        for line in lines { #expect(line.count <= 120, "\(line)") }
    }

    @Test func `the page for users lists every command of the chat`() throws {
        let page = try Repository.text("Sources/Docs/Use/Terminal.md")
        let folder = "Sources/Commands/roost/Chat/Commands"
        let source = try Repository.entries(folder).map { try Repository.text("\(folder)/\($0)") }.joined()
        let commands = Set(source.matches(of: /SlashCommand\(\s*"\/([a-z-]+)/).map(\.output.1))
        #expect(commands.count > 10)
        for command in commands { #expect(page.contains(try Regex("`/\(command)\\b")), "/\(command)") }
    }

    @Test(arguments: Repository.pages)
    func `paths on the pages exist`(path: String) throws {
        let page = try Repository.text(path)
        for match in page.matches(of: /`(?:\.\/)?((?:Sources|Tests|bench|cluster)\/\w[\w\/.-]*)`/) {
            #expect(Repository.exists(String(match.output.1)), "\(path) names \(match.output.1)")
        }
        let folder = path.split(separator: "/").dropLast().map { "\($0)/" }.joined()
        for match in page.matches(of: /\]\(([^):#]+)(?:#[^)]*)?\)/) {
            #expect(Repository.exists(folder + match.output.1), "\(path) links to \(match.output.1)")
        }
    }
}
