import Foundation
import NIOPosix

/// Makes calls that may block on a thread of their own. Swift has only one thread for each core to run all tasks.
func blocking<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws -> Value {
    try await NIOThreadPool.singleton.runIfActive(body)
}

/// Replaces a directory by a copy of another, as a backup program does.
func copyDirectory(_ source: URL, over target: URL) async throws {
    try await blocking {
        if FileManager.default.fileExists(atPath: target.path) { try FileManager.default.removeItem(at: target) }
        try FileManager.default.copyItem(at: source, to: target)
    }
}
