import RoostCore

/// The name of a backup's file. Files with other names are never read or deleted.
struct FileName: Hashable, CustomStringConvertible {
    static let numberMax = 1 << 40
    /// The names of locks begin with this.
    static let lockPrefix = TargetPart.backup.lockPrefix

    /// What a file is for the index or the pack of its name.
    enum Role: String, Hashable {
        case original
        /// The index or the pack's table once more.
        case spare
        /// An empty file, which says that a reading has found the pack damaged.
        case damaged
    }

    /// The backup that wrote the file.
    let number: Int
    /// The id of a pack; `nil` for the index.
    let pack: UInt64?
    let role: Role

    init(number: Int, pack: UInt64? = nil, role: Role = .original) {
        (self.number, self.pack, self.role) = (number, pack, role)
    }

    init?(_ text: String) {
        let parts: [Substring] = text.split { $0 == "-" || $0 == "." }
        guard parts.count >= 3, let number = Int(parts[1]), number < FileName.numberMax else { return nil }
        let role: Role = Role(rawValue: String(parts[parts.count - 1])) ?? .original
        self.init(number: number, pack: UInt64(parts[2], radix: 16), role: role)
        guard description == text, pack != nil || role != .damaged else { return nil }
    }

    var original: FileName { FileName(number: number, pack: pack) }
    var spare: FileName { FileName(number: number, pack: pack, role: .spare) }
    var mark: FileName { FileName(number: number, pack: pack, role: .damaged) }

    var description: String {
        let digits = String(number)
        let kind: String = role != .original ? role.rawValue : pack == nil ? "index" : "pack"
        let ending: String = (pack.map { "-\(hexadecimal($0))" } ?? "") + ".\(kind)"
        return "backup-\(String(repeating: "0", count: max(0, 6 - digits.count)))\(digits)\(ending)"
    }
}
