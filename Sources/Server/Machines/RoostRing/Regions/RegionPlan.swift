import RoostCore

/// Derives the next list of regions from an operator's request. A repeated request gives the same list.
public enum RegionPlan {
    /// Why a cluster cannot become a region.
    public enum Refusal: Error, Equatable, Sendable {
        /// Another region has the name.
        case nameTaken(String)
        /// The cluster is the region of this other name.
        case hasName(String)
        /// The cluster was unlinked under this name.
        case retired(String)
        /// The cluster lists other regions.
        case otherService
        /// The list would have too many entries or slots.
        case full
    }

    /// The list that continues both, with the seeds of the first. An interrupted change leaves different lists behind.
    public static func merging(_ own: [Region], _ other: [Region]) throws(Refusal) -> [Region] {
        var list: [Region] = own + other.dropFirst(own.count)
        for place in other.indices where other[place].isRetired { list[place].isRetired = true }
        guard list.continues(other) else { throw .otherService }
        return list
    }

    /// Adds a region, or renews its seeds. A cluster that was restored from a region's backup retires that region.
    public static func adding(_ new: Region, to regions: [Region]) throws(Refusal) -> [Region] {
        var list: [Region] = regions
        if let place = list.firstIndex(where: { $0.id == new.id }) {
            guard !list[place].isRetired else { throw .retired(list[place].name) }
            guard list[place].name == new.name else { throw .hasName(list[place].name) }
            list[place].seeds = new.seeds
            return list
        }
        for place in list.indices where list[place].origin == new.origin { list[place].isRetired = true }
        guard !list.active.contains(where: { $0.name == new.name }) else { throw .nameTaken(new.name) }
        list.append(new)
        guard list.isWithinLimits else { throw .full }
        return list
    }

    /// The order in which the regions take a list. Two changes at once begin at the same region, which refuses one.
    /// That also holds for two clusters that link each other.
    public static func order(of list: [Region]) -> [Region] {
        (list.prefix(2).sorted { $0.id < $1.id } + list.dropFirst(2)).active
    }
}
