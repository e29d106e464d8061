import Foundation
import RoostFiles

/// A folder with copies of files, as the nodes store them. Without its message, a copy cannot be read.
package struct FileShelf: Sendable {
    private let folder: String

    package init(folder: String) {
        self.folder = folder
    }

    private func path(_ id: FileID) -> String { "\(folder)/\(id)" }

    package func has(_ id: FileID) -> Bool { access(path(id), F_OK) == 0 }

    private func names() throws -> [String] {
        access(folder, F_OK) == 0 ? try FileManager.default.contentsOfDirectory(atPath: folder) : []
    }

    /// The length of each copy.
    package func sizes() throws -> [FileID: Int] {
        var sizes: [FileID: Int] = [:]
        for id in try names().compactMap({ FileID($0) }) {
            var status = stat()
            if stat(path(id), &status) == 0 { sizes[id] = Int(status.st_size) }
        }
        return sizes
    }

    /// The files that have a copy, or the beginning of one.
    package func begun() throws -> Set<FileID> {
        Set(try names().compactMap { $0.split(separator: ".").first.flatMap { FileID(String($0)) } })
    }

    /// Deletes a copy, also an unfinished one.
    package func remove(_ id: FileID) throws(TransferFailure) {
        for path in [path(id), "\(folder)/.\(id).part"] where unlink(path) != 0 && errno != ENOENT {
            throw .system(path)
        }
    }

    /// Loads a copy from the nodes. It continues an earlier attempt.
    package func fetch(_ file: SharedFile, with transfers: FileTransfers) async throws(TransferFailure) {
        let target: String = path(file.id)
        _ = try await transfers.load(
            file, to: .folder(folder), progress: { _ in },
            finish: { (loaded: PartialFile) throws(TransferFailure) -> String in
                try loaded.move(to: target)
                return target
            })
    }

    /// Makes a copy from a local file. Returns false if that has other bytes, or if the copy cannot be made.
    package func add(_ file: SharedFile, from source: String) async -> Bool {
        do throws(TransferFailure) {
            return try await FileTransfers.blocking { () throws(TransferFailure) -> Bool in
                let input: SealedFile = try SealedFile(FileUpload(of: file).at(source))
                let output: PartialFile = try PartialFile(file, to: .folder(folder))
                defer { output.discard() }
                for index in 0..<file.layout.chunkCount {
                    try output.write(try input.chunk(index), at: file.layout.stored(ofChunk: index).lowerBound)
                }
                guard try output.size() == file.layout.storedSize, try output.isGenuine() else { return false }
                try output.move(to: path(file.id))
                return true
            }
        } catch {
            return false
        }
    }

    /// Saves a file from its copy, and returns the path; `nil` without a whole copy.
    package func save(_ file: SharedFile, to place: SavePlace) async throws(TransferFailure) -> String? {
        try await FileTransfers.blocking { () throws(TransferFailure) -> String? in
            guard let copy = try checked(file.id) else { return nil }
            guard try copy.size() == file.layout.storedSize else { throw .damaged(.wrongLength) }
            let output: PartialFile = try PartialFile(file, to: place)
            do throws(TransferFailure) {
                return try output.finish(from: copy)
            } catch {
                output.discard()
                throw error
            }
        }
    }

    /// Continues an upload from the copy; `nil` without a whole one.
    package func prepare(_ upload: FileUpload, with transfers: FileTransfers) async throws(TransferFailure)
        -> FileUpload?
    {
        let id: FileID = upload.reference.id
        if let found = try await transfers.prepare(upload, from: path(id), isEncrypted: true) { return found }
        _ = try await FileTransfers.blocking { () throws(TransferFailure) in try checked(id) }
        return nil
    }

    /// Deletes a damaged copy. It takes no length from a message, because anybody can name a wrong one.
    private func checked(_ id: FileID) throws(TransferFailure) -> LocalFile? {
        guard has(id) else { return nil }
        let copy: LocalFile = try LocalFile(path(id), O_RDONLY)
        if try copy.id(ofFirst: copy.size()) == id { return copy }
        try remove(id)
        return nil
    }
}
