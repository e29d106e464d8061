import RoostCore
import RoostFrames

/// The gateway's state of one stream to the client, for one connection.
struct DeliveryStream: Equatable, Sendable {
    /// The sender of the stream.
    let sender: Address
    /// The highest number given to the client, in this or an earlier connection. The next released number is one more.
    var released: StreamNumber
    /// The highest number the client has acknowledged.
    var acknowledged: StreamNumber
    /// The same for this connection only. Owners also report numbers that were never meant for the client.
    private(set) var confirmed: StreamNumber = 0
    /// The highest number that a replica is known to hold.
    var known: StreamNumber
    /// Messages that were given to the client before the owners reported a higher watermark. They are still on their
    /// way and use the window until the client acknowledges the last of them.
    var underway = 0
    /// The number of the last of these messages.
    var underwayUpTo: StreamNumber = 0

    /// Whether a message can be released next: its predecessor was released, or is lost together with all before it.
    func isNext(_ message: ServerFrame.Message) -> Bool {
        message.number == released.next
            || message.number > released && message.lostFrom > 0 && message.lostFrom <= released.next
    }

    /// Messages that the client has received but not acknowledged.
    var outstanding: Int {
        acknowledged.distance(to: released) + underway
    }

    /// The owners report that the device has stored the stream up to here, or that earlier messages are not for it.
    mutating func pass(upTo watermark: StreamNumber) {
        if released > acknowledged { (underway, underwayUpTo) = (outstanding, released) }
        released = watermark
        acknowledged = watermark
    }

    /// The client acknowledged messages. Returns `false` if the owners know that already.
    mutating func acknowledge(upTo number: StreamNumber) -> Bool {
        if number >= underwayUpTo { underway = 0 }
        guard number > acknowledged else { return false }
        acknowledged = number
        confirmed = number
        return true
    }
}
