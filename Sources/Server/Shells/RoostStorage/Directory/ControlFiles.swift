import Logging
import Synchronization

/// The control files of a data directory. It keeps the two copies of each alike.
final class ControlFiles: Sendable {
    static let identityName: String = "identity"
    /// A node can do without these, so they have no copy. An older one could bring back a login or a private key.
    private static let dispensable: Set<String> = ["incarnations", "lives", "certificate", "dashboard-logins"]
    /// These contain promises to other nodes, and release 0.7 changes them without their copies.
    private static let promises: Set<String> = ["ring", "vote"]

    private let directory: String
    private let files: any FileSystem
    /// What this process has read or written last. The lock covers the files too.
    private let contents = Mutex<[String: [UInt8]]>([:])

    init(directory: String, files: any FileSystem) {
        self.directory = directory
        self.files = files
    }

    func read(_ name: String) throws(StorageError) -> [UInt8]? {
        guard !ControlFiles.dispensable.contains(name) else { return try pair(name).first.read() }
        return try contents.withLock { contents throws(StorageError) in
            let content: [UInt8]? = try pair(name).read()
            if content != nil, ControlFiles.promises.contains(name), try areCopiesOutdated() {
                guard try pair(name).readBoth().first != nil else {
                    throw .controlFileDamaged(path: pair(name).first.path)
                }
            }
            if contents[name] == nil { contents[name] = content }
            return content
        }
    }

    func write(_ name: String, _ content: [UInt8]) throws(StorageError) {
        guard !ControlFiles.dispensable.contains(name) else { return try pair(name).first.write(content) }
        try contents.withLock { contents throws(StorageError) in
            // After a failure, only the files know which content they have.
            contents[name] = nil
            try pair(name).write(content)
            contents[name] = content
        }
    }

    /// Writes each pair again of which a file is damaged, missing or older.
    func heal(_ logger: Logger?) throws(StorageError) {
        let known: Set<String> = contents.withLock { ControlFiles.promises.union($0.keys) }
        // The identity comes last, because it tells whether the other copies are outdated.
        for name in known.subtracting([ControlFiles.identityName]).sorted() + [ControlFiles.identityName] {
            try contents.withLock { contents throws(StorageError) in
                let reading: ControlFilePair.Reading = try pair(name).readBoth()
                guard let content = contents[name] ?? reading.newest else { return }
                contents[name] = content
                guard reading.first != content || reading.copy != content else { return }
                try pair(name).write(content)
                let path: String = pair(name).first.path
                if reading.first == content {
                    logger?.info("renewed the copy of a file", metadata: ["path": "\(path)"])
                } else {
                    logger?.warning("repaired a damaged, missing or older file", metadata: ["path": "\(path)"])
                }
            }
        }
    }

    /// Whether the last start was one of a release that keeps no copies.
    func areCopiesOutdated() throws(StorageError) -> Bool {
        let identity: ControlFilePair.Reading = try pair(ControlFiles.identityName).readBoth()
        return identity.copy != nil && identity.newest != identity.copy
    }

    private func pair(_ name: String) -> ControlFilePair {
        ControlFilePair(directory: directory, name: name, files: files)
    }
}
