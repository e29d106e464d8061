import RoostCore
import RoostFrames

extension ErrorFrame {
    /// `RATE_LIMITED`, with a text that names the wait in milliseconds.
    package static func rateLimited(for wait: TimeSpan, to name: String = "", _ text: (UInt64) -> String) -> ErrorFrame
    {
        let milliseconds: UInt64 = wait.nanoseconds / 1_000_000 + 1
        return ErrorFrame(.rateLimited, text(milliseconds), to: name, retryAfterMilliseconds: milliseconds)
    }

    /// The code that closes a connection after this error.
    var closeCode: CloseCode {
        switch code {
        case .unauthenticated: .unauthenticated
        case .accountDisabled: .accountDisabled
        case .deviceRemoved: .deviceRemoved
        case .sessionReplaced: .sessionReplaced
        default: .unavailable
        }
    }
}
