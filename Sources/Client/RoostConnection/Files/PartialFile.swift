import Foundation
import RoostFiles

/// The encrypted bytes of a file that is being loaded, in a hidden file beside its later place. All calls block.
///
/// A later download into the same folder continues with these bytes.
final class PartialFile: Sendable {
    private let reference: SharedFile
    private let place: SavePlace
    private let file: LocalFile

    /// Opens the hidden file, or creates it.
    init(_ reference: SharedFile, to place: SavePlace) throws(TransferFailure) {
        if case .file(let path) = place, access(path, F_OK) == 0 { throw .exists(path: path) }
        if case .folder = place {
            do {
                try FileManager.default.createDirectory(atPath: place.folder, withIntermediateDirectories: true)
            } catch {
                throw .local(path: place.folder, reason: "it is no folder, and none can be made there")
            }
        }
        self.reference = reference
        self.place = place
        file = try LocalFile("\(place.folder)/.\(reference.id).part", O_RDWR | O_CREAT | O_NOFOLLOW)
        guard flock(file.descriptor, LOCK_EX | LOCK_NB) == 0 else { throw .busy(path: place.folder) }
    }

    /// How many bytes are there.
    func size() throws(TransferFailure) -> Int {
        try file.size()
    }

    func write(_ bytes: [UInt8], at offset: Int) throws(TransferFailure) {
        try file.write(bytes, at: offset)
    }

    /// Whether the bytes are those that the message names.
    func isGenuine() throws(TransferFailure) -> Bool {
        try file.id(ofFirst: reference.layout.storedSize) == reference.id
    }

    /// Deletes the bytes.
    func discard() {
        unlink(file.path)
    }

    /// Makes the encrypted bytes a lasting file.
    func move(to path: String) throws(TransferFailure) {
        try file.sync()
        guard rename(file.path, path) == 0 else { throw .system(path) }
    }

    /// Decrypts the file, or a checked copy of it, and moves it to its place. Returns the path.
    func finish(from copy: LocalFile? = nil) throws(TransferFailure) -> String {
        let opened = "\(place.folder)/.\(reference.id).new"
        // A crash may have left one. The lock of the partial file keeps others out.
        unlink(opened)
        do throws(TransferFailure) {
            try decrypt(copy ?? file, to: LocalFile(opened, O_WRONLY | O_CREAT | O_EXCL))
            let target = try reserve()
            guard rename(opened, target) == 0 else {
                let failure = TransferFailure.system(target)
                unlink(target)
                throw failure
            }
            unlink(file.path)
            return target
        } catch {
            unlink(opened)
            throw error
        }
    }

    private func decrypt(_ input: LocalFile, to output: LocalFile) throws(TransferFailure) {
        let layout = reference.layout
        let cipher = FileCipher(key: reference.key, layout: layout)
        for chunk in 0..<layout.chunkCount {
            let sealed = try input.read(layout.stored(ofChunk: chunk))
            let plain: [UInt8]
            do throws(FileDamage) {
                plain = try cipher.open(sealed, chunk: chunk)
            } catch {
                throw .damaged(error)
            }
            try output.write(plain, at: layout.plain(ofChunk: chunk).lowerBound)
        }
        try output.sync()
    }

    /// Takes a free name with an empty file, which the caller replaces. So two processes never take the same name.
    private func reserve() throws(TransferFailure) -> String {
        switch place {
        case .file(let path):
            guard try isReserved(path) else { throw .exists(path: path) }
            return path
        case .folder:
            let name = LocalName(reference.name)
            var number: Int = 1
            while try !isReserved("\(place.folder)/\(name.numbered(number))") { number += 1 }
            return "\(place.folder)/\(name.numbered(number))"
        }
    }

    private func isReserved(_ path: String) throws(TransferFailure) -> Bool {
        // This does not follow a link at the end of the path.
        let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else {
            if errno == EEXIST { return false }
            throw .system(path)
        }
        close(descriptor)
        return true
    }
}
