import RoostCore
import RoostMailbox
import RoostServerCore
import Testing

@Suite("Lost numbers")
struct LossTests {
    private let key = StreamKey(device: 77, stream: 1)
    private let phone: DeviceID = 1
    private var mailbox = Mailbox()
    private var freed = FreedSpace()
    private let sender: Address

    init() throws {
        sender = try #require(Address("alice"))
        mailbox.setDevices([phone], freed: &freed)
    }

    private mutating func append(_ number: StreamNumber) {
        mailbox.append(
            key, from: sender, number: number, bodyHash: number.rawValue, bodyBytes: 10, sentAt: 0,
            location: LogLocation(segment: 4, blockOffset: UInt32(number.rawValue), index: 0))
    }

    private mutating func decide(_ number: StreamNumber) -> AppendDecision {
        mailbox.decide(key, from: sender, number: number, bodyHash: number.rawValue, isRetry: true)
    }

    private mutating func lose(_ from: StreamNumber, _ upTo: StreamNumber) -> LostNumbers? {
        mailbox.lose(key, from: sender, LostNumbers(from: from, upTo: upTo), freed: &freed)
    }

    private var lost: [ClosedRange<StreamNumber>] {
        mailbox.streams[key]?.lost.map { $0.from...$0.upTo } ?? []
    }

    @Test mutating func `a single remaining owner gives up exactly the numbers that its messages lack`() throws {
        for number: StreamNumber in [4, 5, 8] { append(number) }
        let closed = mailbox.closeGaps(freed: &freed)
        #expect(closed.map(\.count) == [3, 2])
        #expect(closed.map(\.run) == [LostNumbers(from: 1, upTo: 3), LostNumbers(from: 6, upTo: 7)])
        let stream = try #require(mailbox.streams[key])
        #expect((1...10).map { stream.lostFrom(before: $0) } == [0, 1, 1, 1, 0, 0, 6, 6, 0, 0])
        #expect((1...9).map { stream.isLost($0) } == [true, true, true, false, false, true, true, false, false])
        #expect(mailbox.pendingMessages == 3 && decide(4) == .alreadyHeld && decide(9) == .append)
        let again = mailbox.closeGaps(freed: &freed)
        #expect(again.isEmpty)
    }

    @Test mutating func `messages stored by the devices are not lost`() {
        _ = mailbox.acknowledge(key, from: sender, by: .device(phone), upTo: 3, freed: &freed)
        append(4)
        #expect(mailbox.closeGaps(freed: &freed).isEmpty)
    }

    @Test mutating func `a lost number is refused, even if the devices have stored later ones`() {
        append(3)
        _ = mailbox.closeGaps(freed: &freed)
        #expect(decide(2) == .reused)
        _ = mailbox.acknowledge(key, from: sender, by: .device(phone), upTo: 3, freed: &freed)
        mailbox.beginDeletionCheck()
        _ = mailbox.confirmed(freed: &freed)
        #expect(decide(3) == .becomingDurable && decide(2) == .reused)
        append(2)
        #expect(mailbox.pendingMessages == 0, "nor does a copy bring it back")
    }

    @Test mutating func `numbers that another replica knows to be lost are dropped here`() {
        for number: StreamNumber in 1...4 { append(number) }
        #expect(lose(2, 3) != nil && lose(3, 3) == nil)
        #expect(mailbox.pendingMessages == 2 && mailbox.pendingBytes == 20)
        #expect(freed.segments.map(\.segment) == [4])
        #expect(mailbox.next(after: 1, for: phone)?.message.number == 4)
        mailbox.withdraw(key, number: 4)
        #expect(lose(9, 9) != nil && mailbox.streams[key]?.top == 9)
    }

    @Test mutating func `adjacent runs are joined, and the records of the parts are dead`() throws {
        let first = try #require(lose(1, 2))
        mailbox.setLossSegment(5, key: key, first, freed: &freed)
        #expect(freed.segments.isEmpty)
        let whole = try #require(lose(3, 4))
        #expect(whole == LostNumbers(from: 1, upTo: 4))
        #expect(freed.segments.map(\.segment) == [5])
        mailbox.setLossSegment(6, key: key, first, freed: &freed)
        mailbox.setLossSegment(7, key: key, whole, freed: &freed)
        #expect(freed.segments.map(\.segment) == [5, 6])
        #expect(mailbox.streams[key]?.lost.first?.segment == 7)
        mailbox.release(into: &freed)
        #expect(freed.segments.map(\.segment) == [5, 6, 7])
    }

    @Test(arguments: 1...50) mutating func `the union of losses does not depend on their order`(seed: Int) {
        var random = SeededRandom(seed: UInt64(seed))
        var model: Set<StreamNumber> = []
        for _ in 0..<30 {
            let from = StreamNumber(clamping: 1 + random.below(60))
            let upTo = from.advanced(by: random.below(6))
            let isNews = !model.isSuperset(of: from...upTo)
            #expect((lose(from, upTo) != nil) == isNews)
            model.formUnion(from...upTo)
        }
        for number: StreamNumber in 1...70 {
            #expect(mailbox.streams[key]?.isLost(number) == model.contains(number), "\(number) of \(lost)")
        }
        #expect(zip(lost, lost.dropFirst()).allSatisfy { $0.upperBound.next < $1.lowerBound }, "\(lost)")
    }
}
