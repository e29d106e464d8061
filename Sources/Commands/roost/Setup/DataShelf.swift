import Foundation
import Glibc
import RoostStorage

/// Moves the data of a stopped node out of the way of a restore. It deletes nothing.
struct DataShelf {
    private static let prefix: String = "before-restore-"

    private let data: String
    private let media: String?
    private let name: String
    private let files = SystemFiles()

    /// `media` is the folder of the files, if the settings name one.
    init(data: String, media: String?) {
        let real: String = URL(filePath: data).resolvingSymlinksInPath().path
        self.data = real
        self.media = media.map { URL(filePath: $0).resolvingSymlinksInPath().path }
            .flatMap { "\($0)/".hasPrefix("\(real)/") ? nil : $0 }
        name = Self.prefix + Date().formatted(.iso8601).replacing(":", with: "")
    }

    /// Returns the new places. Refuses while a node uses the data.
    func setAside() throws -> [String] {
        guard files.exists(data), try !files.names(in: data).isEmpty else { return try setMediaAside() }
        let lock: Int32 = open("\(data)/lock", O_RDONLY | O_CLOEXEC)
        defer { if lock >= 0 { close(lock) } }
        guard lock < 0 || flock(lock, LOCK_EX | LOCK_NB) == 0 else {
            throw Refused("A node uses \(data). Stop it, and run this command again. Nothing was changed.")
        }
        let owner: [FileAttributeKey: Any] = try FileManager.default.attributesOfItem(atPath: data)
            .filter { [.ownerAccountID, .groupOwnerAccountID].contains($0.key) }
        let place: String = "\(data).\(name)"
        guard rename(data, place) == 0 else {
            throw Refused(
                "cannot move \(data) to \(place): \(String(cString: strerror(errno))). The data is unchanged, and "
                    + "the node is stopped. Move all that the folder contains yourself, then: roost setup --restore")
        }
        // A link may lead here, and the node may run as another user.
        try files.makeDirectory(data)
        if geteuid() == 0 { try FileManager.default.setAttributes(owner, ofItemAtPath: data) }
        try files.syncDirectory(URL(filePath: data).deletingLastPathComponent().path)
        return [place] + (try setMediaAside())
    }

    /// The folder is often a disk of its own, so its contents move into a folder inside it, which a node ignores.
    private func setMediaAside() throws -> [String] {
        guard let media, files.exists(media) else { return [] }
        let names: [String] = try files.names(in: media).filter {
            !$0.hasPrefix(Self.prefix) && $0 != "lost+found" && !"\(data)/".hasPrefix("\(media)/\($0)/")
        }
        guard !names.isEmpty else { return [] }
        let place: String = "\(media)/\(name)"
        try files.makeDirectory(place)
        for entry in names { try files.rename("\(media)/\(entry)", to: "\(place)/\(entry)") }
        for folder in [place, media] { try files.syncDirectory(folder) }
        return [place]
    }
}
