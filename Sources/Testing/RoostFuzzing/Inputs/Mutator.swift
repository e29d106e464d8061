import RoostCore

/// Derives a new input from a known one, and keeps enough of its structure for the decoders to accept it.
public struct Mutator: Sendable {
    private let target: FuzzTarget
    private let seedSteps: [FrameSequence.Step]

    /// Creates a mutator that can insert the frames of `seeds`.
    public init(_ target: FuzzTarget, seeds: [[UInt8]]) {
        self.target = target
        seedSteps = target.isPort ? seeds.compactMap(FrameSequence.init(decoding:)).flatMap(\.steps) : []
    }

    /// Returns the input with one change. `scramble` changes bytes without regard to their format.
    public func variant(
        of input: [UInt8], using random: inout SeededRandom, scramble: ([UInt8]) -> [UInt8]
    ) -> [UInt8] {
        guard target.isPort, var sequence = FrameSequence(decoding: input) else {
            return random.below(2) == 0 ? EdgeNumbers.variant(of: input, using: &random) : scramble(input)
        }
        let index = random.below(sequence.steps.count)
        let step = sequence.steps[index]
        switch random.below(24) {
        case 0: sequence.moment = UInt8(random.below(256))
        case 1: sequence.steps.insert(seedSteps[random.below(seedSteps.count)], at: index + random.below(2))
        case 2:
            sequence.steps.insert(.init(options: step.options.intersection(Mutator.kept), frame: step.frame), at: index)
        case 3..<7 where sequence.steps.count > 1: sequence.steps.remove(at: index)
        case 7..<9:
            let bit = random.below(FrameSequence.Options.bitCount)
            sequence.steps[index].options.formSymmetricDifference(.init(rawValue: 1 << bit))
        case 9..<17: sequence.steps[index].frame = scramble(step.frame)
        default: sequence.steps[index].frame = withEdgeNumber(step, using: &random)
        }
        return sequence.encode()
    }

    /// One of the seeds with one to three changes, for tests without libFuzzer. An equal number gives an equal variant.
    public static func variant(_ number: Int, of seeds: [[UInt8]]) -> [UInt8] {
        var random = SeededRandom(seed: UInt64(number))
        var bytes: [UInt8] = seeds[random.below(seeds.count)]
        for _ in 0..<max(1, random.below(4)) where !bytes.isEmpty {
            let start: Int = random.below(bytes.count)
            let part: Range<Int> = (start..<bytes.count).prefix(1 + random.below(24))
            let other: [UInt8] = seeds[random.below(seeds.count)]
            switch random.below(12) {
            case 0: bytes.removeSubrange(start...)
            case 1: bytes.removeSubrange(part)
            case 2: bytes.insert(contentsOf: other.suffix(random.below(other.count + 1)).prefix(part.count), at: start)
            case 3: bytes.insert(contentsOf: String(oddities[random.below(oddities.count)]).utf8, at: start)
            case 4, 5: bytes[start] ^= 1 << random.below(8)
            case 6: bytes[start] = UInt8(random.below(3))
            case 7, 8: bytes = EdgeNumbers.variant(ofText: bytes, using: &random)
            default: bytes = EdgeNumbers.variant(of: bytes, using: &random)
            }
        }
        return bytes
    }

    /// Characters that separate, join their neighbours, or change their length with their case.
    private static let oddities: [Unicode.Scalar] = Array(
        "\0\t\r\n \"',;=@:%[(<\\\u{1B}\u{301}\u{600}\u{200D}\u{202E}\u{FEFF}İß٣＝".unicodeScalars)

    /// The options of a repeated frame. Nothing happens between the two.
    private static let kept: FrameSequence.Options = [.secondFormat, .addressed]

    private func withEdgeNumber(_ step: FrameSequence.Step, using random: inout SeededRandom) -> [UInt8] {
        guard target == .client else { return EdgeNumbers.variant(of: step.frame, using: &random) }
        return step.options.contains(.secondFormat)
            ? EdgeNumbers.variant(ofText: step.frame, using: &random)
            : EdgeNumbers.variant(ofProtobuf: step.frame, using: &random)
    }
}
