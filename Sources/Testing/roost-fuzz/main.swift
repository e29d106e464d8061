import Foundation
import RoostFuzzing

// roost-fuzz TARGET seeds DIRECTORY [PACK…]: writes the seed inputs, and the inputs in packed files.
// roost-fuzz TARGET pack DIRECTORY: writes the inputs in a directory to standard output, packed.
// roost-fuzz TARGET run FILE…: runs the listed inputs.
// roost-fuzz TARGET fuzz …: runs libFuzzer with its options. Works only in a build by `Tests/fuzz`.

/// The parsed command line.
enum Command {
    static let arguments = Array(CommandLine.arguments.dropFirst())
    static let target = FuzzTarget(rawValue: arguments.first ?? "")
    /// Created once: each input runs on copies.
    static let fixture = FuzzFixture()

    static func run(_ input: [UInt8]) {
        _ = target?.run(input, on: fixture)
    }

    static func read(_ path: String) throws -> [UInt8] {
        Array(try Data(contentsOf: URL(fileURLWithPath: path)))
    }

    static func fail(_ text: String) -> Never {
        FileHandle.standardError.write(Data((text + "\n").utf8))
        exit(64)
    }
}

guard let target = Command.target, Command.arguments.count >= 2 else {
    let names = FuzzTarget.allCases.map(\.rawValue).joined(separator: " | ")
    Command.fail("usage: roost-fuzz (\(names)) (seeds DIRECTORY [PACK…] | pack DIRECTORY | run FILE… | fuzz OPTION…)")
}

let rest = Array(Command.arguments.dropFirst(2))
switch Command.arguments[1] {
case "seeds":
    let directory = URL(fileURLWithPath: rest.first ?? ".")
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    let packed = try rest.dropFirst().flatMap { try PackedCorpus.decode(Command.read($0)) }
    for (place, seed) in (target.seeds(of: Command.fixture) + packed).enumerated() {
        try Data(seed).write(to: directory.appendingPathComponent("seed-\(place)"))
    }
case "pack":
    let directory = rest.first ?? "."
    let inputs = try FileManager.default.contentsOfDirectory(atPath: directory).map {
        try Command.read("\(directory)/\($0)")
    }
    FileHandle.standardOutput.write(Data(PackedCorpus.encode(inputs)))
case "run":
    for path in rest {
        print(path)
        Command.run(try Command.read(path))
    }
case "fuzz":
    #if ROOST_FUZZER
        exit(LibFuzzer.run(rest))
    #else
        Command.fail("this build lacks coverage instrumentation: use ./Tests/fuzz")
    #endif
case let verb:
    Command.fail("unknown command '\(verb)': use seeds, pack, run or fuzz")
}
