import ArgumentParser
import Foundation
import Glibc
import RoostAPI
import RoostAdmin
import RoostConnection
import RoostCore
import RoostOperator
import RoostTransport

extension UserCommand {
    /// `roost user import`
    struct Import: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "import", abstract: "Create or correct accounts from a CSV file.",
            discussion: """
                The file is an export of Google Workspace, Microsoft Entra, Microsoft 365, Active Directory, Okta or \
                Slack, or has the columns user, and optionally password, display name, email, mobile and state. \
                For each row without a password, the command prints a link with which the person chooses one:

                  roost user import people.csv > links.csv

                Bad rows are named and left out, and the exit code is then 1. Without --update, accounts that are in \
                use stay as they are, so you can run the command again.

                The columns of your own file, with their other headings:

                  user          username, login, account, uid, name
                  password      initial password, passphrase
                  display name  full name, name, or first name and last name
                  email         e-mail address, mail
                  mobile        phone, telephone
                  state         status; or enabled, suspended with true and false

                Without a column for the user, the name is the part of the address before the @. A password has at \
                least 8 bytes, and a mask or a hash counts as none. A number begins with + and the country's code. A \
                person whose number is unreadable or taken is imported without it. A state is active or disabled, \
                and one column that disables is enough.

                The file may be in UTF-8, UTF-16 or Windows-1252, with commas, semicolons or tabs. Titles above the \
                header, empty rows and examples are skipped. Other columns are named and ignored.
                """)

        private static let fileBytesMax = 64 << 20

        @Argument(help: "The file, or - for standard input.", completion: .file())
        var file: String
        @OptionGroup var node: NodeOption
        @Option(help: "How long the links work, up to 30d.")
        var expires = "7d"
        @Flag(help: "Replace the links of people who have not chosen a password yet.")
        var newLinks = false
        @Flag(help: "Only print how the file is read, which needs no node. With --update, print what would change.")
        var dryRun = false
        @Flag(help: "Print JSON.")
        var json: Bool = false
        @OptionGroup(title: "How the file is read") var reading: ImportReading
        @OptionGroup(title: "Accounts that exist") var updating: ImportUpdating

        func run() async throws {
            let lifetime: UInt32 = try ResetPassword.seconds(expires)
            let sheet: UserSheet = try read(with: reading.options())
            for column in sheet.columns {
                if let meaning = column.meaning { Output.warning("column “\(column.heading)”: \(meaning)") }
            }
            (sheet.notes + sheet.mistakes).forEach(Output.warning)
            var tally: ImportTally = ImportTally(
                sheet, report: json ? ImportReport(sheet) : nil, updates: updating.update, isDryRun: dryRun)
            if dryRun, !updating.update {
                try preview(sheet)
            } else {
                try await send(sheet, lifetime: lifetime, &tally)
            }
            if tally.bad > 0 { throw ExitCode(1) }
        }

        private func read(with options: SheetOptions) throws -> UserSheet {
            let descriptor: Int32 = file == "-" ? STDIN_FILENO : open(file, O_RDONLY)
            var (bytes, part) = ([UInt8](), [UInt8](repeating: 0, count: 1 << 16))
            while case let count = descriptor < 0 ? -1 : Glibc.read(descriptor, &part, part.count), count != 0 {
                guard count > 0 else { throw ChatFailure(system: "read", URL(filePath: file)) }
                bytes += part[..<count]
                guard bytes.count <= Self.fileBytesMax else { throw Refused("\(file) has over 64 MiB: split it") }
            }
            do {
                return try UserSheet(bytes, options: options)
            } catch {
                throw ChatFailure("nothing was imported: \(error)")
            }
        }

        private func preview(_ sheet: UserSheet) throws {
            defer {
                Output.warning("Rows: \(sheet.rows.count) good, \(sheet.mistakes.count) bad. Nothing was changed.")
            }
            if json {
                var report: ImportReport = ImportReport(sheet)
                report.users = sheet.rows.map { ImportReport.User($0, nil) }
                return try printJSON(report)
            }
            let rows: [[String]] = sheet.rows.map(\.user).map { user in
                let login: String = user.password != nil ? "password" : user.disabled ? "nothing" : "link"
                let state: String = user.disabled ? "disabled" : "active"
                return [user.name, login, state, user.email ?? "", user.mobile ?? "", user.displayName]
            }
            TextTable(["user", "gets", "state", "e-mail", "mobile", "display name"], rows).lines.forEach(Output.line)
        }

        private func send(_ sheet: UserSheet, lifetime: UInt32, _ tally: inout ImportTally) async throws {
            // A busy node hashes passwords slowly.
            let resources: NodeResources = try await node.find(toChange: true).access.resources(answerSeconds: 600)
            let sender: ImportSender = ImportSender(
                resources: resources, lifetime: lifetime, newLinks: newLinks, updating: updating, isDryRun: dryRun)
            var failure: (any Error)?
            do {
                try await sender.send(sheet.rows, &tally)
            } catch {
                failure = error
            }
            tally.finish()
            let (notes, accounts): ([String], [ListedAccount]) = await tally.renamed.search(sheet, asking: node)
            for text in notes { tally.note(text) }
            // Also after a failure, because the report has the links.
            if let report = tally.report { try printJSON(report) }
            await LateReaders(of: tally.disabled, node: node, known: accounts).warn()
            if let failure { throw failure }
        }
    }
}
