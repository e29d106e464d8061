import Foundation
import RoostCore
import RoostLog
import RoostStorage
import Testing

/// A segment file is missing. The other segments do not show this.
@Suite(Blocking()) struct LostSegmentTests {
    private func numbers(_ log: OpenLog) -> [UInt32] { log.service.report.corruptions.map(\.segment) }

    @Test func `a start reports a missing segment file until its data has been copied again`() throws {
        let scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data, segmentBytesMax: 20_000)
        for number in 0..<60 { _ = try log.append([.numbered(number, bodyBytes: 1000)]) }
        log.close()
        let segments = try scratch.segments()
        #expect(segments.count > 3)
        try FileManager.default.removeItem(atPath: segments[1])
        for _ in 0..<2 {
            let again = try OpenLog(scratch.data)
            #expect(numbers(again) == [2])
            #expect(again.service.report.corruptions.first?.slots == .all)
            again.close()
        }
        let mended = try OpenLog(scratch.data)
        mended.service.repaired(segment: 2)
        _ = try mended.append([.numbered(61)])
        mended.close()
        let last = try OpenLog(scratch.data)
        #expect(numbers(last).isEmpty)
        last.close()
    }

    @Test func `a missing newest segment is reported too, and its number is not reused`() throws {
        let scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data)
        _ = try log.append([.numbered(1)])
        log.close()
        let segment = try #require(scratch.segments().last)
        try FileManager.default.removeItem(atPath: segment)
        let again = try OpenLog(scratch.data)
        #expect(numbers(again) == [1])
        _ = try again.append([.numbered(2)])
        #expect(try !scratch.segments().contains(segment))
        again.close()
    }
}
