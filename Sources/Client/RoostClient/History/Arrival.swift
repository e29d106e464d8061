import RoostCore

/// Everything about a received message except its content.
package struct Arrival {
    /// A place in a stream.
    package struct Position: Equatable {
        /// The person or the group whose stream it is.
        package let sender: String
        package let key: StreamKey
        package let number: StreamNumber

        package init(sender: String, key: StreamKey, number: StreamNumber) {
            self.sender = sender
            self.key = key
            self.number = number
        }
    }

    let conversation: String
    let author: String
    /// By the nodes' clocks.
    let time: Int64
    /// Where it arrived. Read marks refer to this.
    let position: Position
    /// Where another device of this account sent it. Receipts refer to this.
    let origin: Position?
    /// The author's device.
    var device: DeviceID?

    package init(conversation: String, author: String, time: WallTime, position: Position, origin: Position? = nil) {
        self.conversation = conversation
        self.author = author
        self.time = Int64(remote: time)
        self.position = position
        self.origin = origin
    }
}
