import RoostConsensus
import RoostControl
import RoostCore
import RoostRing
import Testing

/// Which version links and clusters use, and who may take part.
@Suite struct ClusterVersionTests {
    private let old = EpochRecord.supportedVersions.lowerBound
    private let own = EpochRecord.supportedVersions.upperBound

    private func ring(_ version: ClusterVersion, cluster: UInt64 = 5) throws -> EpochRecord {
        try EpochRecord.first(
            clusterID: UniqueID(high: 5, low: cluster), members: (0..<3).map(SingleControl.member), slotCount: .least,
            clusterVersion: version)
    }

    @discardableResult
    private func offer(upTo highest: ClusterVersion, by node: NodeID, to control: inout SingleControl)
        -> [ControlAction]
    {
        control.after { machine, _, actions in
            machine.offered(VersionOffer(versions: old...highest), by: node, into: &actions)
        }
    }

    @Test func `both ends choose the highest common version and the common capabilities`() {
        let one = VersionOffer(versions: 1...3, capabilities: ["c", "a", "b"])
        let other = VersionOffer(versions: 2...4, capabilities: ["b", "d", "c"])
        #expect(one.agreement(with: other)?.version == 3)
        #expect(one.agreement(with: other)?.capabilities == ["b", "c"])
        #expect(one.agreement(with: other) == other.agreement(with: one))
        #expect(one.agreement(with: VersionOffer(versions: 4...5)) == nil)
    }

    @Test func `the version stays through other changes and never falls`() throws {
        #expect(try ring(old).changed(.pause).clusterVersion == old)
        let raised = try ring(old).changed(.raiseVersion(own))
        #expect(throws: RingChangeError.nothingToChange) { try raised.changed(.raiseVersion(old)) }
        var next = try raised.changed(.pause).encode()
        #expect(try EpochRecord(decoding: next).follows(raised))
        next[0] = old
        #expect(try !EpochRecord(decoding: next).follows(raised))
    }

    @Test func `a raise needs the version in the latest offer of every member`() throws {
        var control = SingleControl(record: try ring(old))
        offer(upTo: own, by: SingleControl.ids[1], to: &control)
        #expect(throws: RingRequestError.isDead("n2")) { try control.machine.change(for: .raiseVersion(own)) }
        offer(upTo: own, by: SingleControl.ids[2], to: &control)
        #expect(try control.machine.change(for: .raiseVersion(own)) == .raiseVersion(own))
        offer(upTo: old, by: SingleControl.ids[1], to: &control)
        #expect(throws: RingRequestError.unsupportedVersion("n1", own)) {
            try control.machine.change(for: .raiseVersion(own))
        }
    }

    @Test func `a member does not vote for an unsupported version, and stops once it is decided`() throws {
        var control = SingleControl(record: try ring(own))
        // The record of a later version may have more fields.
        let raised = try ring(own).changed(.raiseVersion(own + 1)).encode() + [1, 2, 3]
        let vote = control.hearing(.acceptEpoch(token: 1, epoch: 2, ballot: SingleControl.ballot(1), value: raised))
        #expect(vote == [.ringRefused(from: SingleControl.ids[1], .unsupportedVersion(own + 1))])
        #expect(control.hearing(.ring(raised)) == [.unsupportedVersion(own + 1)])
    }

    @Test func `an outdated or foreign ring does not stop a member`() throws {
        var control = SingleControl(record: try ring(own))
        for other in [try ring(old - 1), try ring(own + 1, cluster: 6)] {
            let actions = control.hearing(.ring(other.encode()))
            #expect(!actions.contains(.unsupportedVersion(other.clusterVersion)))
        }
    }

    @Test func `a peer that is too old gets the ring without asking`() throws {
        let record = try ring(own)
        let peer = SingleControl.ids[1]
        var control = SingleControl(record: record)
        let actions = [own, old].map { offer(upTo: $0, by: peer, to: &control) }
        #expect(actions == [[], [.send(peer, .ring(record.encode()))]])
    }

    @Test func `a full table of offers forgets strangers and keeps members`() throws {
        var control = SingleControl(record: try ring(own))
        let strangers = (0...KnownVersions.peersMax).map { NodeID(high: 9, low: UInt64($0)) }
        for node in [SingleControl.ids[1]] + strangers { offer(upTo: own, by: node, to: &control) }
        #expect(control.machine.versions.offer(of: SingleControl.ids[1]) != nil)
        #expect(control.machine.versions.offer(of: strangers[0]) == nil)
    }
}
