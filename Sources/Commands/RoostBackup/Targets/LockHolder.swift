import Foundation
import Glibc
import RoostCore

/// Names a process in the lock of a bucket, so that a later run on the same machine sees at once that it has ended.
struct LockHolder {
    /// The same for all processes that see each other's ids.
    private let prefix: String

    init(of part: TargetPart) {
        var namespace = stat()
        var machine = UInt64.random(in: 0...UInt64.max)
        if stat("/proc/self/ns/pid", &namespace) == 0,
            let boot = FileHandle(forReadingAtPath: "/proc/sys/kernel/random/boot_id")?.readData(ofLength: 64),
            !boot.isEmpty
        {
            machine = SHA256.hash64(Array(boot) + Array("\(namespace.st_ino)".utf8))
        }
        prefix = "\(part.lockPrefix)-\(hexadecimal(machine))-"
    }

    /// The name of this process's lock.
    var name: String { "\(prefix)\(getpid())" }

    func knowsEnd(of lock: String) -> Bool {
        guard lock.hasPrefix(prefix), let process = Int32(lock.dropFirst(prefix.count)), process > 0 else {
            return false
        }
        return kill(process, 0) != 0 && errno == ESRCH
    }
}
