import Logging
import RoostCore
import RoostLog
import RoostSettings
import RoostStorage

/// The file of `--data-key`, and the keys that it had at the start.
struct DataKey: Sendable {
    let file: KeyFile
    let keyring: Keyring

    /// Reads the file, if there is one, and checks that the log needs no other key.
    ///
    /// Call it before the data directory is opened: a refused start must change nothing, not even the boot counter.
    static func read(_ settings: NodeSettings) throws -> DataKey? {
        do {
            let file = KeyFile(settings.dataKey)
            let key = file.path.isEmpty ? nil : DataKey(file: file, keyring: try file.keyring())
            try LogService.check(key?.keyring, opens: settings.dataDirectory)
            return key
        } catch let error as KeyFile.Failure {
            throw NodeRefusal.unusableKey("\(error)")
        } catch let error as StorageError {
            switch error {
            case .log(_, .keyMissing), .log(_, .keyWrong): throw NodeRefusal.unusableKey("\(error)")
            default: throw error
            }
        }
    }

    /// Lets the log rewrite segments of other keys, and passes changes of the file on to it. The shards must be ready
    /// for the log's requests.
    func watch(for log: LogService, logger: Logger) throws {
        try log.use(keyring)
        KeyWatcher(logger: logger).watch("data-key", current: keyring) {
            try file.keyring()
        } apply: { keyring in
            try log.use(keyring)
            logger.notice("reloaded --data-key", metadata: ["active": "\(keyring.active.id)"])
        }
    }
}
