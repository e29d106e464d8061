import RoostCore
import RoostFrameCodec
import RoostFrames
import RoostNode
import RoostSimulator

/// Runs inputs for the client port.
extension FuzzFixture {
    /// Frames with the fields that simulated clients leave out.
    private static let fullFrames = [
        #"{"send":{"id":1,"to":"p1","stream":7,"n":1,"body":"AQ==","retry":true,"forwarded":true,"lifetimeS":1}}"#,
        #"{"send":{"id":1,"to":"p1","body":"AQ==","seen":{"own":1,"other":1}}}"#,
        #"{"send":{"to":"p1","body":"AQ==","kind":3,"about":{"device":1,"stream":1,"n":1,"sentAtMs":1}}}"#,
        #"{"query":{"id":1,"to":"p1","stream":1}}"#, #"{"ping":{"nonce":1}}"#,
    ]

    func hearClient(_ sequence: FrameSequence) throws -> Bool {
        let decoded = try sequence.steps.map { try ClientFrameCodec.decodeClientFrame($0.frame, $0.options.encoding) }
        guard let sample = clients.sample(of: FuzzFixture.kind(of: decoded[0]), choice: sequence.moment),
            case .clientFrame(let shard, let recordedSession, let recorded, let now, let wall) = sample.event
        else { return false }
        var harness = MachineHarness(shard, now: now)
        for (frame, step) in zip(decoded, sequence.steps) {
            let options = step.options
            let session = options.sender(recordedSession, or: sample.otherSessions)
            let frames = options.contains(.thenRecorded) ? [frame, recorded] : [frame]
            harness.shell.encoding = options.encoding
            harness.shell.apply(options)
            harness.step {
                if options.contains(.badConnection) { $0.clientStalled(session: session) }
                $0.clientSent(frames, session: session, now: $1, wallTime: wall, into: &$2)
            }
            if options.contains(.badConnection) {
                harness.step { $0.clientResumed(session: session, now: $1, into: &$2) }
            }
            harness.advanceTime(by: options.pauses)
        }
        return true
    }

    var clientSeeds: [FrameSequence] {
        var frames: [(UInt8, ClientFrame)] = FuzzFixture.fullFrames.map { text in
            (20, readBack(text) { try ClientFrameCodec.decodeClientFrame(Array(text.utf8), .json) })
        }
        for (choice, sample) in clients.all {
            if case .clientFrame(_, _, let frame, _, _) = sample.event { frames.append((choice, frame)) }
        }
        return frames.flatMap { moment, frame in
            ([[], .secondFormat] as [FrameSequence.Options]).map {
                FrameSequence(moment: moment, [ClientFrameCodec.encode(frame, $0.encoding)], $0)
            }
        }
    }

    static func kind(of frame: ClientFrame) -> [UInt8] {
        switch frame {
        case .hello: [0]
        case .send(let send): [1, Address(send.to)?.isGroup == true ? 1 : 0]
        case .ack: [2]
        case .read: [3]
        case .receiptsKnown: [4]
        case .query: [5]
        case .ping: [6]
        case .watch: [7]
        case .typing: [8]
        }
    }
}

extension FrameSequence.Options {
    fileprivate var encoding: ClientEncoding { contains(.secondFormat) ? .json : .proto }
}
