import Foundation
import Logging
import RoostStorage

/// Reads and writes the admin port's small files. The port can serve without them, so a failure is only logged.
struct AdminFiles: Sendable {
    let directory: DataDirectory
    let logger: Logger
    private let writes = DispatchQueue(label: "roost.admin-files")

    /// Blocks, so call it only before the port opens.
    func read<Value>(_ name: String, _ work: (DataDirectory) throws -> Value?) -> Value? {
        do {
            return try work(directory)
        } catch {
            logger.warning("cannot read the file \(name): continuing without it", metadata: ["error": "\(error)"])
            return nil
        }
    }

    /// Runs `work` after earlier writes, off the event loops. Returns whether it has succeeded.
    func write(_ name: String, _ work: @escaping @Sendable (DataDirectory) throws -> Void) async -> Bool {
        await withCheckedContinuation { continuation in
            writes.async {
                do {
                    try work(directory)
                    continuation.resume(returning: true)
                } catch {
                    logger.warning("cannot write the file \(name): check the disk", metadata: ["error": "\(error)"])
                    continuation.resume(returning: false)
                }
            }
        }
    }
}
