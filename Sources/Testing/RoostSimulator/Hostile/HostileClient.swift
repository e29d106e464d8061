import RoostCore
import RoostMessages

/// A client with an account that breaks every rule that a frame can break. It never acks anything.
struct HostileClient: Sendable {
    let user: Address
    let token: AccessToken
    /// Its session at a node.
    var link: Link?
    /// The next number for each person: some messages are valid, otherwise few would get through.
    var numbers: [Int: StreamNumber] = [:]

    struct Link: Equatable, Sendable {
        let node: Int
        let incarnation: Int
        let token: GatewayToken
    }

    /// The stream with valid numbers.
    static let streamID: StreamID = 3
    /// Numbers at which arithmetic may overflow.
    static let edges: [UInt64] = [
        0, 1, 2, 1 << 31, 1 << 32, 1 << 62, (1 << 63) - 1, 1 << 63, (1 << 63) + 1, .max - 1, .max,
    ]
}
