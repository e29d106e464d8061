import Foundation
import RoostBackup
import Testing

struct FolderTargetTests {
    @Test(arguments: [false, true])
    func `a writer changes nothing on a disk that has replaced its own`(isRefused: Bool) async throws {
        let root = NSTemporaryDirectory() + "/roost-swap-\(UUID())"
        try FileManager.default.createDirectory(atPath: root, withIntermediateDirectories: true)
        let (target, name) = (FolderTarget(root + "/mount"), "backup-000001.index")
        let holder = isRefused ? FolderTarget(root + "/mount") : target
        try await holder.lock()
        if isRefused {
            await #expect(throws: BackupError.self) { try await target.lock() }
            try await holder.unlock()
        }
        try await target.write(name, [1])
        try FileManager.default.moveItem(atPath: root + "/mount", toPath: root + "/away")
        try FileManager.default.copyItem(atPath: root + "/away", toPath: root + "/mount")
        await #expect(throws: BackupError.self) { try await target.write(name, [2]) }
        await #expect(throws: BackupError.self) { try await target.delete(name) }
        #expect(try await target.read(name, 0..<1) == [1])
        try await target.unlock()
        try await target.lock()
        try await target.write(name, [3])
        #expect(try await target.read(name, 0..<1) == [3])
        try await target.unlock()
        try FileManager.default.removeItem(atPath: root)
    }
}
