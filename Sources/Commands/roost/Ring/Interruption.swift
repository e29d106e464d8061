import Dispatch
import Glibc

/// Handles Ctrl-C while a move is watched: the command says that the move continues, then exits.
struct Interruption {
    private let source: any DispatchSourceSignal

    init(saying text: String) {
        signal(SIGINT, SIG_IGN)
        source = DispatchSource.makeSignalSource(signal: SIGINT)
        source.setEventHandler {
            print(text)
            exit(130)
        }
        source.resume()
    }

    func end() {
        source.cancel()
        signal(SIGINT, SIG_DFL)
    }
}
