import Foundation
import NIOCore
import NIOHTTP1
import RoostFiles

extension FileTransfers {
    /// The longest picture of a profile or a group, in bytes.
    public static let avatarBytesMax = 1 << 20

    /// Sends a picture to the nodes. Returns the id to set as `avatar` of a profile or a group, which then keeps the
    /// file.
    ///
    /// It is not encrypted: all people who can find the person may see it, and browsers show it by a link.
    public func sendAvatar(_ path: String, removingMetadata: Bool = false) async throws(TransferFailure) -> FileID {
        let bytes = try await FileTransfers.blocking { () throws(TransferFailure) -> [UInt8] in
            let file = try LocalFile(path, O_RDONLY)
            let photo = removingMetadata ? try FileCopy.cleanedPhoto(file) : nil
            var size = try file.size()
            if let photo { size = photo.count }
            guard size <= FileTransfers.avatarBytesMax else {
                throw .tooLarge(path: path, bytes: size, limit: FileTransfers.avatarBytesMax)
            }
            if let photo { return photo }
            return try file.read(0..<size)
        }
        return try await send(bytes: bytes, days: nil)
    }

    /// Stores a few bytes as they are, in one request. Without `days` the nodes keep them as long as they can.
    package func send(bytes: [UInt8], days: Int?) async throws(TransferFailure) -> FileID {
        var hasher = FileHasher()
        hasher.update(bytes)
        let id = hasher.id()
        var failure = TransferFailure.paused
        for node in nodes {
            let answer: TransferAnswer
            do {
                answer = try await create(id, bytes, days: days, at: node)
            } catch {
                failure = .interrupted(error as? ClientError ?? .connectionLost(url: node.description))
                continue
            }
            // The whole file was in this request, so it is stored.
            if answer.isSuccess, answer.offset == bytes.count { return id }
            guard answer.isSuccess || answer.isTemporary else { throw answer.failure }
            failure = .interrupted(answer.error(of: node))
        }
        throw failure
    }

    /// Begins an upload with all of its bytes.
    private func create(_ id: FileID, _ bytes: [UInt8], days: Int?, at node: NodeAddress) async throws -> TransferAnswer
    {
        let resources = NodeResources(node, token: token)
        var head = resources.head(.POST, "/v1/media")
        let lifetime: String = days.map { ",days \(Data("\($0)".utf8).base64EncodedString())" } ?? ""
        head.headers.add(contentsOf: [
            "Tus-Resumable": "1.0.0", "Upload-Length": String(bytes.count),
            "Upload-Metadata": "id \(Data("\(id)".utf8).base64EncodedString())\(lifetime)",
            "Content-Type": "application/offset+octet-stream", "Content-Length": String(bytes.count),
        ])
        let answer = try await resources.send(head) { writer in
            try await writer.write(.body(.byteBuffer(ByteBuffer(bytes: bytes))))
        }
        return TransferAnswer(answer, of: head.uri)
    }
}
