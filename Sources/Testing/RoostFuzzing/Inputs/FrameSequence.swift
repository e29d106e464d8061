import RoostCore

/// An input for a port: frames that reach one machine, one after the other.
///
/// `moment 1 | (options 2 | length varint | frame)…`
public struct FrameSequence: Sendable {
    /// A frame, and how it arrives.
    public struct Step: Sendable {
        var options = Options.usual
        /// The frame, without the framing of its transport.
        public var frame: [UInt8]
    }

    /// How a frame arrives. Any bits are valid.
    struct Options: OptionSet, Sendable {
        let rawValue: UInt16

        /// The frame has the port's second format: JSON, a media frame, or a sealed datagram.
        static let secondFormat = Options(rawValue: 1 << 5)
        /// The frame that really arrived at this moment follows.
        static let thenRecorded = Options(rawValue: 1 << 6)
        /// The frame gets the token, slot version or cluster that the machine expects. So a kept input still passes
        /// these checks after the simulation has changed.
        static let addressed = Options(rawValue: 1 << 7)
        /// The log refuses appends and fails reads.
        static let failingLog = Options(rawValue: 1 << 8)
        /// The link breaks after the frame, or the client's socket is full while it arrives.
        static let badConnection = Options(rawValue: 1 << 9)
        /// Other nodes send back what they receive. The machine then answers its own requests in their name, and gets
        /// majorities.
        static let echoingPeers = Options(rawValue: 1 << 10)
        static let bitCount = 11
        static let usual: Options = [Options(rawValue: 4), .thenRecorded, .addressed, .echoingPeers]

        /// In milliseconds.
        private static let pauses: [[UInt64]] = [
            [], [], [100], [600], [2000, 31_000], [6000], [100, 600, 2000, 6000, 31_000], [700_000, 90_000_000],
        ]

        /// The time that passes after the frame. Timers fire after each pause.
        var pauses: [TimeSpan] { Options.pauses[Int(rawValue & 7)].map { .milliseconds($0) } }

        /// Chooses who sends the frame.
        func sender<Sender>(_ recorded: Sender, or others: @autoclosure () -> [Sender]) -> Sender {
            let choice = Int(rawValue >> 3 & 3)
            return choice == 0 ? recorded : others().dropFirst(choice - 1).first ?? recorded
        }
    }

    static let stepsMax = 8

    /// Chooses among the samples for the kind of the first frame.
    var moment: UInt8
    /// At least one.
    public internal(set) var steps: [Step]

    init(moment: UInt8 = 0, _ frames: [[UInt8]], _ options: Options = []) {
        self.moment = moment
        steps = frames.map { Step(options: options.union(.usual), frame: $0) }
    }

    /// Decodes an input; `nil` if it has another format.
    public init?(decoding input: [UInt8]) {
        var reader = ByteReader(input)
        steps = []
        do throws(ByteReaderError) {
            moment = try reader.readByte()
            repeat {
                let options = Options(rawValue: try reader.readUInt16())
                steps.append(Step(options: options, frame: try reader.readBytes(limit: input.count)))
            } while reader.left > 0 && steps.count < FrameSequence.stepsMax
        } catch {
            return nil
        }
    }

    func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(moment)
        for step in steps.prefix(FrameSequence.stepsMax) {
            writer.writeFixed(step.options.rawValue)
            writer.writeBytes(step.frame)
        }
        return writer.bytes
    }
}
