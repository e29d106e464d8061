import Foundation
import RoostConnection
import RoostFiles
import Testing

private let hens = "~5f0c2a91d3e4b687"

/// Tests what devices do when the nodes no longer have a file, and who may ask for it.
@Suite struct FileExchangeTests {
    private final class Device {
        var exchange = FileExchange()

        func restart() throws {
            exchange = try JSONDecoder().decode(FileExchange.self, from: JSONEncoder().encode(exchange))
        }

        /// Somebody asks for the file of a message of alice.
        func asked(by reader: String, for message: UInt8 = 1, sentTo: String) throws -> [FileExchange.Action] {
            let upload = try fileUpload(message)
            let request = FileRequest(by: reader, for: upload.reference.id, of: Int64(message), upload: upload)
            return exchange.requested(request, sentBy: "alice", to: sentTo)
        }

        func save(_ message: Int64 = 1) throws -> Bool {
            let file = try fileUpload(1).reference
            return exchange.save(WantedFile(file, of: message, by: "alice", isFromThisDevice: false, to: .folder("/")))
        }

        func send() -> OutgoingFile? {
            exchange.send("/home/photo.jpg", as: .voiceMessage(nil), to: "bob", lifetimeSeconds: 0)
        }
    }

    private let device = Device()
    private let photo: FileID

    init() throws {
        photo = try fileUpload(1).reference.id
    }

    // MARK: Who may ask

    @Test(arguments: ["bob", "alice"])
    func `the reader and the sender's other devices may ask for a file again`(reader: String) throws {
        let received = try device.asked(by: reader, sentTo: "bob")
        let again = try #require(device.exchange.outgoing.first)
        #expect(received == [.tell(.sendingAgain(again))] && again.path == "/home/photo.jpg")
        // A second request changes nothing while the first is being answered.
        #expect(try device.asked(by: reader, sentTo: "bob") == [])
        try device.restart()
        let ended = device.exchange.uploadEnded(again.number, failure: nil)
        #expect(ended.last == .answer(photo, to: reader, isThere: true) && device.exchange.outgoing.isEmpty)
    }

    @Test func `a stranger who knows the id gets nothing`() throws {
        #expect(try device.asked(by: "mallory", sentTo: "bob") == [])
        #expect(try device.asked(by: "mallory", sentTo: hens) == [.findReaders(ofMessage: 1)])
        #expect(device.exchange.found(["mallory"], ofMessage: 2) == [])
        #expect(device.exchange.found(["bob"], ofMessage: 1) == [])
        // The question is answered: a later list does not let her in.
        #expect(device.exchange.found(["mallory"], ofMessage: 1) == [])
        #expect(device.exchange.outgoing.isEmpty)
    }

    @Test func `a member of the group gets the file as soon as the nodes confirm it`() throws {
        _ = try device.asked(by: "bob", sentTo: hens)
        try device.restart()
        #expect(device.exchange.connected() == [.findReaders(ofMessage: 1)])
        #expect(device.exchange.found(["bob", "carol"], ofMessage: 1).count == 1)
        #expect(device.exchange.outgoing.map(\.to) == ["bob"])
        #expect(device.exchange.connected() == [])
    }

    @Test func `nothing can pile up`() throws {
        #expect(try (0..<40).flatMap { try device.asked(by: "mallory", for: $0, sentTo: hens) }.count == 32)
        #expect((0..<300).compactMap { _ in device.send() }.count == 256)
        #expect(try (0..<300).count { try device.save($0) } == 256)
    }

    // MARK: Asking

    @Test func `a device asks the sender for a file that is gone, but only once`() throws {
        _ = try device.save()
        let asked = device.exchange.downloadEnded(of: 1, .failure(.gone))
        try device.restart()
        let waiting = try #require(device.exchange.wanted.first)
        #expect(asked == [.request(waiting)] && waiting.isWaitingForSender)
        // Others cannot say what happened to a file of alice.
        #expect(device.exchange.answered(photo, by: "mallory", isThere: false) == [])
        #expect(device.exchange.answered(photo, by: "alice", isThere: true) == [])
        let due = try #require(device.exchange.wanted.first)
        #expect(!due.isWaitingForSender)
        #expect(device.exchange.downloadEnded(of: 1, .failure(.gone)) == [.tell(.notSaved(due, .gone))])
        #expect(device.exchange.wanted.isEmpty)
    }

    @Test func `a device tries once more when the sender's is gone, and then tells the author`() throws {
        _ = try device.save()
        _ = device.exchange.downloadEnded(of: 1, .failure(.gone))
        device.exchange.senderGone(of: 1)
        try device.restart()
        let due = try #require(device.exchange.wanted.first)
        let sample = URL(filePath: #filePath).appending(path: "../../../../released/records/missed-files")
        let fields = try #require(
            JSONSerialization.jsonObject(with: Data(contentsOf: sample.standardized)) as? [String: Any])
        let stored = try #require(JSONSerialization.jsonObject(with: JSONEncoder().encode(due)) as? [String: Any])
        for (name, value) in try #require(fields["wanted"] as? [String: Bool]) {
            #expect(stored[name] as? Bool == value)
        }
        #expect(!due.isWaitingForSender)
        let told: [FileExchange.Action] = [.tell(.notSaved(due, .gone)), .answer(photo, to: "alice", isThere: false)]
        #expect(device.exchange.downloadEnded(of: 1, .failure(.gone)) == told)
    }

    @Test func `an interrupted transfer changes nothing`() throws {
        _ = try device.save()
        let file = try #require(device.send())
        let before = device.exchange
        for failure in [TransferFailure.paused, .interrupted(.connectionLost(url: "http://n1"))] {
            #expect(device.exchange.downloadEnded(of: 1, .failure(failure)) == [])
            #expect(device.exchange.uploadEnded(file.number, failure: failure) == [])
        }
        #expect(device.exchange == before)
    }

    @Test func `a cancelled upload sends no message, and leaves the next one alone`() throws {
        let cancelled = try #require(device.send())
        let next = try #require(device.send())
        device.exchange.cancelUpload(cancelled.number)
        device.exchange.uploading(cancelled.number, try fileUpload(1))
        #expect(device.exchange.uploadEnded(cancelled.number, failure: nil) == [])
        #expect(device.exchange.outgoing == [next])
    }

    // MARK: Answers

    @Test func `a quota delays an answer, and a lost file ends it`() throws {
        _ = try device.asked(by: "bob", sentTo: "bob")
        let again = try #require(device.exchange.outgoing.first)
        #expect(device.exchange.uploadEnded(again.number, failure: .refused(code: "MEDIA_QUOTA", text: "")).count == 1)
        #expect(device.exchange.outgoing.map(\.isPostponed) == [true])
        #expect(device.exchange.connected() == [])
        #expect(device.exchange.outgoing == [again])
        let ended = device.exchange.uploadEnded(again.number, failure: .changed(path: again.path))
        #expect(ended.last == .answer(photo, to: "bob", isThere: false))
    }

    @Test func `a device that has only forwarded a file says that it is gone`() {
        let request = FileRequest(by: "bob", for: photo, of: 1, upload: nil)
        let answer = device.exchange.requested(request, sentBy: "alice", to: "bob")
        #expect(answer == [.answer(photo, to: "bob", isThere: false)])
    }

    @Test func `a kept file waits until the nodes have room, and one whose sender waits fails`() throws {
        let full = TransferFailure.refused(code: "MEDIA_FULL", text: "")
        let (kept, awaited) = (try #require(device.send()), try #require(device.send()))
        _ = device.exchange.uploadEnded(kept.number, failure: full, isKept: true)
        #expect(device.exchange.uploadEnded(awaited.number, failure: full) == [.tell(.notSent(awaited, full))])
        try device.restart()
        #expect(device.exchange.dueUploads(running: []).isEmpty)
        _ = device.exchange.connected()
        #expect(device.exchange.dueUploads(running: []) == [kept])
    }

    @Test func `a second upload keeps the limit of days`() throws {
        let request = FileRequest(by: "bob", for: photo, of: 1, upload: try fileUpload(1), lifetimeSeconds: 3600)
        _ = device.exchange.requested(request, sentBy: "alice", to: "bob")
        #expect(device.exchange.outgoing.map(\.days) == [1])
    }

    @Test func `one upload holds a file for all who get it forwarded, and a request waits for it`() throws {
        let file = try fileUpload(1).reference
        for (message, lifetime) in [(2, 0), (3, 0), (4, 60)] as [(Int64, UInt32)] {
            let isQueued = device.exchange.hold(file, of: message, in: "bob", lifetimeSeconds: lifetime)
            #expect(isQueued)
        }
        _ = try device.asked(by: "bob", sentTo: "bob")
        try device.restart()
        #expect(device.exchange.dueUploads(running: []).map(\.number) == [1])
        #expect(device.exchange.uploadEnded(1, failure: nil).count == 2)
        #expect(device.exchange.outgoing.map(\.purpose) == [.hold(message: 4), .answer(message: 1)])
        device.exchange.forget([4])
        #expect(device.exchange.outgoing.count == 1)
    }

    @Test func `a short file passes long ones, except those of its own batch or conversation`() {
        func queue(_ size: Int, batch: String?, to conversation: String = "bob") {
            _ = device.exchange.send(
                "/a", copy: .init(size: size, batch: batch), as: .voiceMessage(nil), to: conversation,
                lifetimeSeconds: 0)
        }
        queue(1 << 26, batch: "a")
        queue(1, batch: "a")
        queue(1 << 26, batch: nil)
        queue(1, batch: nil)
        queue(1 << 26, batch: "b")
        queue(1, batch: "c")
        queue(1, batch: nil, to: "carol")
        #expect(device.exchange.dueUploads(running: []).map(\.number) == [1, 3, 6])
        #expect(device.exchange.dueUploads(running: [1, 3, 6]).isEmpty)
        device.exchange.cancelUpload(6)
        #expect(device.exchange.dueUploads(running: [1, 3]).map(\.number) == [7])
    }

    @Test func `a message that disappears takes the key of its file with it`() throws {
        _ = try device.asked(by: "alice", sentTo: hens)
        _ = try device.asked(by: "bob", sentTo: hens)
        _ = try device.save()
        let key = try fileUpload(1).reference.key.text
        func stored() throws -> String { String(decoding: try JSONEncoder().encode(device.exchange), as: UTF8.self) }
        #expect(try stored().ranges(of: key).count == 3)
        device.exchange.forget([1])
        #expect(try !stored().contains(key))
    }
}

/// A complete upload. Its id consists of this byte.
private func fileUpload(_ byte: UInt8) throws -> FileUpload {
    struct Stored: Encodable {
        let path = "/home/photo.jpg"
        let reference: SharedFile
        let partDigests = Data(count: 32)
        let wasStored = true
    }
    let reference = SharedFile(
        id: try #require(FileID([UInt8](repeating: byte, count: 32))),
        key: try #require(FileKey([UInt8](repeating: 2, count: 32))), layout: try #require(FileLayout(size: 5)),
        name: "photo.jpg")
    return try JSONDecoder().decode(FileUpload.self, from: JSONEncoder().encode(Stored(reference: reference)))
}
