import Foundation
import NIOCore
import NIOHTTP1
import RoostCore
import RoostFiles

extension FileTransfers {
    /// Sends a file and returns when the nodes have stored it safely. Only then send the message that names it.
    ///
    /// `changed` gets the upload whenever its state changes: store it, to continue after a restart, and to send the
    /// same file again when it has expired. The nodes keep the file for `days`, or as long as they keep any file.
    public func send(
        _ upload: FileUpload, days: Int? = nil, changed: @escaping @Sendable (FileUpload) async -> Void = { _ in },
        progress: @escaping @Sendable (Progress) -> Void = { _ in }
    ) async throws(TransferFailure) {
        let size = upload.reference.layout.storedSize
        let file = try await FileTransfers.blocking { () throws(TransferFailure) in try SealedFile(upload) }
        var system = SystemRandomNumberGenerator()
        var machine = UploadMachine(
            size: size, path: upload.uploadPath, wasStored: upload.wasStored, nodes: nodes, seed: system.next())
        var upload = upload
        var step = machine.first
        while true {
            let outcome: UploadMachine.Outcome
            switch step {
            case .finished:
                progress(Progress(done: size, total: size))
                // An upload that has ended cannot bring the file back.
                upload.uploadPath = nil
                upload.wasStored = true
                return await changed(upload)
            case .failed(let failure): throw failure
            case .wait(let span):
                try await FileTransfers.wait(span)
                outcome = .waited
            case .create(let node):
                outcome = await ask(node, .POST, "/v1/media", FileTransfers.creation(upload.reference, days: days))
            case .findOffset(let node, let path): outcome = await ask(node, .HEAD, path, [:])
            case .confirm(let node):
                outcome = await ask(node, .GET, FileTransfers.path(upload.reference.id), ["Range": "bytes=0-0"])
            case .send(let node, let path, let offset):
                outcome = try await send(
                    PartSource(file: file, upload: upload), to: node, path, from: offset, progress: progress)
            }
            // A node that answers slowly must not hide that the caller has stopped.
            guard !Task.isCancelled else { throw .paused }
            step = machine.next(after: outcome)
            if machine.path != upload.uploadPath {
                upload.uploadPath = machine.path
                await changed(upload)
            }
        }
    }

    /// Deletes an unfinished upload from the nodes. They do so themselves after a day.
    public func giveUp(_ upload: FileUpload) async {
        guard let path = upload.uploadPath, let node = nodes.first else { return }
        _ = await ask(node, .DELETE, path, [:])
    }

    /// Whether the nodes have a file.
    package func isStored(_ id: FileID) async throws(TransferFailure) -> Bool {
        for node in nodes {
            guard case .answered(let answer) = await ask(node, .GET, FileTransfers.path(id), ["Range": "bytes=0-0"])
            else { continue }
            if answer.isSuccess || answer.code == "MEDIA_GONE" { return answer.isSuccess }
        }
        throw .interrupted(.connectionLost(url: FileTransfers.path(id)))
    }

    /// The path of a file on every node.
    static func path(_ id: FileID) -> String { "/v1/media/\(id)" }

    private static func creation(_ reference: SharedFile, days: Int?) -> HTTPHeaders {
        func encoded(_ text: String) -> String { Data(text.utf8).base64EncodedString() }
        let lifetime = days.map { ",days \(encoded("\($0)"))" } ?? ""
        return [
            "Content-Length": "0", "Upload-Length": String(reference.layout.storedSize),
            "Upload-Metadata": "id \(encoded("\(reference.id)"))\(lifetime)",
        ]
    }

    private func ask(
        _ node: NodeAddress, _ method: HTTPMethod, _ path: String, _ headers: HTTPHeaders
    ) async -> UploadMachine.Outcome {
        var headers = headers
        headers.add(name: "Tus-Resumable", value: "1.0.0")
        do throws(ClientError) {
            let answer = try await NodeResources(node, token: token).request(method, path, headers: headers)
            return .answered(TransferAnswer(answer, of: path))
        } catch {
            return .lost(error)
        }
    }

    private func send(
        _ source: PartSource, to node: NodeAddress, _ path: String, from offset: Int,
        progress: @escaping @Sendable (Progress) -> Void
    ) async throws(TransferFailure) -> UploadMachine.Outcome {
        let size = source.upload.reference.layout.storedSize
        let resources = NodeResources(node, token: token)
        var head = resources.head(.PATCH, path)
        head.headers.add(contentsOf: [
            "Tus-Resumable": "1.0.0", "Upload-Offset": String(offset),
            "Content-Type": "application/offset+octet-stream", "Content-Length": String(size - offset),
        ])
        do {
            let answer = try await resources.send(head) { writer in
                var sent = offset
                while sent < size {
                    var bytes = ByteBuffer(bytes: try await source.bytes(from: sent))
                    while let piece = bytes.readSlice(length: min(bytes.readableBytes, PartSource.pieceBytes)),
                        piece.readableBytes > 0
                    {
                        try await writer.write(.body(.byteBuffer(piece)))
                        sent += piece.readableBytes
                        progress(Progress(done: sent, total: size))
                    }
                }
            }
            return .answered(TransferAnswer(answer, of: path))
        } catch let failure as TransferFailure {
            throw failure
        } catch {
            return .lost(error as? ClientError ?? .connectionLost(url: "\(node)\(path)"))
        }
    }
}

/// Reads the encrypted bytes of an upload, one part after the other.
private struct PartSource: Sendable {
    let file: SealedFile
    let upload: FileUpload

    /// The bytes of one write: few enough to show progress on a slow line.
    static let pieceBytes = 64 * 1024

    /// The bytes from `offset` to the end of its part.
    func bytes(from offset: Int) async throws(TransferFailure) -> [UInt8] {
        try await FileTransfers.blocking { () throws(TransferFailure) in
            let index = offset / FileID.partBytes
            let part = try file.part(index)
            // The key must never encrypt other bytes than before, so these would reveal something.
            guard upload.isGenuine(part, part: index) else { throw .changed(path: upload.path) }
            return Array(part[(offset - index * FileID.partBytes)...])
        }
    }
}

extension TransferAnswer {
    init(_ answer: HTTPAnswer, of path: String) {
        self.init(
            status: answer.status, location: answer.headers.first(name: "Location"),
            offset: answer.headers.first(name: "Upload-Offset").flatMap { Int($0) },
            retryAfter: answer.headers.first(name: "Retry-After").flatMap { UInt32($0) }.map { .seconds(UInt64($0)) })
        if !answer.isSuccess, case .refused(_, _, let code, let text) = answer.refusal(of: path) {
            self.code = code
            self.text = text
        }
    }
}
