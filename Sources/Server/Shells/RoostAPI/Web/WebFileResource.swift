import HTTPTypes
import Hummingbird
import NIOCore
import RoostTransport

/// `GET` for one file of the browser client.
package struct WebFileResource: ClientFeature {
    let file: WebFile

    /// Nothing inline, and nothing from other origins. Files that people have sent are blobs of the page.
    private static let policy = """
        default-src 'self'; img-src 'self' blob:; media-src 'self' blob:; object-src 'none'; base-uri 'none'; \
        form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types worker
        """

    /// The files of the browser client.
    package static var all: [any ClientFeature] { WebFile.all.map(WebFileResource.init) }

    package var routes: [Route] { [Route(file.path, [(.get, read)])] }

    func read(_ request: Request, _ context: ResourceContext) -> Response {
        let tag = "\"\(file.hash)\""
        var fields: HTTPFields = [
            .contentType: file.contentType,
            // Weak, because both encodings have it.
            .eTag: "W/\(tag)",
            .vary: "Accept-Encoding",
            // Browsers ask each time: modules of different versions must not meet.
            .cacheControl: "no-cache",
            .contentSecurityPolicy: WebFileResource.policy,
            .xContentTypeOptions: "nosniff",
            .referrerPolicy: "no-referrer",
        ]
        // The header may list several tags. A quoted tag is unique.
        if let known = request.headers[.ifNoneMatch], known == "*" || known.contains(tag) {
            return Response(status: .notModified, headers: fields)
        }
        let compressed = acceptsGzip(request) ? file.compressed.bytes : nil
        if compressed != nil { fields[.contentEncoding] = "gzip" }
        return Response(status: .ok, headers: fields, body: ResponseBody(byteBuffer: compressed ?? file.bytes))
    }

    private func acceptsGzip(_ request: Request) -> Bool {
        let encodings = (request.headers[.acceptEncoding] ?? "").lowercased().filter { $0 != " " }
        return encodings.split(separator: ",").contains { encoding in
            let weighted = "gzip;q="
            return encoding == "gzip"
                || (encoding.hasPrefix(weighted) && Double(encoding.dropFirst(weighted.count)) != 0)
        }
    }
}

extension HTTPField.Name {
    fileprivate static let referrerPolicy = known("Referrer-Policy")
}
