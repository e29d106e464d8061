import RoostCore

/// A first slot for device 0, which no account has. It holds a time in the clear. Clients of every release skip it.
public enum NoteSlot {
    static let byteCount: Int = 105
    /// The device, and the flag for an opening.
    private static let start: [UInt8] = [UInt8](repeating: 0, count: 9)

    /// Puts the slot into the bytes of a ``PersonBody``, if there is a time, and room for it.
    static func adding(_ time: WallTime?, to body: [UInt8]) -> [UInt8] {
        guard let time, body[1] < PersonBody.slotsMax else { return body }
        let head: [UInt8] = [UInt8](joining: start, .u64(time.milliseconds))
        let rest: [UInt8] = [UInt8](repeating: 0, count: byteCount - head.count)
        return [UInt8](joining: [body[0], body[1] + 1], head, rest, Array(body.dropFirst(2)))
    }

    /// The time in a body; `nil` if it has no such slot.
    public static func time(in body: [UInt8]) -> WallTime? {
        guard body.first == PersonBody.format, body.count > 2 + byteCount, body.dropFirst(2).starts(with: start) else {
            return nil
        }
        let milliseconds: UInt64 = body.dropFirst(2 + start.count).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
        return WallTime(clamping: milliseconds)
    }
}
