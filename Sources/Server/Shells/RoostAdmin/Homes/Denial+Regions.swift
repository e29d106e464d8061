import RoostAPI
import RoostCore
import RoostRing

extension Denial {
    /// A failure that may pass.
    package static func retry(_ text: String) -> Denial { Denial(.unavailable, "UNAVAILABLE", text) }

    static func noRegion(_ name: String, in record: EpochRecord) -> Denial {
        let names: String = record.regions.active.map(\.name).joined(separator: ", ")
        return Denial(
            .missing, "NO_SUCH_REGION",
            names.isEmpty
                ? "this cluster has no regions: see roost region link --help"
                : "no region is called \(name.excerpt(bytesMax: UserName.lengthMax)). The regions are: \(names)")
    }

    static func closing(_ name: String) -> Denial {
        Denial(
            .conflict, "REGION_CLOSING",
            "region \(name) is being closed: see roost region list, or run roost region close \(name) --cancel")
    }

    static func elsewhere(_ name: UserName, in region: Region) -> Denial {
        Denial(.conflict, "OTHER_REGION", "\(name) is at home in region \(region.name): run the command there")
    }

    static func lost(_ name: UserName, of home: Region, in region: Region) -> Denial {
        Denial(
            .conflict, "NAMES_IN_BOTH",
            "\(name) of region \(home.name) could inherit the groups and contacts of a lost namesake: first see"
                + " roost losses in region \(region.name), and restore or accept them")
    }

    /// Any error as a denial for operators. One for clients keeps only its text, and counts as temporary.
    package init(any error: any Error) {
        self =
            switch error {
            case let refusal as Denial: refusal.isForOperators ? refusal : .retry(refusal.text)
            case let refusal as RegionPlan.Refusal: Denial(refusal)
            default: .retry("a call between regions has failed: \("\(error)".excerpt(bytesMax: 200))")
            }
    }

    init(_ refusal: RegionPlan.Refusal) {
        let (code, text): (String, String) =
            switch refusal {
            case .nameTaken(let name): ("NAME_TAKEN", "another region is called \(name): choose another name")
            case .hasName(let name): ("ALREADY_LINKED", "the cluster is the region \(name) already, and keeps its name")
            case .retired(let name):
                ("WAS_UNLINKED", "region \(name) was unlinked: restore its backup into a new cluster, and link that")
            case .otherService:
                ("REGIONS_DIFFER", "that cluster has regions of its own: run the command there, to link one without")
            case .full:
                (
                    "TOO_MANY_SLOTS",
                    "at most \(Region.countMax) regions, unlinked ones included, have at most \(SlotCount.most) slots"
                        + " together: create the new cluster with fewer slots"
                )
            }
        self.init(.conflict, code, text)
    }
}
