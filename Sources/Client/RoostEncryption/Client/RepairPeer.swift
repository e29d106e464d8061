import RoostCore

/// The other device of a repair, and the way to it. Messages of a group are repaired through that group.
struct RepairPeer: Hashable, Comparable, Sendable {
    let reader: Reader
    let group: Address?

    static func < (left: RepairPeer, right: RepairPeer) -> Bool {
        (left.reader, left.group?.text ?? "") < (right.reader, right.group?.text ?? "")
    }

    /// Whether the device may have a message again that went to these readers. It may have been linked after the
    /// message was encrypted, so its account counts.
    func wasAddressed(_ readers: [Reader], in conversation: Address) -> Bool {
        conversation.ifGroup == group && readers.contains(.anyDevice(of: reader.user))
    }
}

extension Incoming {
    var repairPeer: RepairPeer { RepairPeer(reader: writer, group: place.to.ifGroup) }
}

extension Address {
    var ifGroup: Address? { isGroup ? self : nil }
}
