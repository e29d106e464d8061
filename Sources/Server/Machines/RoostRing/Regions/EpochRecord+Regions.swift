import RoostCore

/// The rules for the list of regions.
extension EpochRecord {
    /// This cluster's entry; `nil` if it was never linked.
    public var region: Region? { regions.first { $0.id == clusterID } }

    /// The other regions that are not retired.
    public var otherRegions: [Region] { regions.active.filter { $0.id != clusterID } }

    func checkRegions() throws(RingError) {
        guard !regions.isEmpty else { return }
        guard clusterVersion >= EpochRecord.regionsVersion else {
            throw .invalid("regions need cluster version \(EpochRecord.regionsVersion) on all nodes")
        }
        guard region?.isRetired == false, region?.slotCount == slotCount else {
            throw .invalid("the regions do not include this cluster")
        }
        guard regions.isWithinLimits else {
            throw .invalid("at most \(Region.countMax) regions have at most \(SlotCount.most) slots together")
        }
        let names: [String] = regions.active.map(\.name)
        guard Set(regions.map(\.id)).count == regions.count, Set(names).count == names.count else {
            throw .invalid("two regions have the same id or name")
        }
        for entry in regions {
            guard !entry.id.isZero, UserName(entry.name) != nil, entry.seeds.count <= Region.seedsMax,
                entry.seeds.allSatisfy({ (1...Member.textBytesMax).contains($0.utf8.count) })
            else { throw .invalid("a region has an invalid id, name or seed") }
        }
    }
}

extension RecordDraft {
    /// Takes a later list. If a region comes or goes, all slots get a new version, so that the owners refuse a node
    /// that still works with the former list.
    mutating func setRegions(_ list: [Region]) throws(RingChangeError) {
        guard list != regions else { throw .nothingToChange }
        guard list.continues(regions) else { throw .regionsDiffer }
        if list.map(\.isRetired) != regions.map(\.isRetired) {
            for slot in slots.indices { slots[slot].version = slots[slot].version.next }
        }
        regions = list
    }
}
