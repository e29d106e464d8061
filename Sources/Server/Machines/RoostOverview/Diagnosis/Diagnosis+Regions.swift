import RoostCore

/// Links to other regions.
extension Diagnosis {
    var regionAway: Finding? {
        let lost: [RegionFigures] = view.regions?.filter(\.isCutOff) ?? []
        guard let first = lost.first else { return nil }
        let names: String = Words.list(lost.map(\.name))
        let finding = Finding(
            kind: .regionAway, severity: .critical,
            cause: lost.count == 1 ? "the region \(names) is cut off" : "the regions \(names) are cut off",
            effect: "messages to people there wait on their senders' devices, these people cannot log in here, and "
                + "nobody can sign up",
            advice: "check the network, and in \(first.name) run", command: "roost status",
            hint: "If its disks are lost, run `roost restore` on new nodes there, and then here "
                + "`roost region link HOST:PORT --name \(Words.argument(first.name))`. Only without a backup, give up "
                + "its accounts with `roost region unlink \(Words.argument(first.name))`.",
            patience: .seconds(5))
        return explained(finding, by: first)
    }

    var regionLink: Finding? {
        guard let region = view.regions?.first(where: { !$0.isCutOff && !$0.unlinked.isEmpty }) else { return nil }
        let nodes: [OverviewNode] = members.filter { region.unlinked.contains($0.name) }
        let finding = Finding(
            kind: .regionLink, severity: .warning, nodes: nodes,
            cause: "\(nodes.phrase("has", "have")) no link to the region \(region.name)",
            effect: "some clients cannot write to people there",
            advice: "on \(nodes.names), check the firewall, and read", command: Self.readLog, patience: .seconds(10))
        return explained(finding, by: region)
    }

    var regionClosing: Finding? {
        guard let closing = view.closing else { return nil }
        let (name, into): (String, String) = (Words.argument(closing.region), Words.argument(closing.into))
        return Finding(
            kind: .regionClosing, severity: .notice,
            cause: "the region \(closing.region) is \(closing.isEmpty ? "closed and empty" : "being closed")",
            effect: "it takes no sign-ups, new groups or uploads",
            advice: closing.isEmpty
                ? "back up \(closing.into), stop the nodes of \(closing.region), and in \(closing.into) run"
                : "if the command has ended, repeat",
            command: closing.isEmpty ? "roost region unlink \(name)" : "roost region close \(name) --into \(into)",
            hint: "`roost region close \(name) --cancel` opens it again.")
    }

    /// Only a notice, because operators may want the difference.
    var regionSignUp: Finding? {
        guard let rules = view.signUp else { return nil }
        if !rules.gaps.isEmpty {
            return Finding(
                kind: .regionSignUp, severity: .notice, cause: Words.list(rules.gaps.map { "the \($0.text)" }),
                effect: "these people can log in everywhere",
                advice: "in \(Words.list(rules.gaps.map(\.region))), see the rules with", command: "roost sign-up")
        }
        guard !rules.unasked.isEmpty else { return nil }
        return Finding(
            kind: .regionSignUp, severity: .notice,
            cause: "the rules of sign-up in \(Words.list(rules.unasked)) could not be read",
            effect: "more people may be admitted there", advice: "there, run", command: "roost sign-up",
            hint: "A region with release 0.7 does not tell its rules.", patience: .seconds(10))
    }

    /// Adds the reason, and replaces the advice if the network is not to blame.
    private func explained(_ plain: Finding, by region: RegionFigures) -> Finding {
        let name: String = region.name
        func with(_ reason: String, _ remedy: (advice: String, command: String)? = nil) -> Finding {
            var finding: Finding = plain
            finding.cause += " (\(reason))"
            if let remedy { (finding.advice, finding.command, finding.hint) = (remedy.advice, remedy.command, nil) }
            return finding
        }
        let lists: (String, String) = ("in both regions, compare", "roost region list")
        return switch region.reason {
        case "noRoute": with("the hosts of \(name) do not answer")
        case "refused": with("nothing listens on the peer ports of \(name)")
        case "silent": with("the nodes of \(name) are silent")
        case "overloaded": with("the link to \(name) is too slow for its traffic")
        case "otherCluster": with("another cluster runs at an address of \(name)")
        case "noMajority": with("too many nodes of \(name) are away", ("in \(name), run", "roost status"))
        case "malformed": with("a node of \(name) does not follow the protocol", ("read", Self.readLog))
        case "wrongKey":
            with(
                "the cluster keys or certificates differ from those of \(name)",
                ("give all regions the same keys, and compare them with", "roost key show FILE"))
        case "noCommonVersion":
            with("\(name) runs an incompatible release", ("upgrade the older region, then check", "roost upgrade"))
        case "notLinked": with("\(name) does not list this region", lists)
        case "unlinked": with("\(name) has unlinked this region", lists)
        default: plain
        }
    }
}
