import RoostCore
import RoostMessages
import RoostNode
import RoostServerCore
import Testing

@Suite("How far the log is with copied data")
struct CopyProgressTests {
    private let slot = Slot(1)
    private let call = CopyProgress.RestoreCall(gateway: NodeID(high: 1, low: 1), token: 1, version: 1)
    private var copies = CopyProgress()

    init() {
        copies.beginAppend(of: slot)
        copies.beginAppend(of: slot)
        copies.add(call, of: slot)
    }

    @Test mutating func `a restore is confirmed only after the last append of its slot`() {
        copies.endAppend(of: slot, isComplete: true)
        let early: [CopyProgress.RestoreCall] = copies.takeLoggedCalls(of: slot)
        copies.endAppend(of: slot, isComplete: true)
        let (late, results) = (copies.takeLoggedCalls(of: slot), copies.takeResults())
        #expect(early == [])
        #expect(late == [call])
        #expect(results == [.copied(slot)])
    }

    @Test mutating func `a refused append drops the calls that wait, so that they can come again`() {
        #expect(!copies.hasRoom(for: call, of: slot))
        copies.endAppend(of: slot, isComplete: false)
        let results: [CopyProgress.MergeResult]? = copies.takeResults()
        #expect(results == [.refused(slot)])
        #expect(copies.hasRoom(for: call, of: slot))
    }
}
