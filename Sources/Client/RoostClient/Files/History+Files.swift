import Foundation
import GRDB
import RoostConnection
import RoostFiles

extension History {
    func fileExchange() throws -> FileExchange {
        try value(FileExchange.self, named: "files") ?? FileExchange()
    }

    func setFileExchange(_ exchange: FileExchange) throws {
        try setValue(exchange, named: "files")
    }

    /// What this device needs to upload the file of a message again.
    func upload(of message: RoostClient.Message.ID) throws -> FileUpload? {
        try value(FileUpload.self, named: "upload \(message)")
    }

    func setUpload(_ upload: FileUpload?, of message: RoostClient.Message.ID) throws {
        try setValue(upload, named: "upload \(message)")
    }

    /// Where the file of a message was last saved.
    func savedPath(of message: Message.ID) throws -> String? {
        try value(String.self, named: "saved \(message)")
    }

    func setSavedPath(_ path: String?, of message: Message.ID) throws {
        try setValue(path, named: "saved \(message)")
    }

    /// The device that can upload the file of a message again. A message from a chat backup names none.
    func sender(of message: Message.ID) throws -> UInt64? { try value(UInt64.self, named: "sender \(message)") }

    func setSender(_ device: UInt64?, of message: Message.ID) throws {
        try setValue(device, named: "sender \(message)")
    }

    /// A reader cannot get the file of an own message. Returns whether that is news.
    func noteMiss(of message: Message.ID) throws -> Bool {
        guard try value(Bool.self, named: "missed \(message)") == nil else { return false }
        try setValue(true, named: "missed \(message)")
        return true
    }

    func forgetFile(of message: Message.ID) throws {
        try setUpload(nil, of: message)
        try setSavedPath(nil, of: message)
        try setSender(nil, of: message)
        try setValue(nil, named: "missed \(message)")
    }

    /// Queues an upload of the file that an own message names, if any. Returns false if too many wait.
    func holdFile(of message: Message.ID, in conversation: String) throws -> Bool {
        guard let file = try file(of: message) else { return true }
        var exchange: FileExchange = try fileExchange()
        guard exchange.hold(file, of: message, in: conversation, lifetimeSeconds: try lifetime(of: file.id)) else {
            return false
        }
        try setFileExchange(exchange)
        return true
    }

    /// The places on this device that once had a file.
    func places(of file: FileID) throws -> [(path: String, isCleaned: Bool)] {
        var places: [(path: String, isCleaned: Bool)] = []
        for message in try messages(withFile: file) {
            if let upload = try upload(of: message.id) { places.append((upload.path, upload.isCleaned == true)) }
            if let path = try savedPath(of: message.id) { places.append((path, false)) }
        }
        return places
    }

    /// The longest lifetime of this account's messages with a file; 0 for no limit. The nodes keep one hold for each
    /// account, and its latest upload sets the end.
    func lifetime(of file: FileID) throws -> UInt32 {
        let lifetimes = try messages(withFile: file).filter(\.isOwn).map(\.lifetimeSeconds)
        return lifetimes.contains(0) ? 0 : lifetimes.max() ?? 0
    }

    /// The names of the settings that begin with a word and a space, without these.
    func settings(_ word: String, limit: Int = -1) throws -> [String] {
        try rows("SELECT name FROM setting WHERE name > ? AND name < ? LIMIT ?", [word + " ", word + "!", limit])
            .map { String(($0[0] as String).dropFirst(word.count + 1)) }
    }

    // MARK: Files that no reader needs

    /// Call it before these messages go for everybody. A message that goes only here still has its readers.
    func releaseFiles(of messages: [Message.ID]) throws {
        for id in messages {
            guard let file = try file(of: id), try FileLedger(self).isHeld(file.id, of: id) else { continue }
            try setValue(true, named: "release \(file.id)")
        }
    }

    /// A file on which this account's hold is to end.
    func nextRelease() throws -> FileID? {
        while let name = try settings("release", limit: 1).first {
            if let file = FileID(name), try !messages(withFile: file).contains(where: \.isOwn) { return file }
            try endRelease(of: name)
        }
        return nil
    }

    func endRelease(of file: String) throws {
        try setValue(nil, named: "release \(file)")
    }
}
