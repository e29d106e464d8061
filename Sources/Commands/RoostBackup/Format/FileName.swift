import RoostCore

/// The name of a backup's file. Files with other names are never read or deleted.
struct FileName: Hashable, CustomStringConvertible {
    static let numberMax = 1 << 40
    /// The names of locks begin with this.
    static let lockPrefix = "backup.lock"

    /// The backup that wrote the file.
    let number: Int
    /// The id of a pack; `nil` for the index.
    let pack: UInt64?

    init(number: Int, pack: UInt64? = nil) {
        self.number = number
        self.pack = pack
    }

    init?(_ text: String) {
        let parts: [Substring] = text.split { $0 == "-" || $0 == "." }
        guard parts.count >= 3, let number = Int(parts[1]), number < FileName.numberMax else { return nil }
        self.init(number: number, pack: UInt64(parts[2], radix: 16))
        guard description == text else { return nil }
    }

    var description: String {
        let digits = String(number)
        let ending: String = pack.map { "-\(hexadecimal($0)).pack" } ?? ".index"
        return "backup-\(String(repeating: "0", count: max(0, 6 - digits.count)))\(digits)\(ending)"
    }
}
