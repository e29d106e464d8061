import Testing

/// A type that is spread over many files shares its state among all of them, however short each file is.
@Suite struct TypeSizeTests {
    /// The most lines of a type with all its extensions.
    static let linesMax: Int = 1000

    /// The larger types. Lower a limit when its type has shrunk. Never raise one, and add no type.
    static let exceptions: [String: Int] = [
        "RoostClient": 4450, "ReplicaMachine": 2640, "EncryptedSession": 2450, "Simulation": 2360,
        "History": 1700, "PeerMessageCodec": 1500, "World": 1300, "SessionMachine": 1250,
        "Mailbox": 1100, "ClientSession": 1050,
    ]

    private static let sizes: [TypeSize] = TypeSize.all(
        in: Manifest.ofRepository.targets.filter { $0.directory.hasPrefix("Sources/") }.map { target in
            Repository.sources.filter { $0.path.hasPrefix(target.directory + "/") }.map(\.code)
        })

    @Test func `a type is short, with all its extensions`() {
        for size in TypeSizeTests.sizes {
            let limit: Int = TypeSizeTests.exceptions[size.name] ?? TypeSizeTests.linesMax
            #expect(size.lines <= limit, "\(size.name): give a part of it a type of its own, with private state")
        }
    }

    @Test func `an exception shrinks with its type`() {
        for (name, limit) in TypeSizeTests.exceptions {
            let isNeeded: Bool = TypeSizeTests.sizes.contains { $0.name == name && $0.lines > limit - 200 }
            #expect(isNeeded, "lower or remove the exception for \(name)")
        }
    }

    @Test func `extensions count in any file and module, and namesakes count apart`() {
        let first: [SourceCode] = [
            SourceCode("/// A\npublic struct A {\n    struct B {\n    }\n}\nenum C {}\nfunc f() {\n}\n"),
            SourceCode("extension A.B: Equatable {\n    // }\n}\n// extension A {\n"),
        ]
        let second: [SourceCode] = [SourceCode("extension A {\n}\n@MainActor final class C {\n\n}\nextension Int {}\n")]
        #expect(TypeSize.all(in: [first, second]).map { "\($0.name) \($0.lines)" } == ["A 9", "C 1", "C 3"])
    }
}

/// The lines of a type and its extensions, with its nested types, comments and empty lines.
private struct TypeSize {
    let name: String
    let lines: Int

    private typealias Block = (name: String, isExtension: Bool, lines: Int)

    /// The types that the modules declare. Each module is given by its files.
    static func all(in modules: [[SourceCode]]) -> [TypeSize] {
        let blocks: [[Block]] = modules.map { $0.flatMap(blocks(in:)) }
        let declared: [Set<String>] = blocks.map { Set($0.filter { !$0.isExtension }.map(\.name)) }
        let lines: [[String: Int]] = blocks.map { Dictionary($0.map { ($0.name, $0.lines) }, uniquingKeysWith: +) }
        return modules.indices.flatMap { module in
            declared[module].sorted().map { name in
                let counted: [Int] = modules.indices.filter { $0 == module || !declared[$0].contains(name) }
                return TypeSize(name: name, lines: counted.reduce(0) { $0 + (lines[$1][name] ?? 0) })
            }
        }
    }

    /// `swift format` begins and ends a declaration of the top level in the first column.
    private static func blocks(in code: SourceCode) -> [Block] {
        let keywords: Set<Substring> = ["struct", "class", "enum", "actor", "protocol", "extension"]
        var blocks: [Block] = []
        for (first, line) in code.lines.enumerated() where line.first?.isWhitespace == false {
            let words: [Substring] = line.split { !$0.isLetter && !$0.isNumber && $0 != "_" }
            guard let place = words.dropLast().firstIndex(where: keywords.contains) else { continue }
            let isShort: Bool = line.last { !$0.isWhitespace } == "}"
            let last: Int = isShort ? first : code.lines[first...].firstIndex { $0.first == "}" } ?? first
            blocks.append((String(words[place + 1]), words[place] == "extension", last - first + 1))
        }
        return blocks
    }
}
