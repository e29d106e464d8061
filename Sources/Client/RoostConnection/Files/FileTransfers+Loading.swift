import NIOCore
import NIOHTTP1
import RoostCore
import RoostFiles

extension FileTransfers {
    /// Loads a file, checks it, decrypts it and saves it. Returns its path.
    ///
    /// Nothing is overwritten. The file appears in its place only when it is complete.
    public func load(
        _ reference: SharedFile, to place: SavePlace,
        progress: @escaping @Sendable (Progress) -> Void = { _ in }
    ) async throws(TransferFailure) -> String {
        try await load(reference, to: place, progress: progress) { file throws(TransferFailure) in try file.finish() }
    }

    /// `finish` gets the checked bytes, and may block.
    func load(
        _ reference: SharedFile, to place: SavePlace, progress: @escaping @Sendable (Progress) -> Void,
        finish: @escaping @Sendable (PartialFile) throws(TransferFailure) -> String
    ) async throws(TransferFailure) -> String {
        let file = try await FileTransfers.blocking { () throws(TransferFailure) in
            try PartialFile(reference, to: place)
        }
        do throws(TransferFailure) {
            try await load(reference, into: file, progress: progress)
            return try await FileTransfers.blocking { () throws(TransferFailure) in try finish(file) }
        } catch {
            // The bytes of a download that cannot continue may be what fills the disk.
            if !error.canContinue { file.discard() }
            throw error
        }
    }

    private func load(
        _ reference: SharedFile, into file: PartialFile, progress: @escaping @Sendable (Progress) -> Void
    ) async throws(TransferFailure) {
        let size = reference.layout.storedSize
        let offset = try await FileTransfers.blocking { () throws(TransferFailure) in try file.size() }
        var system = SystemRandomNumberGenerator()
        var machine = DownloadMachine(size: size, offset: offset, nodes: nodes, seed: system.next())
        var step = machine.first
        while true {
            let outcome: DownloadMachine.Outcome
            switch step {
            case .finished: return
            case .failed(let failure): throw failure
            case .wait(let span):
                try await FileTransfers.wait(span)
                outcome = .waited
            case .check: outcome = .checked(isRight: try await FileTransfers.blocking(file.isGenuine))
            case .read(let node, let offset):
                outcome = try await read(reference, from: offset, of: node, into: file, progress: progress)
            }
            guard !Task.isCancelled else { throw .paused }
            step = machine.next(after: outcome)
        }
    }

    private func read(
        _ reference: SharedFile, from offset: Int, of node: NodeAddress, into file: PartialFile,
        progress: @Sendable (Progress) -> Void
    ) async throws(TransferFailure) -> DownloadMachine.Outcome {
        let size = reference.layout.storedSize
        let resources = NodeResources(node, token: token)
        let path = FileTransfers.path(reference.id)
        var head = resources.head(.GET, path)
        head.headers.add(name: "Range", value: "bytes=\(offset)-\(size - 1)")
        var received = offset
        // A node that ignores the range sends the file from its beginning.
        var skipped = 0
        do {
            let refusal = try await resources.receive(head) { answer in
                skipped = answer.status == .partialContent ? 0 : offset
                // No repair helps a message that names a wrong length, so it must not pass for a damaged copy.
                let total = answer.headers.first(name: "Content-Range")?.split(separator: "/").last.flatMap { Int($0) }
                if let total, total != size { throw TransferFailure.damaged(.wrongLength) }
            } read: { piece in
                var piece = piece
                let known = min(skipped, piece.readableBytes)
                piece.moveReaderIndex(forwardBy: known)
                skipped -= known
                let bytes = Array(piece.readableBytesView)
                guard !bytes.isEmpty else { return }
                guard received + bytes.count <= size else { throw TransferFailure.damaged(.wrongLength) }
                let start = received
                try await FileTransfers.blocking { () throws(TransferFailure) in try file.write(bytes, at: start) }
                received += bytes.count
                progress(Progress(done: received, total: size))
            }
            if let refusal { return .refused(TransferAnswer(refusal, of: path)) }
        } catch let failure as TransferFailure {
            throw failure
        } catch let error as ClientError where received == offset {
            return .lost(error)
        } catch {
            // The connection broke. The bytes that have arrived count.
        }
        return .received(upTo: received)
    }
}
