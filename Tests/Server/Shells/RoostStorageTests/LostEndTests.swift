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

    @Test(arguments: ["/log/segments", "/log-lengths"], [Harm.flip, .removal])
    func `a check heals either list`(list: String, harm: Harm) throws {
        let log = try OpenLog(scratch.data)
        try harm.apply(to: scratch.data + list, at: list == "/log-lengths" ? 50 : 20)
        log.check()
        log.close()
        try scratch.remove(list == "/log-lengths" ? "data/log/segments" : "data/log-lengths")
        try Harm.removal.apply(to: try scratch.segments()[0], at: 0)
        #expect(try start().report.corruptions.map(\.segment) == [1])
    }

    /// A power failure keeps the synced bytes, some of the later ones, and any earlier state of the lengths.
    @Test(arguments: [0, 1, 100]) func `a power failure is no loss`(unsyncedBytes: Int) throws {
        let log = try OpenLog(scratch.data)
        var notes: [[UInt8]] = [[], try scratch.bytes(scratch.path + "/crash/log-lengths")]
        for number in 3..<6 {
            notes.append(try scratch.bytes(scratch.data + "/log-lengths"))
            _ = try log.append([.numbered(number)])
        }
        notes.append(try scratch.bytes(scratch.data + "/log-lengths"))
        for place in notes.indices { try scratch.copy(to: "failure\(place)") }
        log.close()
        for (place, note) in notes.enumerated() {
            let open: String = try #require(scratch.segments("failure\(place)/log").last)
            try scratch.write(try scratch.bytes(open) + [UInt8](repeating: 0, count: unsyncedBytes), to: open)
            try scratch.write(note, to: scratch.path + "/failure\(place)/log-lengths")
            let report = try start("failure\(place)").report
            #expect(report.corruptions.isEmpty && report.records == 6 && report.tornBytes == unsyncedBytes)
        }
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
