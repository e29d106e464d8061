import RoostCore
import RoostFiles
import RoostRegisters

/// The files of the encrypted backups that an account's devices write. It is the value of the register `alice/backup`.
public struct ChatBackups: Equatable, Sendable {
    /// The backup of one device.
    public struct Backup: Equatable, Sendable {
        /// The device that writes it.
        public let device: DeviceID
        /// The recovery code that opens it.
        public var code: DeviceID
        /// The file that names the others; `nil` until the first one is complete.
        public var head: FileID?
        /// The short ids of its files.
        public var files: Set<[UInt8]> = []
    }

    /// A file is listed by the beginning of its id, so that 5,000 fit into a register.
    public static let shortIDBytes = 9
    private static let filesMax = 5000
    private static let backupsMax = 8
    private static let version: UInt8 = 1

    /// The one that has changed last is at the end.
    public private(set) var backups: [Backup] = []
    /// Until this time, the password cannot end the recovery code.
    public var protectedUntil: WallTime = 0
    private var kibibytes: [[UInt8]: Int] = [:]

    /// The register of an account.
    public static func address(of user: UserName) -> Address { Address(user).part(.backup) }

    /// The size of all files. One that is in several backups counts once.
    public var bytes: Int { kibibytes.values.reduce(0, +) << 10 }

    /// Whether a backup needs this file.
    public func contains(_ file: FileID) -> Bool { kibibytes[ChatBackups.short(file.bytes)] != nil }

    /// Ends the protection of the code, also for a node whose clock is hours behind.
    public mutating func endProtection(at now: WallTime) { protectedUntil = min(protectedUntil, now - .days(1)) }

    private static func short(_ id: [UInt8]) -> [UInt8] { Array(id.prefix(shortIDBytes)) }

    /// Makes the backup of a device the last one, which the other changes concern. That of a device which is no longer
    /// `listed` goes if its code was replaced, or if its place is needed.
    public mutating func select(_ device: DeviceID, code: DeviceID, listed: [DeviceID]) {
        let own: Backup = backups.first { $0.device == device } ?? Backup(device: device, code: code)
        backups.removeAll { $0.device == device || $0.code != code && !listed.contains($0.device) }
        if backups.count >= ChatBackups.backupsMax {
            backups.remove(at: backups.firstIndex { !listed.contains($0.device) } ?? 0)
        }
        backups.append(own)
        forgetUnused()
    }

    /// Adds a file to the last backup, if there is room. Attachments leave a fifth of it to the messages.
    public mutating func add(_ file: FileID, length: Int, isAttachment: Bool, bytesMax: Int) -> Bool {
        guard let last = backups.indices.last else { return false }
        let (id, fifths) = (ChatBackups.short(file.bytes), isAttachment ? 4 : 5)
        if kibibytes[id] == nil {
            guard kibibytes.count < ChatBackups.filesMax / 5 * fifths, bytes + length <= bytesMax / 5 * fifths else {
                return false
            }
            kibibytes[id] = (length + 1023) >> 10
        }
        backups[last].files.insert(id)
        return true
    }

    /// Completes the last backup.
    public mutating func setHead(_ file: FileID, code: DeviceID) {
        guard let last = backups.indices.last else { return }
        (backups[last].head, backups[last].code) = (file, code)
    }

    /// Takes files out of the last backup, by their whole or short ids, and deletes the backups of some devices.
    public mutating func remove(_ files: [[UInt8]], backupsOf devices: [DeviceID]) {
        if let last = backups.indices.last { backups[last].files.subtract(files.map(ChatBackups.short)) }
        backups.removeAll { devices.contains($0.device) }
        forgetUnused()
    }

    /// The complete backups that a later list lacks, and those that have lost their head or a file in it.
    public func losses(in later: ChatBackups) -> (removed: [Backup], overwritten: [Backup]) {
        var (removed, overwritten): ([Backup], [Backup]) = ([], [])
        for old in backups where old.head != nil {
            if let new = later.backups.first(where: { $0.device == old.device && $0.code == old.code }) {
                if new.head != old.head || !old.files.isSubset(of: new.files) { overwritten.append(old) }
            } else {
                removed.append(old)
            }
        }
        return (removed, overwritten)
    }

    private mutating func forgetUnused() {
        let all: [Backup] = backups
        kibibytes = kibibytes.filter { entry in all.contains { $0.files.contains(entry.key) } }
    }

    // MARK: Bytes

    /// Decodes a register's value, which may be empty.
    public init(stored: [UInt8]) throws(ByteReaderError) {
        guard !stored.isEmpty else { return }
        var reader = ByteReader(stored)
        guard try reader.readByte() == ChatBackups.version else { throw .invalidValue(field: "version of backups") }
        protectedUntil = try reader.readWallTime()
        for _ in 0..<(try reader.readCount(limit: ChatBackups.backupsMax)) {
            backups.append(
                Backup(
                    device: try reader.readID(), code: try reader.readID(),
                    head: FileID(try reader.readBytes(limit: SHA256.digestBytes))))
        }
        for _ in 0..<(try reader.readCount(limit: ChatBackups.filesMax)) {
            let id: [UInt8] = try reader.readRaw(ChatBackups.shortIDBytes)
            kibibytes[id] = try reader.readCount(limit: UploadTerms.lengthMax >> 10)
            let users: UInt8 = try reader.readByte()
            for index in backups.indices where users >> index & 1 == 1 { backups[index].files.insert(id) }
        }
        try reader.finish()
    }

    /// The register's value.
    public func encode() -> [UInt8] {
        guard !backups.isEmpty || protectedUntil > 0 else { return [] }
        var writer = ByteWriter()
        writer.write(ChatBackups.version)
        writer.writeNumber(protectedUntil)
        writer.writeCount(backups.count)
        for backup in backups {
            writer.writeFixed(backup.device)
            writer.writeFixed(backup.code)
            writer.writeBytes(backup.head?.bytes ?? [])
        }
        writer.writeCount(kibibytes.count)
        for (id, size) in kibibytes.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            var users: UInt8 = 0
            for index in backups.indices where backups[index].files.contains(id) { users |= 1 << index }
            writer.writeRaw(id)
            writer.writeCount(size)
            writer.write(users)
        }
        return writer.bytes
    }
}
