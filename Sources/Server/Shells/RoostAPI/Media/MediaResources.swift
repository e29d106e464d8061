import HTTPTypes
import Hummingbird
import NIOCore
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing
import RoostTransport

/// `/v1/media/{id}`: reads and deletes files, and makes links to them.
struct MediaResources: ClientFeature {
    let access: AccountAccess
    let media: any MediaService
    let transfers: TransferShares
    /// Downloads of a single piece hold a quarter of the memory, and a screen may show a hundred small pictures.
    let smallTransfers: TransferShares = TransferShares(countMax: 256)

    struct LinkRequest: Decodable {
        let type: String?
    }

    struct LinkAnswer: ResponseEncodable {
        let path: String
    }

    var routes: [Route] {
        [
            Route("/v1/media", [(.get, limits)], isOverridable: true),
            Route("/v1/media/:id", [(.get, read), (.delete, delete)]),
            Route("/v1/media/:id/link", [(.post, link)]),
        ]
    }

    /// `GET /v1/media`
    func limits(_ request: Request, _ context: ResourceContext) async throws -> Response {
        _ = try await access.caller(of: request)
        return try MediaLimitsAnswer(media.limits).response(from: request, context: context)
    }

    /// `GET /v1/media/{id}`, with a token or by a link.
    func read(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let file = try file(in: context)
        let (reader, type) = try await permission(for: request, file)
        let result = await media.ask(.find(file), goal: .one)
        guard case .file(let record) = result.accepted.first?.answer.answer else { throw result.fileError }
        let etag = "\"\(file)\""
        var fields = HTTPFields()
        fields[.eTag] = etag
        fields[.cacheControl] = "private, max-age=31536000, immutable"
        fields[.acceptRanges] = "bytes"
        fields[.contentType] = type.isEmpty ? "application/octet-stream" : type
        // Uploaded bytes never run as a page of this service.
        fields[.contentDisposition] = type.isEmpty ? "attachment" : "inline"
        fields[.xContentTypeOptions] = "nosniff"
        fields[.contentSecurityPolicy] = "sandbox; default-src 'none'"
        if request.headers[.ifNoneMatch] == etag { return Response(status: .notModified, headers: fields) }
        let isWhole = request.headers[.ifRange].map { $0 != etag } ?? false
        switch ByteRange(isWhole ? nil : request.headers[.range], length: record.length) {
        case .all:
            let body = try await body(file, 0..<record.length, for: reader, request, context)
            return Response(status: .ok, headers: fields, body: body)
        case .part(let range):
            fields[.contentRange] = "bytes \(range.lowerBound)-\(range.upperBound - 1)/\(record.length)"
            let body = try await body(file, range, for: reader, request, context)
            return Response(status: .partialContent, headers: fields, body: body)
        case .outside:
            throw Denial(.beyondEnd(length: record.length), .badRange, "the file has only \(record.length) bytes")
        }
    }

    /// `DELETE /v1/media/{id}`
    func delete(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        let deletion = MediaRequest.delete(
            try file(in: context), by: caller.name, at: WallClock.now)
        let result = await media.ask(deletion, goal: .quorum)
        guard result.end == .reached else { throw result.fileError }
        return Response(status: .noContent)
    }

    /// `POST /v1/media/{id}/link`
    func link(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let caller = try await access.caller(of: request)
        let hasBody = request.headers[.contentType] != nil
        let type = hasBody ? try await RequestBody.decode(LinkRequest.self, request, context).type ?? "" : ""
        guard type.isEmpty || FileLink.types.contains(type) else {
            throw Denial.badRequest("type must be one of \(FileLink.types.joined(separator: ", "))")
        }
        let link = FileLink(
            file: try file(in: context), account: caller.name, device: caller.device,
            untilSeconds: WallClock.now.seconds + FileLink.lifetimeSeconds, type: type)
        guard let secretHash = caller.account.secretHash(of: caller.device) else {
            throw Denial.unauthenticated
        }
        return try LinkAnswer(path: link.path(secretHash: secretHash)).response(from: request, context: context)
    }

    // MARK: Access

    private func file(in context: ResourceContext) throws(Denial) -> FileID {
        guard let file = FileID(context.pathPart("id")) else { throw .mediaGone }
        return file
    }

    /// Checks that the request may read the file. Returns whose share it uses, and the content type that its link
    /// allows. Links have a share of their own: a holder of one must not be able to stop the account's transfers.
    private func permission(
        for request: Request, _ file: FileID
    ) async throws(Denial) -> (reader: LimitKey, type: String) {
        let query = request.uri.queryParameters
        guard let signature = query["signature"] else {
            return (.account(try await access.caller(of: request).name), "")
        }
        guard let account = query["user"].flatMap({ UserName(String($0)) }),
            let device = query["device"].flatMap({ UInt64($0, radix: 16) }).map({ DeviceID($0) }),
            let until = query["until"].flatMap({ UInt64($0) })
        else { throw .badMediaLink }
        let type = query["type"].map { String($0) } ?? ""
        let link = FileLink(file: file, account: account, device: device, untilSeconds: until, type: type)
        guard let known = try await access.account(named: account), known.state == .active,
            let secretHash = known.secretHash(of: device),
            link.isValid(String(signature), secretHash: secretHash, nowSeconds: WallClock.now.seconds)
        else { throw .badMediaLink }
        return (.device(account, device), type)
    }

    // MARK: Bytes

    /// The bytes of a file, only as fast as the client takes them. The file is opened, or its first piece read, before
    /// the status of the response: so a file that cannot be read is an error and not a broken connection.
    private func body(
        _ file: FileID, _ range: Range<Int>, for reader: LimitKey, _ request: Request, _ context: ResourceContext
    ) async throws(Denial) -> ResponseBody {
        let channel = context.channel
        let isForHead = request.method == .head
        // The system cannot encrypt what it copies into a socket.
        if !isForHead, range.count > FilePieces.bytesMin, await !ClientPortTLS.secures(channel),
            let open = await media.open(file)
        {
            return ResponseBody(contentLength: range.count) { writer in
                try await open.send(range, to: channel)
                try await writer.finish(nil)
            }
        }
        let transfer = try (range.count > FilePieces.bytesMin ? transfers : smallTransfers).begin(for: reader)
        let first = isForHead ? nil : try await FilePieces(file, range, media: media).next()
        return ResponseBody(contentLength: range.count) { writer in
            defer { withExtendedLifetime(transfer) {} }
            var next = first
            while let (bytes, rest) = next {
                async let following = rest.next()
                try await writer.write(bytes)
                // The writer learns that the socket is full only when the loop has passed the bytes on. Without this, a
                // busy loop collects dozens of pieces for each client.
                try await channel.eventLoop.submit {}.get()
                next = try await following
            }
            // This waits while the socket is full, so a download that nobody reads stays in its share.
            try await writer.finish(nil)
        }
    }
}

extension Account {
    /// The hash of a device's secret.
    fileprivate func secretHash(of id: DeviceID) -> [UInt8]? {
        devices.first { $0.id == id }?.secretHash
    }
}

extension FileLink {
    fileprivate func path(secretHash: [UInt8]) -> String {
        let signature = signature(secretHash: secretHash)
        let end = type.isEmpty ? "" : "&type=\(type)"
        return
            "/v1/media/\(file)?user=\(account)&device=\(hexadecimal(device))&until=\(untilSeconds)"
            + "&signature=\(signature)\(end)"
    }
}
