import ArgumentParser
import Foundation
import Glibc

/// Options of every command that changes the ring.
struct ChangeOptions: ParsableArguments {
    @Flag(help: "Do not ask for confirmation.")
    var yes = false
    @Flag(help: "Do not wait until all data has moved: roost rebalance shows the progress.")
    var detach = false
    @Flag(help: "Print one JSON object per line: the plan, the progress, the result.")
    var json = false

    /// Asks for confirmation. Fails without a terminal.
    static func ask() throws {
        guard isatty(STDIN_FILENO) == 1 else {
            throw Refused(
                "Nothing was changed. To skip the confirmation, which needs a terminal, add --yes."
            )
        }
        FileHandle.standardError.write(Data("Continue? [y/N] ".utf8))
        guard let answer = readLine(), ["y", "yes"].contains(answer.lowercased()) else {
            throw Refused("Nothing was changed.")
        }
    }
}

/// Why a command stopped, as shown to the operator.
struct Refused: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) {
        self.description = description
    }
}
