import Glibc

/// A dedicated thread for blocking work.
///
/// `@unchecked`: the handle is written once, before any other thread sees it.
final class SystemThread: @unchecked Sendable {
    private var handle = pthread_t()

    /// The closure, handed over to the thread.
    private final class Work {
        let run: () -> Void

        init(run: @escaping () -> Void) {
            self.run = run
        }
    }

    /// Starts a thread. It takes over everything that `run` captures.
    init(run: sending @escaping () -> Void) throws(StorageError) {
        let work = Unmanaged.passRetained(Work(run: run))
        let code = pthread_create(
            &handle, nil,
            { argument in
                guard let argument else { return nil }
                Unmanaged<Work>.fromOpaque(argument).takeRetainedValue().run()
                return nil
            }, work.toOpaque())
        guard code == 0 else {
            work.release()
            throw .system(call: "pthread_create", path: "", code: code)
        }
    }

    /// Waits until the thread ends.
    func join() {
        pthread_join(handle, nil)
    }
}
