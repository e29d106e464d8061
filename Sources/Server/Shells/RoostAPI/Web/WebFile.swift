import CWebFiles
import NIOCore
import RoostCore

/// A file of the browser client. The program contains all of them.
struct WebFile: Sendable {
    /// The path at which it is served: `/` for the page itself.
    let path: String
    let bytes: ByteBuffer
    let compressed: Gzip
    let contentType: String
    /// The SHA-256 of `bytes`, in base64url.
    let hash: String

    static let workerPath = "/worker.js"

    /// The files that only the admin port serves.
    static let dashboard: [WebFile] = embedded(ofDashboard: true)

    /// Every file of the client.
    static let all: [WebFile] = {
        let files: [WebFile] = embedded(ofDashboard: false)
        let page = files.filter { $0.path != workerPath }
        return files.map { $0.path == workerPath ? $0.listing(page) : $0 }
    }()

    private static func embedded(ofDashboard: Bool) -> [WebFile] {
        var (files, index): ([WebFile], Int) = ([], 0)
        while let file = roost_web_file(index)?.pointee {
            index += 1
            let path = String(cString: file.path)
            guard path.hasPrefix("/dashboard/") == ofDashboard else { continue }
            files.append(WebFile(path: path, content: Array(UnsafeBufferPointer(start: file.bytes, count: file.size))))
        }
        return files
    }

    init(path: String, content: [UInt8]) {
        let isCode = path.hasSuffix(".js") || path.hasSuffix(".css")
        let content = isCode ? WebSource.withoutComments(content) : content
        self.path = path == "/index.html" ? "/" : path
        bytes = ByteBuffer(bytes: content)
        compressed = Gzip(bytes)
        contentType = WebFile.contentType(of: path)
        hash = Base64URL.encode(SHA256.hash(content))
    }

    /// The service worker with the paths and a hash of the other files, so that browsers update it when any changes.
    /// A module of its own would not do: Chromium fails to update a worker of which only an import has changed.
    private func listing(_ files: [WebFile]) -> WebFile {
        let hash = Base64URL.encode(SHA256.hash(files.flatMap(\.hash.utf8)))
        let release = #"const release = {"paths": \#(files.map(\.path)), "hash": "\#(hash)"}"#
        return WebFile(path: path, content: Array(bytes.readableBytesView) + Array(release.utf8))
    }

    private static func contentType(of path: String) -> String {
        switch path.split(separator: ".").last {
        case "css": "text/css; charset=utf-8"
        case "html": "text/html; charset=utf-8"
        case "js": "text/javascript; charset=utf-8"
        case "json": "application/json"
        case "png": "image/png"
        case "svg": "image/svg+xml"
        case "webmanifest": "application/manifest+json"
        default: "application/octet-stream"
        }
    }
}
