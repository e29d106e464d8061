import Foundation
import NIOPosix
import RoostCore
import RoostFiles

/// Sends files to the nodes and loads them. Each transfer uses about 2 MiB of memory, whatever the length of the file.
///
/// To pause a transfer, cancel its task. It throws ``TransferFailure/paused`` and continues where it was when you start
/// it again, also after a restart of the program.
public struct FileTransfers: Sendable {
    /// How far a transfer is, in encrypted bytes.
    public struct Progress: Equatable, Sendable {
        /// The bytes that have been transferred.
        public let done: Int
        /// All bytes.
        public let total: Int
    }

    let nodes: [NodeAddress]
    let token: String

    /// Creates transfers of the device with this token. If one of the nodes fails, another one continues.
    public init(nodes: [NodeAddress], token: String) {
        self.nodes = nodes
        self.token = token
    }

    /// Reads a file, chooses its key and calculates its id. It is not sent yet. With `bytesMax`, a file that the nodes
    /// would refuse fails here, before it is read.
    public func prepare(
        _ path: String, name: String, mediaType: String = "", preview: [UInt8] = [],
        voice: SharedFile.Voice? = nil, bytesMax: Int? = nil
    ) async throws(TransferFailure) -> FileUpload {
        try await FileTransfers.blocking { () throws(TransferFailure) in
            let key = FileTransfers.randomKey()
            let file = try SealedFile(path: path, key: key)
            let size = file.cipher.layout.storedSize
            if let bytesMax, size > bytesMax {
                throw .tooLarge(path: path, bytes: size, limit: bytesMax)
            }
            let hasher = try file.hashed()
            let reference = SharedFile(
                id: hasher.id(), key: key, layout: file.cipher.layout, name: name, mediaType: mediaType,
                preview: preview, voice: voice)
            guard reference.isWithinLimits else { throw .descriptionTooLong(path: path) }
            return FileUpload(path: path, reference: reference, partDigests: Data(hasher.partDigests()))
        }
    }

    /// Continues an upload from a file that may have its bytes. Returns `nil` if it has others, or cannot be read.
    package func prepare(_ upload: FileUpload, from path: String, isEncrypted: Bool = false)
        async throws(TransferFailure) -> FileUpload?
    {
        do throws(TransferFailure) {
            return try await FileTransfers.blocking { () throws(TransferFailure) -> FileUpload? in
                var moved: FileUpload = upload.at(path)
                moved.isEncrypted = isEncrypted ? true : nil
                let hasher = try SealedFile(moved).hashed()
                guard hasher.id() == upload.reference.id else { return nil }
                return FileUpload(
                    path: path, reference: upload.reference, partDigests: Data(hasher.partDigests()),
                    uploadPath: upload.uploadPath, wasStored: upload.wasStored, isEncrypted: moved.isEncrypted)
            }
        } catch {
            guard error == .paused else { return nil }
            throw error
        }
    }

    private static func randomKey() -> FileKey {
        var system = SystemRandomNumberGenerator()
        let bytes = (0..<FileKey.keyBytes).map { _ in UInt8.random(in: .min ... .max, using: &system) }
        guard let key = FileKey(bytes) else { preconditionFailure("a key of \(bytes.count) bytes") }
        return key
    }

    /// Runs work that blocks on a thread for it.
    package static func blocking<Value: Sendable>(
        _ work: @escaping @Sendable () throws(TransferFailure) -> Value
    ) async throws(TransferFailure) -> Value {
        do {
            return try await NIOThreadPool.singleton.runIfActive(work)
        } catch let failure as TransferFailure {
            throw failure
        } catch {
            throw .paused
        }
    }

    /// Waits before the next attempt.
    static func wait(_ span: TimeSpan) async throws(TransferFailure) {
        do {
            try await Task.sleep(nanoseconds: span.nanoseconds)
        } catch {
            throw .paused
        }
    }
}
