import ArgumentParser
import Foundation
import Glibc
import RoostAdmin
import RoostConnection
import RoostCore
import RoostOperator
import RoostTransport

extension UserCommand {
    /// `roost user import`
    struct Import: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "import", abstract: "Create accounts from a CSV file.",
            discussion: """
                The header names the columns: user, and optionally password, display name, email, mobile and state. \
                For each row without a password, the command prints a link with which the person chooses one:

                  roost user import people.csv > links.csv

                Bad rows are named and left out, and the exit code is then 1. Accounts that are in use stay as they \
                are, so you can run the command again.
                """)

        private struct Batch: Encodable {
            let users: [UserRow]
            let lifetimeS: UInt32
            let newLinks: Bool
        }

        private static let fileBytesMax = 64 << 20

        @Argument(help: "The file, or - for standard input.", completion: .file())
        var file: String
        @OptionGroup var node: NodeOption
        @Option(help: "How long the links work, up to 30d.")
        var expires = "7d"
        @Flag(help: "Replace the links of people who have not chosen a password yet.")
        var newLinks = false
        @Flag(help: "Only check the file, and print how it is read. Needs no node.")
        var dryRun = false

        func run() async throws {
            let lifetime: UInt32 = try ResetPassword.seconds(expires)
            let sheet: UserSheet = try read()
            (sheet.notes + sheet.mistakes).forEach(Output.warning)
            var tally = ImportTally(rows: sheet.rows.count, bad: sheet.mistakes.count)
            if dryRun { preview(sheet) } else { try await send(sheet, lifetime: lifetime, &tally) }
            if tally.bad > 0 { throw ExitCode(1) }
        }

        private func read() throws -> UserSheet {
            let descriptor: Int32 = file == "-" ? STDIN_FILENO : open(file, O_RDONLY)
            var (bytes, part) = ([UInt8](), [UInt8](repeating: 0, count: 1 << 16))
            while case let count = descriptor < 0 ? -1 : Glibc.read(descriptor, &part, part.count), count != 0 {
                guard count > 0 else { throw ChatFailure(system: "read", URL(filePath: file)) }
                bytes += part[..<count]
                guard bytes.count <= Self.fileBytesMax else { throw Refused("\(file) has over 64 MiB: split it") }
            }
            do {
                return try UserSheet(bytes)
            } catch {
                throw ChatFailure("nothing was imported: \(error)")
            }
        }

        private func preview(_ sheet: UserSheet) {
            let rows: [[String]] = sheet.rows.map { _, user in
                let (login, state) = (user.password == nil ? "link" : "password", user.disabled ? "disabled" : "active")
                return [user.name, login, state, user.email ?? "", user.mobile ?? "", user.displayName]
            }
            TextTable(["user", "gets", "state", "e-mail", "mobile", "display name"], rows).lines.forEach(Output.line)
            Output.warning("Rows: \(rows.count) good, \(sheet.mistakes.count) bad. Nothing was changed.")
        }

        private func send(_ sheet: UserSheet, lifetime: UInt32, _ tally: inout ImportTally) async throws {
            // A busy node hashes passwords slowly.
            let resources: NodeResources = try await node.find(toChange: true).access.resources(answerSeconds: 600)
            var rest = sheet.rows[...]
            defer { tally.finish() }
            while let first = rest.first {
                tally.showProgress()
                var users: [UserRow] = rest.prefix(AccountImport.rowsMax).map(\.user)
                while try JSONEncoder().encode(users).count > Limits.httpBodyBytesMax - 100 { users.removeLast() }
                do {
                    let body: [UInt8] = try await resources.post(
                        "/admin/v1/import", Batch(users: users, lifetimeS: lifetime, newLinks: newLinks))
                    let results = try JSONDecoder().decode(AccountImport.Answer.self, from: Data(body)).users
                    for (row, result) in zip(rest, results) { tally.add(result, of: row.user, row: row.number) }
                    if let failure = results.first(where: { $0.error?.code == .unavailable })?.error {
                        throw Refused(failure.text)
                    }
                } catch {
                    throw ChatFailure("stopped near row \(first.number): \(error). Run the command again to continue")
                }
                rest = rest.dropFirst(users.count)
            }
        }
    }
}
