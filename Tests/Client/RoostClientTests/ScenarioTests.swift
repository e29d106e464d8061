import Foundation
import RoostClient
import RoostCore
import RoostEncryption
import Testing

/// Plays the files in `Tests/Scenarios`, which the browser client must pass too.
@Suite struct ScenarioTests {
    struct Scenario: CustomTestStringConvertible {
        let testDescription: String
        let lines: [String]
    }

    static func all() throws -> [Scenario] {
        let folder = URL(filePath: #filePath).appending(path: "../../../Scenarios").standardized
        return try ["marks", "lines", "lifetimes", "writers"].flatMap { name in
            let text = try String(contentsOf: folder.appending(path: "\(name).txt"), encoding: .utf8)
            return text.components(separatedBy: "\n\n").map { block in
                let lines = block.split(separator: "\n").map(String.init)
                return Scenario(testDescription: lines[0], lines: Array(lines.dropFirst()))
            }
        }
    }

    @Test(arguments: try all())
    func `both clients show the same marks and lines`(scenario: Scenario) throws {
        let device = try ScenarioDevice()
        for line in scenario.lines {
            let words = line.split(separator: " ").map(String.init)
            guard let (found, arguments) = try device.look(up: words) else {
                try device.play(words)
                continue
            }
            #expect(found == words.dropFirst(1 + arguments).joined(separator: " "), "\(line)")
        }
    }
}

/// A history, and what the machine would remember beside it.
private final class ScenarioDevice {
    private let test: TestHistory
    private var drafts: [String: UInt64] = [:]
    private var draftCount: UInt64 = 0
    private var unopened: Set<StreamNumber> = []
    private var readUpTo: StreamNumber = 0
    private var opened: [MessageID] = []
    private var told: [String: [UInt32]] = [:]
    private var asked: DeletedReaders.Doubt?

    init() throws {
        test = try TestHistory()
    }

    private func chat(_ word: String) -> String { word == "group" ? TestHistory.group : word }
    private func id(_ name: String) -> MessageID { MessageID(ofPayload: Array(name.utf8)) }
    private func number(_ word: String) -> StreamNumber { StreamNumber(clamping: Int(word.filter(\.isNumber)) ?? 0) }
    private func seconds(_ word: String) -> UInt32 { UInt32(word) ?? 0 }
    private func time(_ minute: String) -> WallTime { TestHistory.start + .seconds(UInt64(seconds(minute)) * 60) }
    private var now: WallTime { WallTime(clamping: test.now) }

    private func arrival(_ conversation: String, _ author: String, _ name: String, at time: WallTime? = nil) -> Arrival
    {
        let position = Arrival.Position(sender: conversation, key: TestHistory.key, number: number(name))
        return Arrival(
            conversation: conversation, author: author, time: time ?? now, position: position,
            origin: author == "alice" ? position : nil)
    }

    func play(_ words: [String]) throws {
        if words[0] == "wait" { test.now += Int64(seconds(words[1])) * 1000 }
        try test.run { history in
            try play(words[0], in: words.count > 1 ? chat(words[1]) : "", Array(words.dropFirst(2)), history)
            try history.removeExpired()
            opened += history.effects.opened.map(\.hash)
            try history.handOver { content, address in
                draftCount += 1
                if case .lifetimes(let all) = content {
                    told[address.text, default: []] += all.map(\.seconds)
                } else {
                    drafts[words[2]] = draftCount
                }
                return draftCount
            }
        }
    }

    private func play(_ event: String, in chat: String, _ rest: [String], _ history: History) throws {
        switch event {
        case "write": try history.write(.text(rest[0]), to: chat)
        case "set": try history.write(.lifetime(seconds(rest[1])), to: chat)
        case "sent", "unechoed", "unconfirmed":
            let draft = try #require(drafts[rest[0]])
            try history.encrypted(draft, hash: id(rest[0]), TestHistory.key, number(rest[0]))
            if event != "unconfirmed" { try history.sent(draft, hash: id(rest[0]), at: now) }
            if chat == TestHistory.group, event == "sent" { try play("echo", in: chat, rest, history) }
        case "refused": try history.refused(try #require(drafts[rest[0]]), reason: "you are not in this group")
        case "echo": try history.echoed(id(rest[0]), arrival(chat, "alice", rest[0]))
        case "copy": try history.receive(.text(rest[0]), hash: id(rest[0]), arrival(chat, "alice", rest[0]))
        case "again":
            try history.encrypted(try #require(drafts[rest[0]]), hash: id(rest[0]), TestHistory.key, number(rest[1]))
            if chat == TestHistory.group { try history.echoed(id(rest[0]), arrival(chat, "alice", rest[1])) }
        case "staysBack": try Restores(history).giveUp(id(rest[0]), in: chat)
        case "copyAgain": try history.receive(.text(rest[0]), hash: id(rest[0]), arrival(chat, "alice", rest[1]))
        case "receipt" where chat == TestHistory.group:
            let positions = rest.prefix(2).map { Array(repeating: number($0), count: rest.count > 2 ? 1 : 3) }
            try history.receive(GroupProgress(delivered: positions[0], read: positions[1]), in: chat)
        case "receipt": try history.receive(receipt(of: chat, number(rest[0]), number(rest[1])))
        case "hole":
            let steps = zip([number(rest[2]), number(rest[1]), number(rest[0]).previous], [3, 2, 3]).map {
                GroupProgress.Step(upTo: $0, members: $1)
            }
            try history.receive(GroupProgress(members: 3, delivered: steps, read: steps), in: chat)
        case "dropped", "destroyed":
            var receipt = try receipt(of: rest[0], 0, 0)
            if event == "destroyed" { receipt.key = StreamKey(device: 0x5f0c_2a91_d3e4_b687, stream: 77) }
            receipt.expired = NumberRuns([try #require(NumberRuns.Run(from: number(rest[1]), upTo: number(rest[2])))])
            try history.receive(receipt)
        case "doubt": try DeletedReaders(history).doubt(chat, at: test.now)
        case "ask": asked = try DeletedReaders(history).doubts().first { $0.reader == chat }
        case "answer":
            let released = rest.dropFirst().first.map { Int64(time($0).milliseconds) }
            let answer: DeletedReaders.Answer = rest[0] == "known" ? .account(releasedAtMs: released) : .noAccount
            try DeletedReaders(history).take(answer, to: try #require(asked))
        case "report":
            let state = try #require(["waiting": Report.State.waiting, "lost": .lost, "opened": .opened][rest[1]])
            try history.receive(Report(state, [id(rest[2])]), by: rest[0], in: chat)
        case "identity": try history.receiveNewIdentity(of: chat, groups: [TestHistory.group], mayWrite: true)
        case "arrive":
            unopened.remove(number(rest[1]))
            let marks = Content.Marks(lifetimeSeconds: rest.count > 2 ? seconds(rest[2]) : 0)
            try history.receive(.text(rest[1], marks), hash: id(rest[1]), arrival(chat, rest[0], rest[1]))
        case "unopened", "unreadable":
            let waits = event == "unopened"
            if waits { unopened.insert(number(rest[1])) } else { unopened.remove(number(rest[1])) }
            try history.receive(
                entry: waits ? .waiting : .unreadable, hash: id(rest[1]), arrival(chat, rest[0], rest[1]))
            try history.receive(Report(waits ? .waiting : .lost, [id(rest[1])]), by: "alice", in: chat)
        case "expired": try history.receiveExpired(arrival(chat, chat, rest[0]))
        case "change":
            try history.receive(
                .lifetime(seconds(rest[1])), hash: .random(), arrival(chat, rest[0], "0", at: time(rest[2])))
        case "told":
            let lifetime = ChatLifetime(
                chat: try #require(Address(chat)), seconds: seconds(rest[1]), changedAt: time(rest[2]).milliseconds)
            try history.receive(
                .lifetimes([lifetime]), hash: .random(), arrival(rest[0] == "alice" ? "alice" : chat, rest[0], "0"))
        case "newcomer": try history.tellLifetime(inGroup: chat, hasAddedPeople: rest[0] == "added")
        case "device": try history.tellOwnDevicesLifetimes()
        case "look":
            let marks = try history.markRead(chat) { unopened.map(\.previous).reduce($0.number, min) }
            readUpTo = marks.map(\.number).reduce(readUpTo, max)
        case "count": try history.limitUnread(to: [chat: Int(seconds(rest[0]))], upTo: .max)
        case "admins":
            try WriterRule(history).set(
                Writers(admins: [rest[0]], sinceMs: Int64(time(rest[1]).milliseconds)), of: chat)
        case "react": try history.receive(.reaction(id(rest[1]), rest[2]), hash: .random(), arrival(chat, rest[0], "0"))
        case "edit": try history.receive(.edit(id(rest[1]), rest[2]), hash: .random(), arrival(chat, rest[0], "0"))
        case "demoted":
            let json = #"{"event":"demoted","by":"bob","version":2,"members":["\#(rest[0])"]}"#
            let change = try JSONDecoder().decode(RoostClient.GroupChange.self, from: Data(json.utf8))
            try history.receive(entry: .groupChanged(change), arrival(chat, "bob", "0"))
        case "left", "removed":
            let members: [String] = rest.count > 1 ? rest[1].components(separatedBy: ",") : []
            let json = #"{"event":"\#(event)","by":"\#(rest[0])","members":\#(members)}"#
            let change = try JSONDecoder().decode(RoostClient.GroupChange.self, from: Data(json.utf8))
            try history.receive(entry: .groupChanged(change), arrival(chat, rest[0], "0"))
        case "wait": break
        default: Issue.record("unknown event \(event)")
        }
    }

    private func receipt(of reader: String, _ delivered: StreamNumber, _ read: StreamNumber) throws -> StreamReceipt {
        StreamReceipt(
            reader: try #require(Address(reader)), key: TestHistory.key, deliveredUpTo: delivered, readUpTo: read)
    }

    /// What the device shows for a check, and how many words name it; `nil` for an event.
    func look(up words: [String]) throws -> (String, Int)? {
        let conversation = words.count > 1 ? chat(words[1]) : ""
        switch words[0] {
        case "lines": return (try test.run { try $0.messages(in: conversation) }.map(line).joined(separator: " | "), 1)
        case "doubts": return (try test.run { try DeletedReaders($0).doubts() }.map(\.reader).joined(separator: " "), 0)
        case "read": return ("\(readUpTo)", 0)
        case "opened":
            return (
                (1...9).map { "m\($0)" }.flatMap { name in opened.filter { $0 == id(name) }.map { _ in name } }.joined(
                    separator: " "), 0
            )
        case "unread": return ("\(try test.run { try $0.conversation(conversation) }.unreadCount)", 1)
        case "lifetime": return ("\(try test.run { try $0.conversation(conversation) }.lifetimeSeconds)", 1)
        case "tells": return ((told.removeValue(forKey: conversation) ?? []).map(String.init).joined(separator: " "), 1)
        default: return nil
        }
    }

    private func line(_ message: RoostClient.Message) -> String {
        let mark =
            message.loss.map { ([$0.reason.rawValue] + $0.readers).joined(separator: " ") }
            ?? message.status.map { "\($0)" }
        switch message.body {
        case .text(let text) where message.note == .notFromAdmin: return "(folded \(text))"
        case .text(let text):
            return ([text] + message.reactions.values).joined(separator: " ") + (mark.map { ": \($0)" } ?? "")
        case .deleted: return "(gone): \(mark ?? "")"
        case .lifetimeChanged(let seconds): return "(lifetime \(seconds))"
        case .unknown where message.note == .newIdentity: return "(new identity of \(message.author))"
        case .unknown where message.note == .readerLeft: return "(without \(message.author))"
        case .unknown where message.note == .groupGone: return "(groupGone)"
        case .unknown where message.note == .notSentAgain: return "(notSentAgain)"
        case .groupChanged(let change): return "(\(change.event.rawValue))"
        case .missing where message.note == .expired: return "(expired)"
        default: return "(\(message.body))"
        }
    }
}
