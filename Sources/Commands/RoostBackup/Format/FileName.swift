import RoostCore

/// The name of a backup's file. Files with other names are never read or deleted.
struct FileName: Hashable, CustomStringConvertible {
    static let numberMax = 1 << 40
    /// The names of locks begin with this.
    static let lockPrefix = "backup.lock"
    private static let spareSuffix: String = ".spare"

    /// The backup that wrote the file.
    let number: Int
    /// The id of a pack; `nil` for the index.
    let pack: UInt64?
    /// Whether it is the spare of an index, or of a pack's table.
    private(set) var isSpare: Bool = false

    init(number: Int, pack: UInt64? = nil) {
        self.number = number
        self.pack = pack
    }

    init?(_ text: String) {
        let parts: [Substring] = text.split { $0 == "-" || $0 == "." }
        guard parts.count >= 3, let number = Int(parts[1]), number < FileName.numberMax else { return nil }
        self.init(number: number, pack: UInt64(parts[2], radix: 16))
        isSpare = text.hasSuffix(FileName.spareSuffix)
        guard description == text else { return nil }
    }

    var original: FileName { FileName(number: number, pack: pack) }

    var spare: FileName {
        var name: FileName = self
        name.isSpare = true
        return name
    }

    var description: String {
        let digits = String(number)
        let kind: String = isSpare ? FileName.spareSuffix : pack == nil ? ".index" : ".pack"
        let ending: String = (pack.map { "-\(hexadecimal($0))" } ?? "") + kind
        return "backup-\(String(repeating: "0", count: max(0, 6 - digits.count)))\(digits)\(ending)"
    }
}
