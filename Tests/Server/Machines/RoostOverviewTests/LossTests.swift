import Foundation
import RoostCore
import RoostOverview
import Testing

extension LossBook {
    @discardableResult
    fileprivate mutating func find(_ key: String, on node: String = "n2", _ fill: (inout LostData) -> Void) -> Loss {
        var report = LostData()
        fill(&report)
        return record(report, in: Loss(key: key, cause: "damagedLog", node: node, nodeID: node, at: Scene.start))
    }

    fileprivate mutating func meet(_ other: inout LossBook) {
        for _ in 0..<256 where self != other {
            if let loss = other.news(for: versions) { take(loss) }
            if let loss = news(for: other.versions) { other.take(loss) }
        }
    }
}

struct LossTests {
    @Test func `the reports of one damage join, and a repeated one counts once`() {
        var book = LossBook()
        for key in ["a", "b"] {
            book.find(key) { $0.accounts = ["carol"] }
            book.find(key + "2") { $0.messages = [1, 2].map { .init(sender: "alice", recipient: "bob", count: $0) } }
        }
        #expect(book.losses.map(\.id) == ["a-2"])
        #expect(book.losses.map(\.summary) == ["1 account and at least 3 messages"])
    }

    @Test func `further damage or a further change of the ring counts, although it lists the same`() {
        var report = LostData()
        report.unknownSlots = [1]
        func revisions(_ reports: [(source: Set<UInt32>?, second: UInt64)]) -> [UInt32] {
            var loss = Loss(key: "a", cause: "c", node: "n", nodeID: "n", at: Scene.start)
            return reports.map { source, second in
                loss.add(report, from: source, at: Scene.start + .seconds(second))
                return loss.revision
            }
        }
        #expect(revisions([([3], 0), ([3], 60), ([4], 61)]) == [1, 1, 2])
        #expect(revisions([(nil, 60), (nil, 0)]) == [1, 2])
    }

    @Test func `nobody accepts more than they have seen`() {
        var (finder, other) = (LossBook(), LossBook())
        let seen: Loss = finder.find("a") { $0.accounts = ["alice"] }
        finder.meet(&other)
        finder.find("b") { $0.accounts = ["bob"] }
        finder.accept([seen.id], at: Scene.start)
        other.accept([seen.id], at: Scene.start)
        #expect(other.accepted.map(\.lost) == [LostData()])
        finder.meet(&other)
        #expect(other.open.map(\.lost.names) == [["alice", "bob"]])
    }

    @Test func `books with long histories become equal, and drop no open loss`() {
        var (left, right) = (LossBook(), LossBook())
        left.find("open", on: "n1") { $0.files = ["f"] }
        for number in UInt64(0)..<120 {
            let ids: [String] = [left.find("l\(number)") { _ in }.id, right.find("r\(number)") { _ in }.id]
            left.accept(ids, at: Scene.start + .seconds(number))
            right.accept(ids, at: Scene.start + .seconds(number))
        }
        left.meet(&right)
        #expect(left == right && right.accepted.count == 100 && right.open.map(\.key) == ["open"])
    }

    @Test func `a name is held if it is listed, is in an unknown slot, or may be cut off the list`() throws {
        let (alice, zoe): (UserName, UserName) = (try #require(UserName("alice")), try #require(UserName("zoe")))
        var book = LossBook()
        let small: LostData = book.find("a") { ($0.accounts, $0.unknownSlots) = (["alice"], [7]) }.lost
        #expect(small.holds(alice, in: Slot(1)) && small.holds(zoe, in: Slot(7)) && !small.holds(zoe, in: Slot(1)))
        let names: [String] = (1000..<3000).map { String(repeating: "a", count: 60) + "\($0)" }
        let huge: Loss = book.find("a") { report in
            (report.accounts, report.files) = (names.map { $0 + "/people" }, names)
            report.messages = names.map { .init(sender: $0, recipient: $0, count: .max) }
            report.unknownSlots = Array(10_000..<20_000)
        }
        #expect(huge.lost.holds(zoe, in: Slot(1)) && huge.lost.isCut)
        #expect(try JSONEncoder().encode(huge).count < 200 * 1024)
    }

    @Test func `a loss in all slots changes the record only for the first of them`() throws {
        var book = LossBook()
        for slot in (UInt16(0)..<4096).reversed() { book.find("a") { $0.unknownSlots = [slot] } }
        let loss: Loss = try #require(book.open.first)
        #expect(loss.revision == 65 && loss.summary == "unknown data in 64 slots and more")
        #expect(loss.lost.holds(try #require(UserName("zoe")), in: Slot(0)))
    }

    @Test func `the diagnosis shows the worst loss at once, and names no user`() {
        var scene = Scene()
        scene.book.find("a") { $0.files = ["f"] }
        #expect(scene.survey().severity == .warning)
        scene.book.find("b", on: "gone") { $0.accounts = ["alice"] }
        var view: Overview = scene.survey()
        #expect(view.severity == .critical && view.headline.contains("gone has lost 1 account (one of 2 losses)"))
        #expect(view.losses?.last?.whose == "alice")
        view.removeUserNames()
        #expect(!"\(view)".contains("alice"))
    }

    @Test func `what was not checked says so`() {
        var (scene, health) = (Scene(), ServiceHealth(failuresMin: 3))
        scene.parts[1].figures.logCheckedAtMs = nil
        #expect(scene.survey().headline.hasSuffix("Not checked yet: the stored data of n2."))
        scene.parts[3].figures.logCheckedAtMs = Scene.start - .days(8)
        #expect(scene.survey().headline.hasSuffix("the stored data of n2 and n4."))
        scene.untold = ["n5"]
        #expect(scene.survey().headline.hasSuffix("n2 and n4; the losses of n5.") && scene.survey().severity == .ok)
        health.answered()
        scene.parts[2].services["apns"] = health.state(now: .zero)
        #expect(scene.survey().services.map(\.hasWorked) == [nil])
        health.succeeded()
        scene.parts[1].services["apns"] = health.state(now: .zero)
        #expect(scene.survey().services.map(\.hasWorked) == [true])
        health.failed("status 503", now: .zero)
        scene.parts[0].services["apns"] = health.state(now: .zero)
        #expect(scene.survey().services.map(\.hasWorked) == [false])
    }
}
