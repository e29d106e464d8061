import Foundation
import RoostCore
import RoostServerCore
import RoostStorage
import Testing

@Suite struct DataDirectoryTests {
    @Test func `each start keeps the identity and increases the boot counter`() throws {
        let scratch = try ScratchDirectory()
        let first = try DataDirectory.open(scratch.data)
        let id = first.nodeID
        #expect(first.boot == 1)
        first.close()
        for boot in 2...4 as ClosedRange<BootCounter> {
            let again = try DataDirectory.open(scratch.data)
            #expect(again.nodeID == id)
            #expect(again.boot == boot)
            again.close()
        }
        let other = try DataDirectory.open(scratch.path + "/a/b/c")
        #expect(other.nodeID != id)
    }

    @Test func `only the node's user may read a new directory, or one of an earlier release`() throws {
        let scratch = try ScratchDirectory()
        func paths() throws -> [String] {
            [scratch.data]
                + (try FileManager.default.subpathsOfDirectory(atPath: scratch.data)).map { "\(scratch.data)/\($0)" }
        }
        for _ in 0..<2 {
            let log = try OpenLog(scratch.data)
            _ = try log.append([.numbered(1)])
            log.close()
            for path in try paths() {
                var status = stat()
                try #require(stat(path, &status) == 0)
                #expect(status.st_mode & 0o077 == 0, "\(path)")
                try #require(chmod(path, status.st_mode | 0o040) == 0)
            }
        }
    }

    @Test func `a folder that the operator has opened to everybody stays open, and the log does not`() throws {
        let scratch = try ScratchDirectory()
        try OpenLog(scratch.data).close()
        let paths = [scratch.data, "\(scratch.data)/other", "\(scratch.data)/log"]
        try Data().write(to: URL(filePath: paths[1]))
        for path in paths { try #require(chmod(path, 0o755) == 0) }
        try OpenLog(scratch.data).close()
        let modes = try paths.map { path -> mode_t in
            var status = stat()
            try #require(stat(path, &status) == 0)
            return status.st_mode & 0o777
        }
        #expect(modes == [0o755, 0o755, 0o700])
    }

    @Test func `a start that cannot read the log is not counted`() throws {
        struct Unknown: Error {}
        let scratch = try ScratchDirectory()
        let first = try OpenLog(scratch.data)
        _ = try first.append([.numbered(1)])
        first.close()
        let directory = try DataDirectory.inspect(scratch.data)
        #expect(throws: StorageError.self) {
            try LogService.open(directory, options: LogOptions(shardCount: 1, freeBytesMin: 1), logger: OpenLog.logger)
            { _ in
                throw Unknown()
            } completions: { _, _ in
            }
        }
        directory.close()
        #expect(try DataDirectory.open(scratch.data).boot == 2)
    }

    @Test func `opening a directory in use fails and names the process`() throws {
        let scratch = try ScratchDirectory()
        let first = try DataDirectory.open(scratch.data)
        #expect(throws: StorageError.directoryInUse(path: scratch.data, process: getpid())) {
            try DataDirectory.open(scratch.data)
        }
        first.close()
        #expect(try DataDirectory.open(scratch.data).boot == 2)
    }

    @Test func `a damaged identity without a copy is refused, not replaced`() throws {
        let scratch = try ScratchDirectory()
        try DataDirectory.open(scratch.data).close()
        try scratch.remove("data/identity.copy")
        let path = scratch.data + "/identity"
        let bytes = try scratch.bytes(path)
        for place in bytes.indices {
            var damaged = bytes
            damaged[place] ^= 0x10
            try scratch.write(damaged, to: path)
            #expect(throws: StorageError.identityDamaged(path: path)) { try DataDirectory.open(scratch.data) }
            try scratch.write(Array(bytes[..<place]), to: path)
            #expect(throws: StorageError.identityDamaged(path: path)) { try DataDirectory.open(scratch.data) }
        }
        try scratch.remove("data/identity")
        try scratch.write([1], to: scratch.data + "/ring")
        #expect(throws: StorageError.identityMissing(path: path)) { try DataDirectory.open(scratch.data) }
    }

    @Test func `control files are replaced atomically`() throws {
        let scratch = try ScratchDirectory()
        let directory = try DataDirectory.open(scratch.data)
        #expect(try directory.read("ring") == nil)
        for length in [0, 1, 20_000] {
            let content = (0..<length).map { UInt8(truncatingIfNeeded: $0) }
            try directory.write("ring", content)
            #expect(try directory.read("ring") == content)
        }
        // The state after a crash before the rename.
        try scratch.write([1, 2, 3], to: scratch.data + "/ring.new")
        #expect(try directory.read("ring")?.count == 20_000)
        try directory.write("ring", [9])
        #expect(try directory.read("ring") == [9])
        #expect(try !scratch.names("data").contains("ring.new"))
    }

    @Test func `every flipped bit of a control file is detected`() throws {
        let scratch = try ScratchDirectory()
        let directory = try DataDirectory.open(scratch.data)
        try directory.write("ring", Array("a ring record".utf8))
        try scratch.remove("data/ring.copy")
        let path = scratch.data + "/ring"
        let bytes = try scratch.bytes(path)
        for bit in 0..<bytes.count * 8 {
            var damaged = bytes
            damaged[bit / 8] ^= 1 << UInt8(bit % 8)
            try scratch.write(damaged, to: path)
            #expect(throws: StorageError.controlFileDamaged(path: path)) { try directory.read("ring") }
        }
        // The contents of another file under this name count as damage too.
        try directory.write("other", Array("a ring record".utf8))
        try scratch.write(try scratch.bytes(scratch.data + "/other"), to: path)
        #expect(throws: StorageError.controlFileDamaged(path: path)) { try directory.read("ring") }
    }
}
