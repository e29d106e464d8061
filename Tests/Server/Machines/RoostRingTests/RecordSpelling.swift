import RoostCore
import RoostRing

/// Encodes a record without checking its rules.
struct RecordSpelling {
    var version = EpochRecord.supportedVersions.upperBound
    var clusterID: ClusterID
    var number: Epoch
    var previousHash: [UInt8]
    var ancestors: [UInt64]
    var members: [Member]
    var voters: [NodeID]
    var handoff: HandoffSettings
    var rescues: UInt64
    var rescueMark: UInt64
    var slotCount: Int
    var slots: [SlotEntry]
    /// Slots, with the version at which each lost its majority.
    var losses: [(slot: Int, version: SlotVersion)]

    init(_ record: EpochRecord) {
        clusterID = record.clusterID
        number = record.number
        previousHash = record.previousHash
        ancestors = record.ancestors
        members = record.members
        voters = record.voters
        handoff = record.handoff
        rescues = record.rescue.count
        rescueMark = record.rescue.mark
        slotCount = record.slots.count
        slots = record.slots
        losses = record.slots.enumerated().filter { $0.element.lossVersion > 0 }.map {
            ($0.offset, $0.element.lossVersion)
        }
    }

    var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.write(version)
        writer.write(clusterID)
        writer.writeVarint(number.rawValue)
        writer.writeRaw(previousHash)
        writer.writeCount(ancestors.count)
        for ancestor in ancestors { writer.writeFixed(ancestor) }
        writer.writeCount(members.count)
        for member in members {
            writer.write(member.id)
            for text in [member.name, member.zone, member.address, member.clientAddress] { writer.writeText(text) }
            writer.writeVarint(UInt64(member.weight))
            writer.write(member.standing.rawValue)
        }
        writer.writeCount(voters.count)
        for voter in voters { writer.write(voter) }
        writer.write(handoff.isPaused)
        writer.writeVarint(handoff.bytesPerSecondMax)
        writer.writeVarint(UInt64(handoff.planned))
        writer.writeVarint(rescues)
        writer.writeFixed(rescueMark)
        writer.writeCount(slotCount)
        for entry in slots {
            writer.writeVarint(entry.version.rawValue)
            for owners in [entry.owners, entry.next] {
                writer.writeCount(owners.count)
                for owner in owners { writer.writeVarint(UInt64(owner)) }
            }
        }
        writer.writeCount(losses.count)
        for loss in losses {
            writer.writeVarint(UInt64(loss.slot))
            writer.writeVarint(loss.version.rawValue)
        }
        return writer.bytes
    }
}
