import Foundation
import RoostConnection
import RoostCore
import RoostFiles
import Testing

private let alice = name("alice")
private let mallory = name("mallory")
private let hens = Address(group: 0x5f0c_2a91_d3e4_b687)
private let place = "\(hens):6848895939137287815:1:57"

/// Tests what devices do when the nodes no longer have a file, and who may ask for it.
@Suite struct FileExchangeTests {
    private struct Device {
        var exchange: FileExchange

        init(of user: Address) {
            exchange = FileExchange(user: user.text)
        }

        /// Returns what the exchange asks for after an event.
        mutating func after(
            _ event: (inout FileExchange, inout [FileExchange.Action]) -> Void
        ) -> [FileExchange.Action] {
            var actions: [FileExchange.Action] = []
            event(&exchange, &actions)
            return actions
        }

        mutating func restart() throws {
            exchange = try JSONDecoder().decode(FileExchange.self, from: JSONEncoder().encode(exchange))
        }

        /// Uploads a file and returns what its message says about it.
        mutating func send(_ byte: UInt8 = 1, to conversation: Address) throws -> FileReference {
            _ = exchange.send("/home/photo.jpg", to: conversation, lifetimeSeconds: 0)
            let upload = try fileUpload(byte)
            exchange.uploading(upload)
            let number = (exchange.shared.last?.number ?? 0) + 1
            #expect(after { $0.uploaded(into: &$1) } == [.name(upload.reference, number: number, in: conversation)])
            return upload.reference
        }

        /// The user wants the first file.
        mutating func saves(to place: SavePlace) {
            let isKnown = exchange.save(1, to: place)
            #expect(isKnown)
        }

        mutating func hears(_ payload: MessageBody.Payload, from author: Address) -> [FileExchange.Action] {
            after { _ = $0.received(payload, by: author, isCopy: false, into: &$1) }
        }
    }

    // MARK: Who may ask

    @Test func `the person who got a file may ask for it again`() throws {
        var device = Device(of: alice)
        let photo = try device.send(to: bob)
        let received = device.hears(.fileRequest(photo.id), from: bob)
        let again = try #require(device.exchange.outgoing.first)
        #expect(received == [.tell(.sendingAgain(again))])
        #expect(again.upload?.reference.id == photo.id && again.path == "/home/photo.jpg")
        // A second request changes nothing while the first is being answered.
        #expect(device.hears(.fileRequest(photo.id), from: bob) == [])
        #expect(device.exchange.outgoing.count == 1)
        try device.restart()
        #expect(
            device.after { $0.uploaded(into: &$1) } == [.answer(photo, to: bob, isThere: true)])
        #expect(device.exchange.outgoing.isEmpty)
    }

    @Test func `a stranger who knows the id gets nothing`() throws {
        var device = Device(of: alice)
        let photo = try device.send(1, to: bob)
        let groupPhoto = try device.send(2, to: hens)
        // Mallory knows Alice, and got another file from her.
        _ = try device.send(3, to: mallory)
        #expect(device.hears(.fileRequest(photo.id), from: mallory) == [])
        #expect(device.exchange.outgoing.isEmpty)
        _ = device.after { $0.placed(groupPhoto.id, at: place, into: &$1) }
        #expect(
            device.hears(.fileRequest(groupPhoto.id), from: mallory)
                == [.findReaders(ofMessage: place)])
        #expect(device.after { $0.found(["bob"], ofMessage: place, into: &$1) } == [])
        #expect(device.exchange.outgoing.isEmpty)
        // The question is answered: a later list does not let her in.
        #expect(device.after { $0.found(["mallory"], ofMessage: place, into: &$1) } == [])
        #expect(device.exchange.outgoing.isEmpty)
    }

    @Test func `a member of the group gets the file as soon as the nodes confirm it`() throws {
        var device = Device(of: alice)
        let photo = try device.send(to: hens)
        // The request is faster than the device's own message.
        #expect(device.hears(.fileRequest(photo.id), from: bob) == [])
        let question = [FileExchange.Action.findReaders(ofMessage: place)]
        #expect(device.after { $0.placed(photo.id, at: place, into: &$1) } == question)
        // No node answers, then the device starts again.
        #expect(device.after { $0.found(nil, ofMessage: place, into: &$1) } == [])
        try device.restart()
        #expect(device.after { $0.connected(into: &$1) } == question)
        let found = device.after { $0.found(["bob", "carol"], ofMessage: place, into: &$1) }
        let again = try #require(device.exchange.outgoing.first)
        #expect(found == [.tell(.sendingAgain(again))] && again.to == "bob")
        #expect(device.after { $0.connected(into: &$1) } == [])
    }

    @Test func `another device of the sender may ask, and only the one that has the file answers`() throws {
        var device = Device(of: alice)
        var other = Device(of: alice)
        let photo = try device.send(to: hens)
        _ = other.after { _ = $0.received(.file(photo), by: alice, isCopy: true, into: &$1) }
        #expect(other.hears(.fileRequest(photo.id), from: alice) == [])
        #expect(other.exchange.outgoing.isEmpty)
        #expect(device.hears(.fileRequest(photo.id), from: alice).count == 1)
        #expect(device.exchange.outgoing.first?.to == "alice")
    }

    @Test func `requests cannot pile up`() throws {
        var device = Device(of: alice)
        for byte in 0...FileExchange.requestsMax {
            let photo = try device.send(UInt8(byte), to: hens)
            #expect(device.hears(.fileRequest(photo.id), from: mallory) == [])
            let place = "\(hens):1:1:\(byte + 1)"
            // The last request was ignored, so nobody needs to be asked about it.
            #expect(device.after { $0.placed(photo.id, at: place, into: &$1) }.count == (byte < 32 ? 1 : 0))
        }
        #expect(FileExchange.requestsMax == 32)
    }

    @Test func `requests for files that are forgotten do not keep others out`() throws {
        var device = Device(of: alice)
        for byte in 0..<FileExchange.requestsMax {
            let photo = try device.send(UInt8(byte), to: hens)
            _ = device.hears(.fileRequest(photo.id), from: mallory)
        }
        let newer = try fileUpload(200).reference
        for _ in 0..<FileExchange.sharedMax { _ = device.hears(.file(newer), from: bob) }
        let photo = try device.send(100, to: bob)
        #expect(device.hears(.fileRequest(photo.id), from: bob).count == 1)
    }

    // MARK: Asking

    @Test func `a file that is gone comes from its sender, also after restarts`() throws {
        var device = Device(of: bob)
        let photo = try fileUpload(1).reference
        let saved = SavePlace.folder("/home/bob")
        #expect(device.hears(.file(photo), from: alice) == [])
        device.saves(to: saved)
        #expect(device.exchange.shared.first?.dueAt == saved)
        let asked = device.after { $0.loadFailed(1, .gone, into: &$1) }
        let file = try #require(device.exchange.shared.first)
        #expect(asked == [.request(photo, from: alice), .tell(.asked(file))])
        #expect(file.dueAt == nil)
        try device.restart()
        // Others cannot say what happened to a file of Alice.
        #expect(device.hears(.fileAnswer(photo.id, isThere: false), from: mallory) == [])
        #expect(device.hears(.fileAnswer(photo.id, isThere: true), from: alice) == [])
        try device.restart()
        #expect(device.exchange.shared.first?.dueAt == saved)
        let loaded = device.after { $0.loaded(1, as: "/home/bob/photo.jpg", into: &$1) }
        #expect(loaded.count == 1 && device.exchange.shared.first?.wish == nil)
    }

    @Test func `two devices do not ask and answer for ever`() throws {
        var device = Device(of: bob)
        let photo = try fileUpload(1).reference
        _ = device.hears(.file(photo), from: alice)
        device.saves(to: .folder("/"))
        _ = device.after { $0.loadFailed(1, .gone, into: &$1) }
        _ = device.hears(.fileAnswer(photo.id, isThere: true), from: alice)
        let failed = device.after { $0.loadFailed(1, .gone, into: &$1) }
        let file = try #require(device.exchange.shared.first)
        #expect(failed == [.tell(.notSaved(file, .gone))] && file.wish == nil)
    }

    @Test func `an interrupted transfer changes nothing`() throws {
        var device = Device(of: bob)
        _ = device.hears(.file(try fileUpload(1).reference), from: alice)
        device.saves(to: .folder("/"))
        _ = device.exchange.send("/photo.jpg", to: alice, lifetimeSeconds: 0)
        let before = device.exchange
        for failure in [TransferFailure.paused, .interrupted(.connectionLost(url: "http://n1"))] {
            #expect(device.after { $0.loadFailed(1, failure, into: &$1) } == [])
            #expect(device.after { $0.uploadFailed(failure, into: &$1) } == [])
        }
        #expect(device.exchange == before)
        let isKnown = device.exchange.save(2, to: .folder("/"))
        #expect(!isKnown)
    }

    // MARK: Answers

    @Test func `a quota delays an answer, and a lost file ends it`() throws {
        var device = Device(of: alice)
        let photo = try device.send(to: bob)
        _ = device.hears(.fileRequest(photo.id), from: bob)
        let again = try #require(device.exchange.outgoing.first)
        let quota = TransferFailure.refused(code: "MEDIA_QUOTA", text: "too much in a day")
        #expect(device.after { $0.uploadFailed(quota, into: &$1) } == [.tell(.notSent(again, quota))])
        // Meanwhile other files can be sent.
        #expect(device.exchange.outgoing.isEmpty)
        try device.restart()
        #expect(device.after { $0.connected(into: &$1) } == [])
        #expect(device.exchange.outgoing == [again])
        let changed = TransferFailure.changed(path: again.path)
        #expect(
            device.after { $0.uploadFailed(changed, into: &$1) }
                == [.tell(.notSent(again, changed)), .answer(photo, to: bob, isThere: false)])
    }

    @Test func `a message that disappears takes the key of its file with it`() throws {
        var device = Device(of: alice)
        let photo = try device.send(to: bob)
        device.exchange.forget([1])
        #expect(device.exchange.shared.isEmpty)
        #expect(device.hears(.fileRequest(photo.id), from: bob) == [])
    }
}

/// A complete upload. Its id consists of this byte.
private func fileUpload(_ byte: UInt8) throws -> FileUpload {
    struct Stored: Encodable {
        let path = "/home/photo.jpg"
        let reference: FileReference
        let partDigests = Data(count: 32)
        let wasStored = true
    }
    let reference = FileReference(
        id: try #require(FileID([UInt8](repeating: byte, count: 32))),
        key: try #require(FileKey([UInt8](repeating: 2, count: 32))), layout: try #require(FileLayout(size: 5)),
        name: "photo.jpg")
    return try JSONDecoder().decode(FileUpload.self, from: JSONEncoder().encode(Stored(reference: reference)))
}
