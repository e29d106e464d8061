import RoostCore
import RoostMailbox
import RoostNode
import RoostServerCore
import Testing

@Suite("The damage that a replica has repaired")
struct RepairedDamageTests {
    private let slot = Slot(1)
    private let old = DamagedBytes(segment: 1, from: 0, upTo: 100)
    private let new = DamagedBytes(segment: 2, from: 0, upTo: 100)
    private var repairs = RepairedDamage()
    private var freed = FreedSpace()

    @Test mutating func `the record of repairs lives until the last damaged segment is deleted`() {
        repairs.noteRepaired([new, old], of: slot)
        repairs.setLocation([old, new], of: slot, at: LogLocation(segment: 5, blockOffset: 0, index: 0), freed: &freed)
        repairs.forgetDamage(in: 1, freed: &freed)
        #expect(repairs.parts(of: slot) == [new])
        #expect(freed.bytes == [:])
        repairs.forgetDamage(in: 2, freed: &freed)
        #expect(freed.bytes == [5: PendingMessage.headBytesEstimate])
    }

    @Test mutating func `a start restores only the slots whose damage is all repaired, and forgets what is gone`() {
        repairs.noteRepaired([old, DamagedBytes(segment: 9, from: 0, upTo: 1)], of: slot)
        repairs.noteRepaired([old], of: Slot(2))
        repairs.noteAtStart([old], of: slot)
        repairs.noteAtStart([old, new], of: Slot(2))
        let restored: [Slot] = repairs.endStart(freed: &freed)
        #expect(restored == [slot])
        #expect(repairs.parts(of: slot) == [old])
    }
}
