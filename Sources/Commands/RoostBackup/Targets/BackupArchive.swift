import RoostCore

/// The backups of a target, as one listing has found them. Whatever it reads is checked.
public struct BackupArchive: Sendable {
    let target: any BackupTarget
    let keys: Keyring?
    let lengths: [FileName: Int]
    /// The numbers of the complete backups, the newest first.
    public let numbers: [Int]
    /// Whether a backup is running, or was killed.
    private let hasLock: Bool

    /// Lists a target.
    public init(_ target: any BackupTarget, keys: Keyring?) async throws {
        let files: [String: Int] = try await target.list()
        self.target = target
        self.keys = keys
        lengths = Dictionary(files.compactMap { name, length in FileName(name).map { ($0, length) } }) { $1 }
        numbers = lengths.keys.filter { $0.pack == nil }.map(\.number).sorted(by: >)
        hasLock = files.keys.contains { $0.hasPrefix(FileName.lockPrefix) }
    }

    /// The backup of this number, or else the newest. A newest one that is unusable is never passed over silently.
    public func chosen(_ number: Int?) async throws -> BackupIndex {
        let index: BackupIndex = try await index(chosenNumber(number))
        guard keys == nil || index.key != nil else { throw unusable(index.name, .notEncrypted) }
        return index
    }

    func chosenNumber(_ number: Int?) throws -> Int {
        // A run removes its packs if it fails. So without a lock, packs show that an index has existed.
        let known: [Int] = hasLock || number != nil ? numbers : lengths.keys.map(\.number)
        guard let chosen = number ?? known.max(), known.contains(chosen) else {
            throw BackupError.noBackup(target: "\(target)", number: number)
        }
        return chosen
    }

    /// Reads an index. Throws ``UnusableFile``, or an error of the target.
    public func index(_ number: Int) async throws -> BackupIndex {
        let name = FileName(number: number)
        guard let length = lengths[name] else { throw unusable(name, .missing) }
        guard length <= BackupIndex.bytesMax else { throw unusable(name, .damaged) }
        let file: [UInt8] = try await read(name, 0..<length)
        let index: BackupIndex = try decoding(name) { try BackupIndex.decode(file, keys: keys) }
        guard index.number == number else { throw unusable(name, .damaged) }
        return index
    }

    /// Reads an index; `nil` if it is unusable.
    func indexIfUsable(_ number: Int) async throws -> BackupIndex? {
        do {
            return try await index(number)
        } catch is UnusableFile {
            return nil
        }
    }

    /// Reads a whole pack, and compares it with its hash.
    func file(of pack: Pack) async throws -> [UInt8] {
        let file: [UInt8] = try await read(pack, 0..<pack.bytes)
        guard SHA256.hash(file) == pack.hash else { throw unusable(pack.name, .damaged) }
        return file
    }

    /// All entries of a pack, current or not, with their contents.
    func contents(of pack: Pack, key: MasterKey?) async throws -> [(entry: PackEntry, bytes: [UInt8])] {
        let file: [UInt8] = try await file(of: pack)
        let seal = FileSeal(key, salt: pack.salt)
        return try table(file[pack.tableOffset...], of: pack, seal).map { entry in
            (
                entry,
                try decoding(pack.name) { try seal.open(file[entry.range], position: entry.position, isLast: false) }
            )
        }
    }

    func table(of pack: Pack, key: MasterKey?) async throws -> [PackEntry] {
        let segment: [UInt8] = try await read(pack, pack.tableOffset..<pack.bytes)
        return try table(segment[...], of: pack, FileSeal(key, salt: pack.salt))
    }

    func content(of entry: PackEntry, in pack: Pack, key: MasterKey?) async throws -> [UInt8] {
        let segment: [UInt8] = try await read(pack, entry.range)
        return try decoding(pack.name) {
            try FileSeal(key, salt: pack.salt).open(segment[...], position: entry.position, isLast: false)
        }
    }

    func unusable(_ name: FileName, _ fault: UnusableFile.Fault) -> UnusableFile {
        UnusableFile(path: "\(target)/\(name)", fault: fault)
    }

    private func table(_ segment: ArraySlice<UInt8>, of pack: Pack, _ seal: FileSeal) throws -> [PackEntry] {
        try decoding(pack.name) {
            try PackEntry.table(seal.open(segment, position: pack.entries, isLast: true), of: pack)
        }
    }

    private func read(_ pack: Pack, _ range: Range<Int>) async throws -> [UInt8] {
        guard let length = lengths[pack.name] else { throw unusable(pack.name, .missing) }
        guard length == pack.bytes else {
            throw unusable(pack.name, length < pack.bytes ? .cutOff(bytes: length, of: pack.bytes) : .damaged)
        }
        return try await read(pack.name, range)
    }

    private func read(_ name: FileName, _ range: Range<Int>) async throws -> [UInt8] {
        guard let bytes = try await target.read("\(name)", range) else { throw unusable(name, .missing) }
        guard bytes.count == range.count else { throw unusable(name, .damaged) }
        return bytes
    }

    private func decoding<Value>(_ name: FileName, _ decode: () throws -> Value) throws -> Value {
        do {
            return try decode()
        } catch {
            throw unusable(name, error as? UnusableFile.Fault ?? .damaged)
        }
    }
}
