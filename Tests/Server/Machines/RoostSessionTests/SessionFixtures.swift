import RoostCore
import RoostFrames
import RoostServerCore
import RoostSession

// The people and streams of the tests: the session belongs to bob, alice writes to him, and he writes to carol.

func name(_ text: String) -> Address {
    guard let name = Address(text) else { preconditionFailure("\(text) is not a name") }
    return name
}

let alice = name("alice")
let bob = name("bob")
let carol = name("carol")
let ownStream: StreamID = 0x5EED
let wallTime: WallTime = 1_700_000_000_000
/// The stream from alice to bob.
let fromAlice = StreamKey(device: 0xA11CE, stream: 7)
/// A stream from dave to bob.
let fromDave = StreamKey(device: 0xDA7E, stream: 1)
/// The stream from bob to carol.
let toCarol = OutboundKey(to: carol, stream: 9)

func send(_ number: StreamNumber, _ body: String = "x", isRetry: Bool = false) -> ClientFrame.Send {
    .init(to: "carol", stream: toCarol.stream, number: number, body: Array(body.utf8), isRetry: isRetry)
}

/// A message on its way to the owners. New ones are marked as retries too: an owner that gets the reader's
/// acknowledgement first must not mistake them for a reused number.
func outbound(_ number: StreamNumber, _ body: String = "x", isRetry: Bool = true) -> OutboundMessage {
    OutboundMessage(
        number: number, body: MessageContent(body: Array(body.utf8)).bytes, isRetry: isRetry,
        sentAt: wallTime)
}

func message(
    _ number: StreamNumber, _ key: StreamKey = fromAlice, lostFrom: StreamNumber = 0
) -> ServerFrame.Message {
    .init(
        from: key == fromDave ? name("dave") : alice, key: key, number: number, body: Array("m\(number)".utf8),
        lostFrom: lostFrom, sentAt: wallTime)
}

func pending(_ key: StreamKey = fromAlice, watermark: StreamNumber = 0, top: StreamNumber)
    -> BacklogStream
{
    .init(key: key, sender: key == fromDave ? name("dave") : alice, watermark: watermark, top: top)
}

/// The numbers of the messages in `actions`, which must contain nothing else.
func released(_ actions: [SessionAction]) -> [StreamNumber] {
    actions.map { action in
        if case .frame(.message(let message)) = action { message.number } else { 0 }
    }
}

/// The code and number of the errors in `actions`.
func refusals(_ actions: [SessionAction]) -> [Refusal] {
    actions.compactMap { action in
        if case .frame(.error(let error)) = action {
            Refusal(code: error.code, number: error.number, expected: error.expected, because: error.because)
        } else {
            nil
        }
    }
}

/// The relevant parts of an error frame.
struct Refusal: Equatable {
    var code: ErrorCode
    var number: StreamNumber = 0
    var expected: StreamNumber = 0
    var because: StreamNumber = 0

    static func givenUp(_ number: StreamNumber, because cause: StreamNumber) -> Refusal {
        Refusal(code: .givenUp, number: number, because: cause)
    }
}

/// All messages up to this number are stored by carol's owners.
func sentToCarol(_ upTo: StreamNumber) -> SessionAction {
    .frame(.sent(to: carol, stream: toCarol.stream, upTo: upTo, sentAt: wallTime))
}
