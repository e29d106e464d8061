import ArgumentParser
import Foundation
import RoostAPI
import RoostConnection
import RoostCore
import RoostOperator

/// Which accounts a list contains.
struct UserSelection: ParsableArguments {
    @Option(help: "Only accounts with this text in a name, an e-mail address, the mobile number or a sign-on.")
    var search = ""
    @OptionGroup var node: NodeOption

    /// The number of entries for the option `--limit`. A pipe gets all, so that `grep` misses none.
    static func pageSize(_ limit: UInt32?) -> Int {
        let size: UInt32 = limit ?? (isatty(STDOUT_FILENO) == 1 ? 100 : 0)
        return size == 0 ? .max : Int(size)
    }

    /// The accounts in any state, by name.
    func users(withLogins: Bool = false) async throws -> [ListedAccount] {
        let resources: NodeResources = try await node.find().access.resources
        let query: String = search.trimmingCharacters(in: .whitespaces).utf8.map { String(format: "%%%02X", $0) }
            .joined()
        let users: [ListedAccount] = try await resources.accounts("&search=\(query)\(withLogins ? "&logins=yes" : "")")
        await RegionRemarks(node: node).printScope()
        return users
    }
}

extension NodeResources {
    /// All pages of an admin port's list, by name.
    func accounts(_ query: String = "") async throws -> [ListedAccount] {
        var users: [ListedAccount] = []
        var next: Int? = 0
        while let cursor = next {
            let page = try await get("/admin/v1/users?cursor=\(cursor)\(query)", as: AccountDirectory.Page.self)
            users += page.users
            next = page.next
        }
        return users.sorted { $0.user < $1.user }
    }
}

extension UserCommand {
    /// `roost user list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "List, search or count the accounts of the cluster.")

        private struct Answer: Encodable {
            let total: Int
            var users: [ListedAccount]?
            var next: String?
        }

        @OptionGroup var selection: UserSelection
        @Option(help: "Only this state: active, disabled, closing or deleted. (default: all but deleted)")
        var state: String?
        @Option(help: "The number of accounts on a page; 0 for all. (default: 100 on a terminal, otherwise all)")
        var limit: UInt32?
        @Option(help: ArgumentHelp("Begin the page after this name.", valueName: "name"))
        var after = ""
        @Flag(help: "Only accounts that have no device, and have never published keys.")
        var neverLoggedIn: Bool = false
        @Flag(help: "Print only the number of accounts.")
        var count = false
        @Flag(help: "Print JSON.")
        var json = false

        mutating func validate() throws {
            (state, after) = (state?.lowercased(), after.lowercased())
            guard state == nil || Account.State.allCases.contains(where: { "\($0)" == state }) else {
                throw ValidationError("--state is active, disabled, closing or deleted")
            }
        }

        func run() async throws {
            var all: [ListedAccount] = try await selection.users(withLogins: neverLoggedIn)
                .filter { state == nil ? $0.state != "deleted" : $0.state == state }
            if neverLoggedIn {
                guard !all.contains(where: { ["active", "disabled"].contains($0.state) && $0.hasLoggedIn == nil })
                else { throw Refused("this node's release does not tell who has logged in: upgrade it") }
                all.removeAll { $0.hasLoggedIn != false }
            }
            if count { return json ? try printJSON(Answer(total: all.count)) : print("\(all.count)") }
            let rest: ArraySlice<ListedAccount> = all.drop { $0.user <= after }
            let page = Array(rest.prefix(UserSelection.pageSize(limit)))
            let next: String? = page.count < rest.count ? page.last?.user : nil
            if json { return try printJSON(Answer(total: all.count, users: page, next: next)) }
            let rows: [[String]] = page.map {
                [
                    $0.user, $0.state, $0.createdAtMs?.utcText ?? "unknown", "\($0.devices)", $0.email ?? "",
                    $0.displayName,
                ]
            }
            let table = TextTable(["user", "state", "created", "devices", "e-mail", "display name"], rows)
            if !rows.isEmpty { table.lines.forEach(Output.line) }
            let total = "\(all.count) account\(all.count == 1 ? "" : "s")"
            Output.warning(next.map { "\(page.count) of \(total). For the next page, add --after=\($0)" } ?? total)
        }
    }

    /// `roost user export`
    struct Export: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "export", abstract: "Print the active and disabled accounts as CSV.",
            discussion: "Spreadsheets and `roost user import` read it. It contains no passwords, keys or messages.")

        @OptionGroup var selection: UserSelection

        func run() async throws {
            let users: [ListedAccount] = try await selection.users()
            let hasSignOns: Bool = users.contains { $0.signOns != nil }
            Output.write(
                Spreadsheet.header(
                    ["user", "display name", "email", "mobile", "state", "created", "devices"]
                        + (hasSignOns ? ["sign-on issuer", "sign-on subject", "sign-on email"] : [])))
            for user in users where user.state == "active" || user.state == "disabled" {
                let cells: [String] = [
                    user.user, user.displayName, user.email ?? "", user.mobile ?? "", user.state,
                    user.createdAtMs?.utcText ?? "", "\(user.devices)",
                ]
                let people: [SignOnHolder] = user.signOns ?? []
                let given: [[String?]] = [people.map(\.issuer), people.map(\.subject), people.map(\.email)]
                let more: [String] = given.map { column in column.map { $0 ?? "" }.joined(separator: " ") }
                Output.write(Spreadsheet.line(hasSignOns ? cells + more : cells))
            }
            for user in users where user.state == "unreadable" { Output.warning("left out: \(user.user) is damaged") }
        }
    }
}

extension WallTime {
    /// The time in the format of ISO 8601.
    var utcText: String { Date(timeIntervalSince1970: Double(seconds)).formatted(.iso8601) }
}
