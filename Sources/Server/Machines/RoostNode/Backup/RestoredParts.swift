import RoostCore
import RoostMessages

/// Cuts the data of accounts into parts that an owner takes in one step.
struct RestoredParts: Sendable {
    /// The parts that are not confirmed yet.
    var parts: [RestoredData] = []
    /// The size of the last part.
    private var bytes: Int = 0

    mutating func add(_ bundle: CopyPage.Bundle) {
        let last: Int = makeRoom(for: bundle.body.count)
        parts[last].page.bundles.append(bundle)
    }

    mutating func add(_ item: CopyItem) {
        let last: Int = makeRoom(for: item.bytes)
        parts[last].page.items.append(item)
    }

    mutating func add(
        _ message: GatewayReply.Fetched.Message, of key: StreamKey, from sender: Address, to user: Address
    ) {
        let last: Int = makeRoom(for: message.body.count)
        if parts[last].runs.last?.user != user || parts[last].runs.last?.stream.key != key {
            let stream = GatewayReply.Fetched(key: key, sender: sender, watermark: 0, messages: [])
            parts[last].runs.append(RestoredData.Run(user: user, stream: stream))
        }
        let run: Int = parts[last].runs.count - 1
        parts[last].runs[run].stream.messages.append(message)
    }

    /// Returns the index of the part that takes a piece of this size.
    private mutating func makeRoom(for size: Int) -> Int {
        if parts.isEmpty || bytes >= Limits.batchBytesMax {
            parts.append(RestoredData())
            bytes = 0
        }
        // This also bounds the number of records in an owner's step.
        bytes += max(size, 256)
        return parts.count - 1
    }
}
