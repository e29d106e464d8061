import RoostAPI
import RoostAdmin
import RoostOperator

extension RegionsAnswer {
    private static let conflictsShown: Int = 50

    var isBlocked: Bool { conflicts?.contains { !$0.dropped } == true }

    var table: String {
        let isPlan: Bool = conflicts != nil
        let rows: [[String]] = regions.map { region in
            let seeds: String = region.seeds.prefix(3).joined(separator: " ") + (region.seeds.count > 3 ? " …" : "")
            return [region.name, region.state, "\(isPlan ? region.accounts ?? 0 : region.slots)", seeds]
        }
        let lines: [String] = TextTable(["REGION", "STATE", isPlan ? "ACCOUNTS" : "SLOTS", "NODES"], rows).lines
        let closings: [String] = regions.filter { !$0.retired }.compactMap { region in
            region.closing.map { closing in
                closing.isEmpty
                    ? "Region \(region.name) is empty: stop its nodes, and run roost region unlink \(region.name)"
                    : "Region \(region.name) is not empty yet: roost region close \(region.name) --into \(closing.into)"
            }
        }
        return (lines + closings + regions.compactMap(\.problem)).joined(separator: "\n")
    }

    /// What has become of the names of those who went with a region.
    var lossReport: String {
        guard let lostNames else {
            return "A region runs release 0.7, so anybody can take the names of lost accounts, with their seats in "
                + "groups. Upgrade it, and run this command again."
        }
        let lost: String =
            lostNames.isEmpty ? "No group and no contact lists a lost account." : Self.report(on: lostNames)
        guard let undoneReleases else { return lost }
        return "These released names have their former accounts back: \(Self.list(undoneReleases)). A later holder is "
            + "lost, and out of all groups and contacts. Release them again, after deleting the active ones.\n\(lost)"
    }

    fileprivate static func report(on lostNames: [String]) -> String {
        "The service has lost accounts: \(list(lostNames)). Their names stay closed: see roost losses."
    }

    private static func list(_ names: [String]) -> String { NameList.abridged(names, to: conflictsShown) }

    /// The people who have two accounts.
    var signOnReport: String? {
        guard let doubleSignOns else { return nil }
        let rows: [[String]] = doubleSignOns.map { [$0.value, $0.existing.text, $0.new.text] }
        return """

            These people at the provider are or were connected to two accounts:
            \(TextTable(["SUBJECT", "ACCOUNT", "OTHER ACCOUNT"], rows).lines.joined(separator: "\n"))
            Check whose each is with roost user show NAME. To keep out a person who owns both, disable both.

            """
    }

    /// What exists twice, and what the operator can do.
    var conflictReport: String {
        guard let conflicts, !conflicts.isEmpty else { return "No name, e-mail address or mobile number exists twice." }
        let rows: [[String]] = conflicts.prefix(Self.conflictsShown).map {
            [$0.kind, $0.value, $0.existing.text, $0.new.text + ($0.dropped ? ": will be removed there" : "")]
        }
        var lines: [String] = TextTable(["KIND", "EXISTS TWICE", "HOLDER", "OTHER HOLDER"], rows).lines
        if conflicts.count > rows.count { lines.append("… and \(conflicts.count - rows.count) more: --json lists all") }
        let namesake: Conflict? = conflicts.first { $0.kind == "name" && !$0.dropped && $0.newIsLater == nil }
        if let moved = conflicts.first(where: { $0.newIsLater == true && !$0.dropped }) {
            let (from, to): (String, String) = (moved.existing.region, moved.new.region)
            lines.append(
                """

                \(moved.value) has moved to \(to), and \(from) was restored from before that move.
                To keep the later state, back up \(from) if people have used it since. Then restore all regions again:
                first \(to) with --alone, then the others. One whose backup has no links needs --closed.
                Link them in \(to), with --own-name.
                To keep the earlier state, add --drop-names. Ended accounts, devices, passwords and seats in groups
                then work again.
                """)
        }
        if let namesake, restored == true, namesake.existing.state == "deleted" {
            lines.append(
                """

                \(namesake.value) is deleted in \(namesake.existing.region). To keep it deleted, add --drop-names.
                If that was another person's account, keep the restored one: run in \(namesake.existing.region)
                  roost user release \(namesake.value)
                """)
        } else if let namesake, restored == true {
            let verb: String = namesake.existing.createdAtMs == nil ? "may have" : "has"
            lines.append(
                """

                Another account \(verb) got the name \(namesake.value) too. To keep the one in \(namesake.new.region),
                run in \(namesake.existing.region):
                  roost user delete \(namesake.value)
                  roost user release \(namesake.value)
                To remove all these accounts from \(namesake.new.region) instead, add --drop-names.
                """)
        } else if let name = namesake?.value {
            lines.append(
                """

                An account cannot be renamed. Let one of the two people sign up under another name. Then free the name
                in that person's region. A deleted account needs only the second command:
                  roost user delete \(name)
                  roost user release \(name)
                """)
        }
        if conflicts.contains(where: { $0.kind != "name" && $0.newIsLater == nil && !$0.dropped }) {
            lines.append("\nPeople can remove an address or a number from their profile. Or add --drop-handles.")
        }
        return lines.joined(separator: "\n")
    }
}

extension ClusterFactsAnswer {
    /// The loss that a region has opened by serving alone.
    var lossReport: String? {
        guard let lostNames, !lostNames.isEmpty else { return nil }
        return RegionsAnswer.report(on: lostNames) + " If other regions come back, link them before you accept it."
    }
}

extension RegionsAnswer.Entry {
    fileprivate var state: String {
        if retired { "unlinked" } else if own { "this one" } else if problem == nil { "linked" } else { "see below" }
    }
}

extension RegionsAnswer.Holder {
    fileprivate var text: String { "\(user) in \(region)" + (state == "active" ? "" : " (\(state))") }
}
