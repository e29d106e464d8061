import RoostConsensus
import RoostCore
import RoostRegisters
import Testing

/// The register that assigns numbers to a group's messages.
@Suite("Group sequence")
struct GroupOrderTests {
    private static func message(_ device: DeviceID, _ number: StreamNumber) -> GroupOrder.Item {
        .message(StreamKey(device: device, stream: 1), number)
    }

    private func written(_ change: GroupOrderChange, to value: [UInt8]) throws -> [UInt8] {
        switch change.apply(to: value) {
        case .write(let value): return value
        case .keep: return value
        case .refuse(let reason): throw try #require(GroupOrderChange.Refusal(rawValue: reason))
        }
    }

    @Test func `reads from before numbers left the window assign no numbers`() throws {
        var value = try written(.assign([.change(1), Self.message(1, 1)], generation: 0), to: [])
        let read = try #require(GroupOrder(stored: value))
        #expect(read.window.map(\.number) == [1, 2] && read.window.map(\.version) == [1, 1])
        value = try written(.finish(upTo: 2), to: value)
        // A sequencer with the older state would give the first message a second number.
        #expect(throws: GroupOrderChange.Refusal.moved) {
            try self.written(.assign([Self.message(1, 1)], generation: read.generation), to: value)
        }
    }

    @Test func `a successful attempt is not repeated, whatever came after it`() throws {
        let change = GroupOrderChange.assign([.change(1), Self.message(1, 1)], generation: 0)
        var value = try written(change, to: [])
        #expect(change.apply(to: value) == .keep)
        let generation = try #require(GroupOrder(stored: value)).generation
        value = try written(.assign([Self.message(2, 1), .change(2)], generation: generation), to: value)
        #expect(change.apply(to: value) == .keep)
        #expect(GroupOrderChange.finish(upTo: 0).apply(to: value) == .keep)
        value = try written(.finish(upTo: 1), to: value)
        #expect(GroupOrderChange.finish(upTo: 1).apply(to: value) == .keep)
    }

    @Test func `the finish count rises when numbers leave the window, not when changes enter it`() throws {
        var value: [UInt8] = []
        var counts: [UInt64] = []
        for change in [
            GroupOrderChange.assign([.change(1), Self.message(1, 1)], generation: 0),
            .assign([.change(2), Self.message(1, 2)], generation: 1), .finish(upTo: 2),
            .assign([Self.message(1, 3), .change(3)], generation: 3), .finish(upTo: 3),
        ] {
            value = try written(change, to: value)
            counts.append(try #require(GroupOrder(stored: value)).finishCount)
        }
        #expect(counts == [0, 0, 1, 1, 2])
    }

    @Test func `each change puts its version into effect, in order, and stops other sequencers' attempts`() throws {
        let value = try written(.assign([.change(1)], generation: 0), to: [])
        let order = try #require(GroupOrder(stored: value))
        #expect(order.version == 1 && order.generation == 1)
        #expect(throws: GroupOrderChange.Refusal.moved) {
            try self.written(.assign([Self.message(1, 1)], generation: 0), to: value)
        }
        // A change cannot skip another one that has no number yet.
        let skipped = try written(.assign([.change(3), Self.message(1, 1)], generation: 1), to: value)
        #expect(GroupOrder(stored: skipped) == order)
    }

    @Test func `the window is limited, and items without room get no number`() throws {
        let items = (1...StreamNumber(clamping: Limits.groupWindowMax + 5)).map { Self.message(1, $0) }
        let value = try written(.assign(items, generation: 0), to: [])
        let order = try #require(GroupOrder(stored: value))
        #expect(
            order.window.count == Limits.groupWindowMax
                && order.next == StreamNumber(clamping: Limits.groupWindowMax).next)
        #expect(value.count < GroupOrderChange.valueBytesMax)
    }

    /// Only damaged or hostile data gets this far. The next reader must still understand it.
    @Test(
        arguments: [
            (.highest, 0, 0), (.highest.previous, 0, 0), (1, .highest, Limits.counterMax), (1, 0, Limits.counterMax),
            (1, .highest.previous, Limits.counterMax - 1),
        ] as [(StreamNumber, GroupVersion, UInt64)])
    func `an order whose numbers are used up stays readable`(
        next: StreamNumber, version: GroupVersion, generation: UInt64
    ) throws {
        var writer = ByteWriter()
        writer.write(UInt8(1))
        for number in [next.rawValue, version.rawValue, generation, 0] { writer.writeVarint(number) }
        var value = writer.bytes
        let items = [Self.message(1, 1), Self.message(1, 2), .change(version.next), .change(version.next.next)]
        for change in [GroupOrderChange.assign(items, generation: generation), .finish(upTo: .highest)] {
            value = try written(change, to: value)
            let order = try #require(GroupOrder(stored: value))
            #expect(order.next <= .highest && order.generation <= Limits.counterMax)
            #expect(order.encode() == value)
        }
    }

    @Test func `an unreadable value is never overwritten`() {
        #expect(
            GroupOrderChange.finish(upTo: 1).apply(to: [9, 9])
                == .refuse(reason: GroupOrderChange.Refusal.unreadable.rawValue))
    }

    /// Sequencers that stop and continue at any point, and mailboxes that forget finished messages.
    @Test(arguments: UInt64(1)...100)
    func `each message gets one number, and each number one message`(seed: UInt64) throws {
        struct Sequencer {
            var order: GroupOrder?
            var waiting: [GroupOrder.Item] = []
        }
        var random = SeededRandom(seed: seed)
        var value: [UInt8] = []
        var sequencers = [Sequencer(), Sequencer(), Sequencer()]
        var held = (1...12).map { Self.message(.init(UInt64(random.below(3))), StreamNumber(clamping: $0)) }
        let all = held
        var numbers: [GroupOrder.Item: Set<StreamNumber>] = [:]
        for _ in 0..<400 {
            let who = random.below(sequencers.count)
            switch random.below(5) {
            // The waiting messages are read after the sequence, never before.
            case 0: sequencers[who] = Sequencer(order: GroupOrder(stored: value))
            case 1: if sequencers[who].order != nil { sequencers[who].waiting = held }
            case 2, 3:
                guard let order = sequencers[who].order, !sequencers[who].waiting.isEmpty else { continue }
                let change = GroupOrderChange.assign(
                    Array(sequencers[who].waiting.prefix(1 + random.below(4))), generation: order.generation)
                if case .write(let new) = change.apply(to: value) { value = new }
                sequencers[who] = Sequencer()
            default:
                // Messages are finished in the mailbox first. They leave the window later, possibly through another
                // sequencer.
                guard let order = GroupOrder(stored: value), let first = order.window.first else { continue }
                held.removeAll { $0 == first.item }
                if random.below(2) == 0 { value = try written(.finish(upTo: first.number), to: value) }
            }
            for assignment in GroupOrder(stored: value)?.window ?? [] {
                numbers[assignment.item, default: []].insert(assignment.number)
            }
        }
        #expect(numbers.values.allSatisfy { $0.count == 1 })
        #expect(Set(numbers.values.flatMap { $0 }).count == numbers.count)
        #expect(numbers.count > all.count / 2)
    }
}
