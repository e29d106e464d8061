import Foundation
import RoostTransport
import Testing

/// The browser client, as a node serves it.
@Suite struct WebFileTests {
    private static let folder = URL(filePath: #filePath).appending(path: "../../../../../../Sources/Web")
        .standardized

    /// The paths of all files that a browser needs, from the folder.
    private static func paths() throws -> [String] {
        let found = try FileManager.default.subpathsOfDirectory(atPath: folder.path)
        return found.filter { $0.contains(".") && !$0.hasSuffix(".d.ts") }
            .filter { !$0.hasPrefix("dashboard/") && !$0.hasPrefix("node/") }
            .filter { !["package.json", "tsconfig.json"].contains($0) }
    }

    // Tests/web/served.js compares the contents.
    @Test func `every file of the client is served`() async throws {
        let paths = try WebFileTests.paths()
        #expect(paths.count > 50)
        try await TestServer.run { server in
            var tags: Set<String> = []
            for path in paths {
                let reply = try await server.ask("HEAD", path == "index.html" ? "/" : "/\(path)")
                #expect(reply.status == 200, "\(path) is missing: run node Tests/web/embed.js")
                #expect(reply.header("Content-Type") != "application/octet-stream", "\(path) has an unknown type")
                tags.insert(try #require(reply.header("ETag")))
            }
            #expect(tags.count == paths.count)
        }
    }

    @Test func `the page may run only code from its own server`() async throws {
        try await TestServer.run { server in
            let page = try await server.ask("GET", "/")
            #expect(page.header("Content-Type") == "text/html; charset=utf-8")
            #expect(page.header("Content-Security-Policy")?.hasPrefix("default-src 'self'; ") == true)
            #expect(page.header("Content-Security-Policy")?.contains("unsafe") == false)
            #expect(page.header("X-Content-Type-Options") == "nosniff")
            #expect(page.header("Referrer-Policy") == "no-referrer")
            let module = try await server.ask("GET", "/screens/main.js?1")
            #expect(module.header("Content-Type") == "text/javascript; charset=utf-8")
        }
    }

    @Test func `a browser loads only files that have changed`() async throws {
        try await TestServer.run { server in
            let page = try await server.ask("GET", "/")
            let tag = try #require(page.header("ETag"))
            #expect(page.header("Cache-Control") == "no-cache")
            for known in [tag, String(tag.dropFirst(2)), "\"other\", \(tag)", "*"] {
                let reply = try await server.ask("GET", "/", headers: ["If-None-Match": known])
                #expect(reply.status == 304 && reply.body == "" && reply.header("ETag") == tag, "\(known)")
            }
            for known in ["\"other\"", tag.filter { $0 != "\"" }] {
                #expect(try await server.ask("GET", "/", headers: ["If-None-Match": known]).body == page.body)
            }
        }
    }

    @Test func `files can only be read`() async throws {
        try await TestServer.run { server in
            let head = try await server.ask("HEAD", "/")
            #expect(head.status == 200 && head.body == "" && head.header("ETag") != nil)
            for method in ["POST", "PUT", "DELETE"] {
                #expect(try await server.ask(method, "/").status == 405)
            }
        }
    }

    @Test(arguments: [
        "/package.json", "/screens", "/screens/", "/screens/../index.html", "/screens/%2e%2e/index.html",
        "/..%2fPackage.swift", "//screens/main.js", "/screens/main.js/", "/Screens/main.js", "/v1", "/v1/",
        "/dashboard", "/dashboard/main.js",
    ])
    func `nothing else is found`(path: String) async throws {
        try await TestServer.run { server in
            let reply = try await server.ask("GET", path)
            #expect(reply.status == 404)
        }
    }

    @Test func `a node can do without the client`() async throws {
        try await TestServer.run(servesWeb: false) { server in
            for (path, status) in [("/", 404), ("/screens/main.js", 404), ("/livez", 200)] {
                let reply = try await server.ask("GET", path)
                #expect(reply.status == status, "\(path)")
            }
        }
    }
}
