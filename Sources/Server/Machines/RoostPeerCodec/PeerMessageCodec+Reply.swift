import RoostConsensus
import RoostCore
import RoostMessages
import RoostServerCore

extension PeerMessageCodec {
    static func write(_ reply: GatewayReply, to writer: inout ByteWriter) {
        func begin(_ kind: Kind, _ writer: inout ByteWriter) {
            writer.write(kind)
            writer.writeFixed(reply.token)
        }
        switch reply.kind {
        case .replicated:
            begin(.replicated, &writer)
        case .replicatedNewStream:
            begin(.replicatedNewStream, &writer)
        case .refused(let refusal, let number):
            begin(.refused, &writer)
            writer.write(refusal.rawValue)
            writer.writeNumber(number)
        case .stale(let epoch):
            begin(.stale, &writer)
            writer.writeNumber(epoch)
        case .facts(let facts):
            begin(.facts, &writer)
            writer.write(facts.exists)
            writer.writeNumber(facts.top)
            writer.writeNumber(facts.watermark)
            writer.writeNumber(facts.deliveredUpTo)
            writer.write(facts.receipt)
            writer.writeText(facts.sender?.text ?? "")
            writer.writeNumber(UInt64(facts.keys), upTo: UInt64(UInt32.max))
        case .subscribed(let backlog):
            begin(.subscribed, &writer)
            writer.writeList(backlog) { writer, stream in
                writer.write(stream.key)
                writer.write(stream.sender)
                writer.writeNumber(stream.watermark)
                writer.writeNumber(stream.top)
            }
        case .superseded(let number):
            begin(.superseded, &writer)
            writer.writeNumber(number)
        case .deviceRemoved:
            begin(.deviceRemoved, &writer)
        case .devicesChanged(let count):
            begin(.devicesChanged, &writer)
            writer.writeCount(count)
        case .keysChanged(let length):
            begin(.keysChanged, &writer)
            writer.writeCount(Int(length))
        case .accountDisabled:
            begin(.accountDisabled, &writer)
        case .tokenChanged:
            begin(.tokenChanged, &writer)
        case .push(let push):
            begin(.push, &writer)
            writer.write(push.slot)
            writer.write(push.key)
            writer.write(push.sender)
            writer.writeNumber(push.number)
            writer.writeNumber(push.watermark)
            writer.writeNumber(push.lostFrom)
            writer.writeNumber(push.sentAt)
            writer.writeBytes(push.body)
        case .announce(let slot, let key, let sender, let number, let watermark):
            begin(.announce, &writer)
            writer.write(slot)
            writer.write(key)
            writer.write(sender)
            writer.writeNumber(number)
            writer.writeNumber(watermark)
        case .receipt(let slot, let receipt):
            begin(.receiptFor, &writer)
            writer.write(slot)
            write(receipt, to: &writer)
        case .seen(let slot, let key, let sender, let upTo):
            begin(.seen, &writer)
            writer.write(slot)
            writer.write(key)
            writer.write(sender)
            writer.writeNumber(upTo)
        case .settingsChanged(let sharesReads, let isOpen):
            begin(.settingsChanged, &writer)
            writer.write(sharesReads)
            writer.write(isOpen)
        case .readers(let readers):
            begin(.readers, &writer)
            write(readers, to: &writer)
        case .unread(let streams):
            begin(.unread, &writer)
            writer.writeList(streams) { writer, stream in
                writer.write(stream.key)
                writer.write(stream.sender)
                writer.writeNumber(stream.top)
                writer.writeNumber(stream.seenUpTo)
                writer.write(stream.uncounted)
            }
        case .requests(let requests):
            begin(.requests, &writer)
            write(requests, to: &writer)
        case .requested(let slot, let sender, let group):
            begin(.requested, &writer)
            writer.write(slot)
            writer.write(sender)
            writer.writeText(group?.text ?? "")
        case .fetched(let fetched):
            begin(.fetched, &writer)
            write(fetched, to: &writer)
        case .elsewhere(let whole):
            begin(.elsewhere, &writer)
            writer.write(whole)
        case .accounts(let listing):
            begin(.accounts, &writer)
            write(listing, to: &writer)
        case .registerRead(let promised, let accepted, let value):
            begin(.registerRead, &writer)
            writer.write(promised)
            writer.write(accepted)
            writer.writeBytes(value)
        case .registerPromised(let ballot, let accepted, let value):
            begin(.registerPromised, &writer)
            writer.write(ballot)
            writer.write(accepted)
            writer.writeBytes(value)
        case .registerAccepted(let ballot):
            begin(.registerAccepted, &writer)
            writer.write(ballot)
        case .registerConflict(let ballot, let promised):
            begin(.registerConflict, &writer)
            writer.write(ballot)
            writer.write(promised)
        case .page(let page):
            begin(page.bundles.isEmpty ? .page : .pageWithBundles, &writer)
            write(page, to: &writer)
        case .compared(let slot, let isEqual):
            begin(.compared, &writer)
            writer.write(slot)
            writer.write(isEqual)
        case .confirmed:
            begin(.confirmed, &writer)
        case .collected(let reported):
            let hasHashes: Bool = reported.contains { !$0.hashes.isEmpty }
            begin(hasHashes ? .collectedWithHashes : .collected, &writer)
            write(reported, withHashes: hasHashes, to: &writer)
        case .behind:
            begin(.behind, &writer)
        case .finished:
            begin(.finished, &writer)
        case .fanOutStored(let slots):
            begin(.fanOutStored, &writer)
            writer.writeCount(slots.count)
            for slot in slots { writer.write(slot) }
        case .erased(let places):
            begin(.erased, &writer)
            write(places, to: &writer)
        case .accountsChecked(let mismatches):
            begin(.accountsChecked, &writer)
            write(mismatches, to: &writer)
        }
    }

    static func readReply(_ kind: Kind, from reader: inout ByteReader) throws(ByteReaderError) -> GatewayReply {
        let token: GatewayToken = try reader.readID()
        return GatewayReply(token: token, kind: try readReplyKind(kind, from: &reader))
    }

    private static func readReplyKind(
        _ kind: Kind, from reader: inout ByteReader
    ) throws(ByteReaderError) -> GatewayReply.Kind {
        switch kind {
        case .replicated:
            return .replicated
        case .replicatedNewStream:
            return .replicatedNewStream
        case .refused:
            guard let refusal = GatewayReply.Refusal(rawValue: try reader.readByte()) else {
                throw .invalidValue(field: "refusal")
            }
            return .refused(refusal, at: try reader.readStreamNumber())
        case .stale:
            return .stale(epoch: try reader.readNumber())
        case .facts:
            return .facts(try readFacts(from: &reader))
        case .subscribed:
            return .subscribed(
                try reader.readList { reader throws(ByteReaderError) in
                    let key = try reader.readStreamKey()
                    return .init(
                        key: key, sender: try reader.readAddress(), watermark: try reader.readStreamNumber(),
                        top: try reader.readStreamNumber())
                })
        case .superseded:
            return .superseded(bySessionNumber: try reader.readNumber())
        case .deviceRemoved:
            return .deviceRemoved
        case .devicesChanged:
            return .devicesChanged(count: try reader.readCount(limit: Limits.devicesMax))
        case .keysChanged:
            return .keysChanged(length: UInt32(try reader.readCount(limit: Limits.chainEntriesMax)))
        case .accountDisabled:
            return .accountDisabled
        case .tokenChanged:
            return .tokenChanged
        case .push:
            return .push(
                .init(
                    slot: try reader.readSlot(), key: try reader.readStreamKey(), sender: try reader.readAddress(),
                    number: try reader.readStreamNumber(), watermark: try reader.readStreamNumber(),
                    lostFrom: try reader.readStreamNumber(), sentAt: try reader.readWallTime(),
                    body: try reader.readBytes(limit: MessageContent.bytesMax)))
        case .announce:
            return .announce(
                slot: try reader.readSlot(), key: try reader.readStreamKey(), sender: try reader.readAddress(),
                number: try reader.readStreamNumber(), watermark: try reader.readStreamNumber())
        case .receiptFor:
            return .receipt(slot: try reader.readSlot(), try readStreamReceipt(from: &reader))
        case .seen:
            return .seen(
                slot: try reader.readSlot(), try reader.readStreamKey(), sender: try reader.readAddress(),
                upTo: try reader.readStreamNumber())
        case .settingsChanged:
            return .settingsChanged(sharesReads: try reader.readBool(), isOpen: try reader.readBool())
        case .readers:
            return .readers(try reader.readList(readGroupReader))
        case .unread:
            return .unread(
                try reader.readList { reader throws(ByteReaderError) in
                    let key = try reader.readStreamKey()
                    return .init(
                        key: key, sender: try reader.readAddress(), top: try reader.readStreamNumber(),
                        seenUpTo: try reader.readStreamNumber(), uncounted: try reader.readNumberRuns())
                })
        case .requests:
            return .requests(try readRequests(from: &reader))
        case .requested:
            return .requested(
                slot: try reader.readSlot(), by: try reader.readAddress(),
                group: try reader.readOptionalAddress(field: "address"))
        case .fetched:
            return .fetched(try readFetched(from: &reader))
        case .registerRead:
            return .registerRead(
                promised: try reader.readBallot(), accepted: try reader.readBallot(),
                value: try reader.readBytes(limit: registerBytesMax))
        case .registerPromised:
            return .registerPromised(
                try reader.readBallot(), accepted: try reader.readBallot(),
                value: try reader.readBytes(limit: registerBytesMax))
        case .registerAccepted:
            return .registerAccepted(try reader.readBallot())
        case .registerConflict:
            return .registerConflict(try reader.readBallot(), promised: try reader.readBallot())
        case .elsewhere:
            return .elsewhere(try reader.readAddress())
        case .accounts:
            return .accounts(try readListing(from: &reader))
        case .page:
            return .page(try readPage(from: &reader))
        case .pageWithBundles:
            return .page(try readPageWithBundles(from: &reader))
        case .compared:
            return .compared(try reader.readSlot(), isEqual: try reader.readBool())
        case .confirmed:
            return .confirmed
        case .collected, .collectedWithHashes:
            return .collected(try readWaiting(withHashes: kind == .collectedWithHashes, from: &reader))
        case .behind:
            return .behind
        case .finished:
            return .finished
        case .fanOutStored:
            return .fanOutStored(try reader.readList { reader throws(ByteReaderError) in try reader.readSlot() })
        case .erased:
            return .erased(try readPlaces(from: &reader))
        case .accountsChecked:
            return .accountsChecked(try reader.readList(readMismatch))
        case .subscribeAgain, .presence, .replicate, .ask, .subscribe, .unsubscribe, .forget, .acknowledge, .receipt,
            .fetch,
            .readRegister, .prepareRegister, .acceptRegister, .pull, .pullChanges, .compare, .confirm, .collect,
            .finish, .fanOut,
            .replicateToGroup, .receiptsKnown, .askUnread, .askRequests, .askReaders, .accountCheck, .erase,
            .listAccounts, .restore, .closeGap, .exportAccount, .pinned, .list, .identityBegun, .identityHeard:
            throw .invalidValue(field: "reply kind")
        }
    }

    private static func readFacts(
        from reader: inout ByteReader
    ) throws(ByteReaderError) -> GatewayReply.StreamFacts {
        var facts = GatewayReply.StreamFacts()
        facts.exists = try reader.readBool()
        facts.top = try reader.readStreamNumber()
        facts.watermark = try reader.readStreamNumber()
        facts.deliveredUpTo = try reader.readStreamNumber()
        facts.receipt = try reader.readReceiptProgress()
        facts.sender = try reader.readOptionalAddress()
        facts.keys = UInt32(truncatingIfNeeded: try reader.readNumber(upTo: UInt64(UInt32.max)))
        return facts
    }

    static func write(_ fetched: GatewayReply.Fetched, to writer: inout ByteWriter) {
        writer.write(fetched.key)
        writer.writeText(fetched.sender?.text ?? "")
        writer.writeNumber(fetched.watermark)
        writer.write(fetched.isDamaged)
        writer.writeCount(fetched.messages.count)
        for message in fetched.messages {
            writer.writeNumber(message.number)
            writer.writeNumber(message.lostFrom)
            writer.writeNumber(message.sentAt)
            writer.writeBytes(message.body)
        }
    }

    static func readFetched(from reader: inout ByteReader) throws(ByteReaderError) -> GatewayReply.Fetched {
        let key = try reader.readStreamKey()
        let sender = try reader.readOptionalAddress()
        let watermark = try reader.readStreamNumber()
        let isDamaged = try reader.readBool()
        let messages = try reader.readList { reader throws(ByteReaderError) in
            GatewayReply.Fetched.Message(
                number: try reader.readStreamNumber(), lostFrom: try reader.readStreamNumber(),
                sentAt: try reader.readWallTime(),
                body: try reader.readBytes(limit: MessageContent.bytesMax))
        }
        return .init(key: key, sender: sender, watermark: watermark, messages: messages, isDamaged: isDamaged)
    }
}
