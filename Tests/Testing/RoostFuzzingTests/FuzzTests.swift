import Foundation
import RoostCore
import RoostFrameCodec
import RoostFuzzing
import RoostPeerCodec
import RoostTestSize
import Testing

/// Runs the seed inputs, the inputs that fuzzing has found, and some thousand inputs with edge numbers. `./Tests/fuzz`
/// continues from here.
///
/// A failing input ends the process and the tests with it; the last lines of the output show the reason. `./Tests/fuzz
/// TARGET` finds and saves the input.
@Suite struct FuzzTests {
    private static let fixture = FuzzFixture()
    /// The number of variants for each target.
    private static let variants = 1000
    private static let corpus = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
        .appendingPathComponent("Corpus")

    private static func failed(_ target: FuzzTarget) throws -> [[UInt8]] {
        let directory = corpus.appendingPathComponent(target.rawValue)
        guard FileManager.default.fileExists(atPath: directory.path) else { return [] }
        return try FileManager.default.contentsOfDirectory(at: directory, includingPropertiesForKeys: nil)
            .sorted { $0.path < $1.path }.map { Array(try Data(contentsOf: $0)) }
    }

    private static func packed(_ target: FuzzTarget) throws -> [[UInt8]] {
        try PackedCorpus.decode(Array(Data(contentsOf: corpus.appendingPathComponent("\(target.rawValue).pack"))))
    }

    @Test(arguments: FuzzTarget.allCases)
    func `all seed inputs are decodable`(target: FuzzTarget) {
        let seeds = target.seeds(of: FuzzTests.fixture)
        #expect(seeds.count >= 4)
        for seed in seeds {
            // Not within #expect, which would print the fixture: that takes minutes.
            let isDecodable = target.run(seed, on: FuzzTests.fixture)
            #expect(isDecodable, "refused: \(seed)")
        }
    }

    @Test(arguments: FuzzTarget.allCases)
    func `inputs that once failed pass now`(target: FuzzTarget) throws {
        for input in try FuzzTests.failed(target) { target.run(input, on: FuzzTests.fixture) }
    }

    /// The percentage of each kept corpus that gets past the decoders. The other inputs are kept because they reach a
    /// refusal. A change of a format lowers the share, and leaves the code behind the decoder untested.
    private static let decodablePercent: [FuzzTarget: Int] = [
        .peer: 57, .gossip: 60, .client: 79, .record: 57, .ring: 18, .register: 15, .segment: 27,
    ]

    @Test(arguments: FuzzTarget.allCases.filter { $0 != .account })
    func `the kept corpus passes, and still gets past the decoders`(target: FuzzTarget) throws {
        let inputs = try FuzzTests.packed(target)
        try #require(!inputs.isEmpty)
        let percent = inputs.count { target.run($0, on: FuzzTests.fixture) } * 100 / inputs.count
        let stored = FuzzTests.decodablePercent[target] ?? 0
        #expect(
            abs(percent - stored) <= 2,
            """
            \(percent) % of the corpus decodes, not \(stored) %. If a format has changed, run ./Tests/fuzz \
            \(target.rawValue) --keep. Then write the new share into decodablePercent.
            """)
    }

    @Test func `a fuzzed account is refused, or restored in a form that nodes read`() {
        let seeds = FuzzTarget.account.seeds(of: FuzzTests.fixture)
        let numbers = TestSize.sample(0..<14_000)
        let taken = numbers.count { FuzzTarget.account.run(Mutator.variant($0, of: seeds), on: FuzzTests.fixture) }
        #expect(taken > numbers.count / 10)
    }

    /// The kept input for this fault depends on a moment of the simulation. This test does not.
    @Test(arguments: [0, 1] as [UInt8])
    func `a group's order cannot name message number 0`(number: UInt8) {
        let order = [5, 1, 50, 1, 90, 1, 1, 1] + [UInt8](repeating: 7, count: 8) + [1, number]
        let isDecodable = FuzzTarget.register.run(order, on: FuzzTests.fixture)
        #expect(isDecodable == (number > 0))
    }

    @Test func `every kind of frame between nodes is fuzzed`() throws {
        func read(_ bytes: [UInt8]) -> ByteReaderError? {
            do throws(ByteReaderError) {
                _ = try PeerFrame.read(bytes, in: bytes.indices)
                return nil
            } catch {
                return error
            }
        }
        let inputs = try FuzzTests.packed(.peer) + FuzzTarget.peer.seeds(of: FuzzTests.fixture)
        let frames = inputs.compactMap(FrameSequence.init(decoding:)).flatMap(\.steps).map(\.frame).filter {
            read($0) == nil
        }
        // Frames, messages, messages about presence, and messages about the ring each have a byte for their kind.
        let kinds = ([[], [4], [4, 40], [5]] as [[UInt8]]).flatMap { start in (0...UInt8.max).map { start + [$0] } }
        let missing = kinds.filter { kind in
            if case .invalidValue = read(kind) { return false }
            return !frames.contains { $0.starts(with: kind) }
        }
        #expect(missing.isEmpty, "add a seed to FuzzFixture.peerSeeds, or run ./Tests/fuzz peer --keep")
    }

    @Test(arguments: FuzzTarget.allCases)
    func `no edge number in any field crashes the process`(target: FuzzTarget) {
        var random = SeededRandom(seed: 1)
        let seeds = target.seeds(of: FuzzTests.fixture)
        let mutator = Mutator(target, seeds: seeds)
        var taken = 0
        for _ in 0..<FuzzTests.variants {
            let seed = seeds[random.below(seeds.count)]
            var variant = seed
            while variant == seed { variant = mutator.variant(of: seed, using: &random) { $0 } }
            if target.run(variant, on: FuzzTests.fixture) { taken += 1 }
        }
        #expect(taken > 0)
    }

    @Test func `an edge number reaches a nested field, and the lengths around it stay right`() {
        var random = SeededRandom(seed: 1)
        func variants(_ make: (inout SeededRandom) -> [UInt8]) -> Set<[UInt8]> {
            Set((0..<3000).map { _ in make(&random) })
        }
        let largest = [UInt8](repeating: 0xFF, count: 9) + [1]
        let protobuf = variants { EdgeNumbers.variant(ofProtobuf: [0x12, 4, 0x42, 2, 0x10, 1], using: &$0) }
        #expect(protobuf.contains([0x12, 13, 0x42, 11, 0x10] + largest))
        let binary = variants { EdgeNumbers.variant(of: [2, 7, 5], using: &$0) }
        #expect(binary.contains([11, 7] + largest))
        let json = variants { EdgeNumbers.variant(ofText: Array("[12,34]".utf8), using: &$0) }
        #expect(json.contains(Array("[12,\(UInt64.max)]".utf8)))
    }
}
