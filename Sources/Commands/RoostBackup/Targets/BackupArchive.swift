import RoostCore

/// The backups of a target, as one listing has found them. Whatever it reads is checked.
public struct BackupArchive: Sendable {
    static let unmarked: String = "Later runs do not know of the damage. Make the next backup with --full."

    let target: any BackupTarget
    let keys: Keyring?
    let lengths: [FileName: Int]
    /// The numbers of the complete backups, the newest first.
    public private(set) var numbers: [Int]
    /// Whether a backup is running, or was killed.
    let hasLock: Bool
    /// Whether to read from packs that have a wrong length.
    var isLenient: Bool = false

    /// Lists a target.
    public init(_ target: any BackupTarget, keys: Keyring?) async throws {
        let files: [String: Int] = try await target.list()
        self.target = target
        self.keys = keys
        lengths = Dictionary(files.compactMap { name, length in FileName(name).map { ($0, length) } }) { $1 }
        numbers = Set(lengths.keys.filter { $0.pack == nil }.map(\.number)).sorted(by: >)
        hasLock = files.keys.contains { $0.hasPrefix(FileName.lockPrefix) }
        // Release 0.7 deletes the oldest backups, and leaves their spares.
        while numbers.count > 1, let oldest = numbers.last, lengths[FileName(number: oldest)] == nil,
            try await indexIfUsable(oldest).map({ absences(in: $0).isEmpty }) != true
        {
            numbers.removeLast()
        }
    }

    /// The files after the newest backup: those of a run that was killed, or of a backup whose index is missing.
    var unindexed: [FileName] { lengths.keys.filter { $0.number > numbers.first ?? 0 } }

    /// The backup of this number, or else the newest. A newest one that is unusable is never passed over silently.
    public func chosen(_ number: Int?) async throws -> BackupIndex {
        let index: BackupIndex = try await index(chosenNumber(number))
        guard keys == nil || index.key != nil else { throw unusable(index.name, .notEncrypted) }
        return index
    }

    /// The number of the newest backup that began by this time.
    public func number(at time: WallTime) async throws -> Int? {
        for number in numbers where try await index(number).time <= time { return number }
        return nil
    }

    /// The last piece of changes that a backup is known to contain. If it does not say, an earlier one answers.
    func lastChange(before backup: Int) async throws -> ChangePosition {
        for number in numbers where number <= backup {
            if let position = try await indexIfUsable(number)?.notes?.lastChange { return position }
        }
        return ChangePosition()
    }

    /// The highest position that any backup has noted. Pruning would delete a new piece up to there.
    func highestChange() async throws -> ChangePosition {
        var highest = ChangePosition()
        for number in numbers {
            if let position = try await indexIfUsable(number)?.notes?.lastChange { highest = max(highest, position) }
        }
        return highest
    }

    /// Whether nothing is left of a backup and later ones. It asks again, because a run may have ended since.
    func lacksBackup(_ number: Int) async throws -> Bool {
        guard !lengths.keys.contains(where: { $0.number >= number }) else { return false }
        return try await target.length(of: "\(FileName(number: number))") == nil
    }

    func chosenNumber(_ number: Int?) throws -> Int {
        // A run removes its packs if it fails. So without a lock, packs show that an index has existed.
        let known: [Int] = hasLock || number != nil ? numbers : lengths.keys.map(\.number)
        guard let chosen = number ?? known.max(), known.contains(chosen) else {
            throw BackupError.noBackup(target: "\(target)", number: number)
        }
        return chosen
    }

    /// Reads an index, or else its spare. Throws ``UnusableFile``, or an error of the target.
    public func index(_ number: Int) async throws -> BackupIndex { try await indexWithFile(number).index }

    private func indexWithFile(_ number: Int) async throws -> (index: BackupIndex, file: [UInt8]) {
        let name = FileName(number: number)
        var (found, flaw): ((index: BackupIndex, file: [UInt8])?, UnusableFile?) = (nil, nil)
        do {
            let file: [UInt8] = try await whole(name)
            found = (try decode(file, as: name), file)
        } catch let file as UnusableFile where file.isLost {
            flaw = file
        }
        do {
            if lengths[name.spare] != nil {
                let file: [UInt8] = try await whole(name.spare)
                let spare: IndexSpare = try decoding(name.spare) { try IndexSpare.decode(file, keys: keys) }
                var index: BackupIndex = try decode(spare.index, as: name.spare)
                guard spare.key == index.key, found == nil || found?.index.time == index.time else {
                    throw unusable(name.spare, .damaged)
                }
                // The second save of a run has ended between its spare and its index.
                if let found, found.file != spare.index { flaw = unusable(name, .damaged) }
                (index.notes, index.spareBytes) = (spare.notes, file.count)
                found = (index, spare.index)
            }
        } catch let file as UnusableFile where file.isLost || found != nil {
            flaw = flaw ?? unusable(name.spare, .damaged)
        }
        guard var result = found else { throw flaw ?? unusable(name, .missing) }
        result.index.flaw = flaw
        return result
    }

    private func decode(_ file: [UInt8], as name: FileName) throws -> BackupIndex {
        let index: BackupIndex = try decoding(name) { try BackupIndex.decode(file, keys: keys) }
        guard index.number == name.number else { throw unusable(name, .damaged) }
        return index
    }

    /// Writes an index or its spare again from the other one.
    func mendIndex(_ number: Int, observer: any BackupObserver) async throws {
        let (index, file): (BackupIndex, [UInt8]) = try await indexWithFile(number)
        if index.spareBytes == 0 {
            try await target.write("\(index.name.spare)", IndexSpare(index: file, notes: nil, key: index.key).encode())
        } else if index.flaw != nil {
            try await target.write("\(index.name)", file)
        }
        guard let flaw = index.flaw else { return }
        let without: String = index.notes == nil ? ", without its notes of what that backup lacks" : ""
        observer.warn("\(flaw) This run has written it again\(without).")
    }

    /// Writes the spare of a whole pack's table, unless it is whole too.
    func mendSpare(of pack: Pack, file: [UInt8], observer: any BackupObserver) async throws {
        let flaw: UnusableFile? = try await flawOfSpare(of: pack, file: file)
        guard flaw != nil || lengths[pack.name.spare] == nil else { return }
        try await target.write("\(pack.name.spare)", Array(file[pack.table]))
        if let flaw { observer.warn("\(flaw) This run has written it again.") }
    }

    /// Tells later runs not to build on these packs, and not to count on the backups that need them.
    func mark(damaged packs: Set<FileName>, observer: any BackupObserver) async {
        do {
            for pack in packs where lengths[pack] != nil && lengths[pack.mark] == nil {
                // Pruning may have begun without the lock.
                try await target.lock()
                try await target.write("\(pack.mark)", [])
            }
        } catch {
            observer.warn("\(Self.unmarked) \(error)")
        }
    }

    /// The spare of a whole pack's table, if it exists and differs. Release 0.7 writes none.
    func flawOfSpare(of pack: Pack, file: [UInt8]) async throws -> UnusableFile? {
        guard let length = lengths[pack.name.spare] else { return nil }
        guard length == pack.table.count else { return unusable(pack.name.spare, .damaged) }
        let spare: [UInt8]? = try await target.read("\(pack.name.spare)", 0..<length)
        return spare?.elementsEqual(file[pack.table]) == false ? unusable(pack.name.spare, .damaged) : nil
    }

    /// The packs of a backup that the listing shows as missing, or with a wrong length.
    public func absences(in index: BackupIndex) -> [UnusableFile] { index.packs.compactMap(absence) }

    /// Whether the listing shows a pack of this backup as missing, with a wrong length, or with a mark.
    public func isDamaged(_ index: BackupIndex) -> Bool {
        index.packs.contains { absence(of: $0) != nil || lengths[$0.name.mark] != nil }
    }

    private func absence(of pack: Pack) -> UnusableFile? {
        guard let length = lengths[pack.name] else { return unusable(pack.name, .missing) }
        guard length != pack.bytes else { return nil }
        return unusable(pack.name, length < pack.bytes ? .cutOff(bytes: length, of: pack.bytes) : .damaged)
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

    /// The current accounts of a pack that have one of the wanted names. Without any, it reads only the table.
    /// A damaged pack is read entry by entry.
    func accounts(in pack: Pack, key: MasterKey?, isDamaged: Bool = false, named isWanted: (String) -> Bool)
        async throws -> [(entry: PackEntry, bytes: [UInt8])]
    {
        func counts(_ entry: PackEntry) -> Bool {
            entry.key.kind == .account && pack.isCurrent(entry) && isWanted(entry.key.name)
        }
        let entries: [PackEntry] = try await table(of: pack, key: key).filter(counts)
        guard isDamaged || entries.isEmpty else {
            return try contents(of: pack, file: try await file(of: pack), key: key).filter { counts($0.entry) }
        }
        var saved: [(entry: PackEntry, bytes: [UInt8])] = []
        for entry in entries { saved.append((entry, try await content(of: entry, in: pack, key: key))) }
        return saved
    }

    /// All entries of a pack, current or not, with their contents.
    func contents(of pack: Pack, file: [UInt8], key: MasterKey?) throws -> [(entry: PackEntry, bytes: [UInt8])] {
        let seal = FileSeal(key, salt: pack.salt)
        return try table(file[pack.tableOffset...], of: pack, seal).map { entry in
            (
                entry,
                try decoding(pack.name) { try seal.open(file[entry.range], position: entry.position, isLast: false) }
            )
        }
    }

    /// Reads a pack's table. A lenient archive turns to the spare.
    func table(of pack: Pack, key: MasterKey?) async throws -> [PackEntry] {
        let seal = FileSeal(key, salt: pack.salt)
        do {
            if isLenient, try await isForeign(pack) { throw unusable(pack.name, .damaged) }
            return try table(try await read(pack, pack.table)[...], of: pack, seal)
        } catch is UnusableFile where isLenient {
            return try table(try await whole(pack.name.spare)[...], of: pack, seal)
        }
    }

    /// Whether another pack has taken this one's name. Without a key, its entries would pass their checksums.
    func isForeign(_ pack: Pack) async throws -> Bool {
        guard lengths[pack.name] ?? 0 >= FileSeal.headerBytes else { return false }
        let header: [UInt8]? = try await target.read("\(pack.name)", 0..<FileSeal.headerBytes)
        return FileSeal.isHeader(header ?? [], ofOtherThan: pack.salt)
    }

    func isWhole(_ entry: PackEntry, in pack: Pack, key: MasterKey?) async throws -> Bool {
        do {
            _ = try await content(of: entry, in: pack, key: key)
            return true
        } catch is UnusableFile {
            return false
        }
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
        if let fault = absence(of: pack), !isLenient || range.upperBound > lengths[pack.name] ?? 0 { throw fault }
        return try await read(pack.name, range)
    }

    private func whole(_ name: FileName) async throws -> [UInt8] {
        guard let length = lengths[name] else { throw unusable(name, .missing) }
        guard length <= BackupIndex.bytesMax else { throw unusable(name, .damaged) }
        return try await read(name, 0..<length)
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
