import RoostConnection
import RoostCore

/// The messages from one writer to one offline user.
struct OfflineStream: Sendable {
    /// The index in the head of each body, with which the reader recognises the stream.
    let index: Int
    let stream: StreamID
    let writer: Int
    let user: Int
    let to: String
    let count: Int

    /// The streams of all writers: each user gets messages from `fanIn` writers, in equal parts.
    static func plan(
        users: [Credentials], writers: Int, fanIn: Int, messages: Int
    ) -> [OfflineStream] {
        var system = SystemRandomNumberGenerator()
        var streams: [OfflineStream] = []
        for (user, credentials) in users.enumerated() {
            for part in 0..<fanIn {
                let count = messages / fanIn + (part < messages % fanIn ? 1 : 0)
                guard count > 0 else { continue }
                streams.append(
                    OfflineStream(
                        index: streams.count, stream: StreamID(.random(in: 1..<(1 << 53), using: &system)),
                        writer: (user * fanIn + part) % writers, user: user, to: credentials.user, count: count))
            }
        }
        return streams
    }
}
