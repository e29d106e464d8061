import RoostCore
import RoostMailbox
import RoostServerCore
import Testing

/// Messages that all devices have stored no longer count, and are deleted after other owners have confirmed the device
/// list.
@Suite struct FullyAckedTests {
    let key = StreamKey(device: 7, stream: 1)
    let sender = Address(group: 9)
    let phone: DeviceID = 1
    let laptop: DeviceID = 2
    var freed = FreedSpace()
    var mailbox = Mailbox()

    init() {
        mailbox.setDevices([phone], freed: &freed)
        for number in 1...4 as ClosedRange<StreamNumber> { append(number, to: key) }
    }

    private mutating func append(_ number: StreamNumber, to key: StreamKey) {
        mailbox.append(
            key, from: sender, number: number, bodyHash: number.rawValue, bodyBytes: 10, sentAt: 1,
            location: LogLocation(segment: 1, blockOffset: 0, index: UInt32(number.rawValue)))
    }

    private mutating func acknowledge(_ device: DeviceID, _ upTo: StreamNumber) {
        _ = mailbox.acknowledge(key, from: sender, by: .device(device), upTo: upTo, freed: &freed)
    }

    private var held: [StreamNumber] { mailbox.streams[key]?.pending.map(\.number) ?? [] }

    @Test mutating func `a confirmed check deletes exactly what was fully acked when it started`() {
        acknowledge(phone, 2)
        #expect(mailbox.hasUncheckedStreams && mailbox.fullyAckedMessages == 2 && mailbox.pendingMessages == 2)
        mailbox.beginDeletionCheck()
        #expect(!mailbox.hasUncheckedStreams)
        acknowledge(phone, 3)
        let floors = mailbox.confirmed(freed: &freed)
        #expect(floors == [.init(key: key, sender: sender, upTo: 2)])
        #expect(held == [3, 4] && mailbox.fullyAckedMessages == 1 && mailbox.pendingMessages == 1)
        #expect(mailbox.hasUncheckedStreams, "3 was fully acked after the others were asked")
        #expect(freed.segments.map(\.bytes) == [2 * (10 + PendingMessage.headBytesEstimate)])
    }

    @Test mutating func `unconfirmed messages are checked again`() {
        acknowledge(phone, 2)
        mailbox.beginDeletionCheck()
        mailbox.repeatDeletionCheck()
        #expect(mailbox.hasUncheckedStreams && held == [1, 2, 3, 4])
        mailbox.beginDeletionCheck()
        _ = mailbox.confirmed(freed: &freed)
        #expect(held == [3, 4])
    }

    @Test mutating func `a device that appears before the confirmation gets the held messages`() {
        acknowledge(phone, 3)
        mailbox.beginDeletionCheck()
        mailbox.setDevices([phone, laptop], freed: &freed)
        #expect(mailbox.fullyAckedMessages == 0 && mailbox.pendingMessages == 4)
        #expect(mailbox.confirmed(freed: &freed).isEmpty)
        #expect(held == [1, 2, 3, 4] && mailbox.next(after: 0, for: laptop)?.message.number == 1)
        acknowledge(laptop, 2)
        mailbox.beginDeletionCheck()
        _ = mailbox.confirmed(freed: &freed)
        #expect(held == [3, 4] && mailbox.pendingMessages == 2)
    }

    @Test mutating func `a device that appears later starts after the deleted messages`() {
        acknowledge(phone, 3)
        mailbox.beginDeletionCheck()
        _ = mailbox.confirmed(freed: &freed)
        mailbox.setDevices([phone, laptop], freed: &freed)
        #expect(mailbox.streams[key]?.watermark(of: laptop) == 3)
        #expect(mailbox.next(after: 0, for: laptop)?.message.number == 4)
    }

    @Test mutating func `messages wait for a device that subscribes before the owner knows it`() {
        acknowledge(phone, 4)
        #expect(mailbox.pendingMessages == 0)
        mailbox.subscribed(laptop, freed: &freed)
        #expect(mailbox.pendingMessages == 4 && mailbox.streams[key]?.watermark(of: laptop) == 0)
    }

    @Test mutating func `messages that only a removed device had not stored are fully acked`() {
        mailbox.setDevices([phone, laptop], freed: &freed)
        acknowledge(phone, 4)
        #expect(mailbox.pendingMessages == 4)
        mailbox.setDevices([phone], freed: &freed)
        #expect(mailbox.pendingMessages == 0 && mailbox.hasUncheckedStreams)
    }

    @Test mutating func `copies that no device needs are fully acked at once`() {
        let copy = StreamKey.copy(of: phone, to: sender, stream: 1)
        append(1, to: copy)
        #expect(mailbox.pendingMessages == 4 && mailbox.fullyAckedMessages == 1)
        mailbox.beginDeletionCheck()
        #expect(mailbox.confirmed(freed: &freed).map(\.key) == [copy])
        #expect(mailbox.heldMessages == 4)
    }

    @Test mutating func `with a fixed set of devices, messages are deleted at once`() {
        var group = Mailbox()
        group.setDevices([phone], areFixed: true, freed: &freed)
        group.append(
            key, from: sender, number: 1, bodyHash: 1, bodyBytes: 10, sentAt: 1,
            location: LogLocation(segment: 1, blockOffset: 0, index: 1))
        _ = group.acknowledge(key, from: sender, by: .device(phone), upTo: 1, freed: &freed)
        #expect(group.heldMessages == 0 && !group.hasUncheckedStreams)
    }

    @Test mutating func `another owner's mark for deleted messages is sufficient`() {
        #expect(mailbox.acknowledge(key, from: sender, by: .deleted, upTo: 3, freed: &freed))
        #expect(held == [4] && mailbox.devices == [phone] && mailbox.streams[key]?.deliveredUpTo == 3)
        #expect(!mailbox.acknowledge(key, from: sender, by: .deleted, upTo: 3, freed: &freed))
    }

    @Test(arguments: 1...60) mutating func `the counters always match the contents`(seed: Int) {
        var random = SeededRandom(seed: UInt64(seed))
        var next: StreamNumber = 5
        for _ in 0..<200 {
            switch random.below(7) {
            case 0, 1:
                append(next, to: key)
                next = next.next
            case 2: acknowledge(phone, StreamNumber(clamping: random.below(Int(next.rawValue))))
            case 3: acknowledge(laptop, StreamNumber(clamping: random.below(Int(next.rawValue))))
            case 4: mailbox.setDevices(random.below(2) == 0 ? [phone] : [phone, laptop], freed: &freed)
            case 5: mailbox.beginDeletionCheck()
            default:
                if random.below(2) == 0 { mailbox.repeatDeletionCheck() } else { _ = mailbox.confirmed(freed: &freed) }
            }
            let stored = mailbox.devices.map { mailbox.streams[key]?.stored(by: $0) ?? 0 }.min() ?? 0
            #expect(mailbox.heldMessages == held.count)
            #expect(mailbox.pendingMessages == held.count { $0 > stored })
            #expect(mailbox.pendingBytes == mailbox.pendingMessages * 10)
        }
        mailbox.repeatDeletionCheck()
        mailbox.beginDeletionCheck()
        _ = mailbox.confirmed(freed: &freed)
        #expect(mailbox.fullyAckedMessages == 0 && mailbox.heldMessages == mailbox.pendingMessages)
    }
}
