import Glibc
import Synchronization

/// Reserved file descriptors, released when the process has none left, so that an operator can still connect.
public final class ReservedDescriptors: Sendable {
    private static let count = 16

    private let descriptors = Mutex<[Int32]>([])

    /// Reserves the descriptors.
    public init() {
        take()
    }

    deinit {
        _ = release()
    }

    /// Reserves the missing descriptors again, as far as some are free.
    func take() {
        descriptors.withLock { descriptors in
            while descriptors.count < ReservedDescriptors.count {
                let descriptor = open("/dev/null", O_RDONLY | O_CLOEXEC)
                guard descriptor >= 0 else { return }
                descriptors.append(descriptor)
            }
        }
    }

    /// Releases the descriptors. Returns false when none were reserved.
    func release() -> Bool {
        descriptors.withLock { descriptors in
            for descriptor in descriptors { close(descriptor) }
            defer { descriptors = [] }
            return !descriptors.isEmpty
        }
    }
}
