import Foundation
import RoostCore
import RoostLog
import RoostServerCore
import RoostStorage
import Testing

/// Losses that the segments alone do not show, and states that only look like one.
@Suite(Blocking()) struct LostEndTests {
    private let scratch: ScratchDirectory
    private let blocks: [LogLocation]

    /// Leaves three records, in `data` after a stop and in `crash` after a kill.
    init() throws {
        scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data)
        blocks = try (0..<3).flatMap { try log.append([.numbered($0)]) }
        try scratch.copy(to: "crash")
        log.close()
    }

    private func start(_ folder: String = "data") throws -> LogService {
        let log = try OpenLog(scratch.path + "/" + folder)
        log.close()
        return log.service
    }

    @Test(arguments: [
        ("crash", Harm.flip), ("crash", .cut), ("crash", .olderCopy), ("data", .cut), ("data", .olderCopy),
    ])
    func `a synced last block is never taken for a torn one`(folder: String, harm: Harm) throws {
        try harm.apply(to: try scratch.segments(folder + "/log")[0], at: Int(blocks[2].blockOffset))
        #expect(try !LogInspection(of: scratch.path + "/" + folder).isWhole)
        let (first, second) = (try start(folder), try start(folder))
        #expect(first.report.corruptions.map(\.range.lowerBound) == [Int(blocks[2].blockOffset)])
        #expect(first.report.corruptions.map(\.hasLostHeads) == [true])
        #expect(second.report.corruptions == first.report.corruptions)
        for log in [first, second] { #expect(log.recoveredPosition == 4 && !log.report.isEndUnknown) }
    }

    @Test func `a segment that has lost only its seal has lost no data`() throws {
        try scratch.write(try scratch.bytes(scratch.segments("crash/log")[0]), to: try scratch.segments()[0])
        for _ in 0..<2 { #expect(try start().report.corruptions.map(\.slots) == [.these([])]) }
    }

    @Test(arguments: [false, true]) func `a missing folder is a loss`(hasLengths: Bool) throws {
        let directory = try DataDirectory.open(scratch.data)
        try directory.write("ring", [1])
        directory.close()
        try scratch.remove("data/log")
        if !hasLengths { try scratch.remove("data/log-lengths") }
        let report = try start().report
        #expect(report.corruptions.map(\.hasLostHeads) == [true] && !report.isEndUnknown)
        #expect(try LogInspection(of: scratch.data).table { "\($0)" }.contains("missing"))
    }

    @Test func `an older folder is a loss`() throws {
        let log = try OpenLog(scratch.data)
        _ = try log.append([.numbered(3)])
        log.close()
        try scratch.remove("data/log")
        try FileManager.default.moveItem(atPath: scratch.path + "/crash/log", toPath: scratch.data + "/log")
        #expect(try start().report.corruptions.filter(\.hasLostHeads).map(\.segment) == [2])
    }

    /// Older lengths are also what a run of release 0.7 leaves.
    @Test(arguments: ["/log/segments", "/log-lengths"], [Harm.flip, .removal, .olderCopy])
    func `either list alone tells a cleaned segment from a missing one`(list: String, harm: Harm) throws {
        let log = try OpenLog(scratch.data)
        _ = try log.append([.numbered(3)])
        log.service.release(segment: 1, bytes: .max)
        _ = try #require(log.inbox.next())
        log.service.cleaned(segment: 1, shard: 0)
        log.close()
        try harm.apply(to: scratch.data + list, at: 20)
        if harm == .olderCopy {
            try scratch.write(scratch.bytes(scratch.path + "/crash" + list), to: scratch.data + list)
        }
        try scratch.copy(to: "other")
        #expect(try start().report.corruptions.isEmpty)
        try Harm.removal.apply(to: try scratch.segments("other/log")[0], at: 0)
        #expect(try start("other").report.corruptions.map(\.segment) == [2])
    }
}
