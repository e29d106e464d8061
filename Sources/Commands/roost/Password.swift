import ArgumentParser
import Foundation
import Glibc

/// Finds the password for a command.
enum Password {
    /// The given password, `ROOST_PASSWORD`, or what the user types without echo.
    static func find(_ given: String?, prompt: String) throws -> String {
        if let given { return given }
        if let environment = ProcessInfo.processInfo.environment["ROOST_PASSWORD"] { return environment }
        guard isatty(STDIN_FILENO) == 1, let typed = getpass(prompt) else {
            throw ValidationError("no password: set ROOST_PASSWORD or use --password")
        }
        return String(cString: typed)
    }
}
