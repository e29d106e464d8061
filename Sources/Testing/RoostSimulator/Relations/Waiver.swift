import RoostCore

/// Numbers from one person's streams to another that need not arrive, beginning with the first.
struct Waiver: Sendable {
    /// The sender, by the first device.
    let sender: Int
    /// The reader, by the first device.
    let reader: Int
    /// Whether the waiver also covers copies for the sender's own devices.
    let includesCopies: Bool
    /// The last number for each device that existed when the waiver ended; `nil` while it lasts.
    var upTo: [Int: StreamNumber]?

    /// Whether the waiver covers a number of a device's stream.
    func contains(_ number: StreamNumber, of device: Int) -> Bool {
        upTo.map { number <= $0[device] ?? 0 } ?? true
    }
}
