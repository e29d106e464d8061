import RoostCore
import RoostRegisters

/// The registers of one region. Users and groups are found in any region, but each has its own cluster records.
private struct RegionRegisters: RegisterService {
    let all: any RegisterService
    let region: ClusterID

    var storesGroupSignatures: Bool { get async { await all.storesGroupSignatures } }

    func perform(_ request: RegisterRequest) async -> RegisterAnswer {
        switch request {
        case .read(let address): await all.perform(.inRegion(region, address, nil))
        case .change(let address, let change): await all.perform(.inRegion(region, address, change))
        default: await all.perform(request)
        }
    }
}

extension RegisterService {
    /// The registers of one region.
    func pinned(to region: ClusterID) -> any RegisterService { RegionRegisters(all: self, region: region) }

    /// What this region knows of a user's moves.
    func homeMark(of name: UserName) async throws(Denial) -> HomeMark? { try await homeMark(of: Address(name)) }

    /// The same for a user or a group.
    func homeMark(of whole: Address) async throws(Denial) -> HomeMark? {
        HomeMark(stored: try await perform(.read(whole.part(.home))).value())
    }

    /// Whether the user is moving, or has left this region. Its owners then refuse all other registers of the name.
    func isFenced(_ name: UserName) async throws(Denial) -> Bool {
        try await homeMark(of: name)?.stage ?? .here != .here
    }

    /// Whether a name or a handle is in a region, or would be created there: by its last move, or else by its claim.
    func leads(_ whole: Address, to region: ClusterID) async throws(Denial) -> Bool {
        if let home = try await self.region(of: whole) { return home == region }
        if let name = whole.user, let mark = try await pinned(to: region).homeMark(of: name) {
            return mark.stage == .here
        }
        for each in everywhere {
            let claim: [UInt8] = try await each.perform(.read(HomeChange.claim(of: whole))).value()
            if HomeMark(stored: claim)?.region == region { return true }
        }
        return false
    }

    /// The marks of all regions.
    func homeMarks(of name: UserName) async throws(Denial) -> [HomeMark] {
        var marks: [HomeMark] = []
        for region in everywhere { if let mark = try await region.homeMark(of: name) { marks.append(mark) } }
        return marks
    }

    /// The region that the latest fence names, if it was given up.
    func lostHome(among marks: [HomeMark]) -> ClusterID? {
        guard let last = marks.filter({ $0.stage != .here }).max(by: { $0.precedes($1) }),
            [.gone, .arriving].contains(last.stage), last.region != linkedAs, !otherRegions.contains(last.region)
        else { return nil }
        return last.region
    }

    /// Whether no region may create the name, because its last home was given up.
    func isStranded(_ name: UserName) async throws(Denial) -> Bool {
        lostHome(among: try await homeMarks(of: name)) != nil
    }

    /// The registers of this region.
    var local: any RegisterService { linkedAs.map { pinned(to: $0) } ?? self }

    /// The registers of each other region.
    var abroad: [any RegisterService] { otherRegions.map { pinned(to: $0) } }

    /// The registers of each region. They also have what is left of a name without an account.
    var everywhere: [any RegisterService] { [local] + abroad }

    /// The region of a user or a group; `nil` if it exists nowhere. It needs a cluster with regions.
    public func region(of address: Address) async throws(Denial) -> ClusterID? {
        var reader = ByteReader(try await perform(.locate(address)).value())
        return reader.left == 0 ? nil : try coded(reader.readUniqueID())
    }

    /// The region of a user or a group, if it is not this one.
    public func foreignRegion(of address: Address) async throws(Denial) -> ClusterID? {
        guard !otherRegions.isEmpty, let home = try await region(of: address) else { return nil }
        return otherRegions.contains(home) ? home : nil
    }

    /// The registers of the home region of a user or a group, for records about it. These do not follow a move.
    func home(of address: Address) async throws(Denial) -> any RegisterService {
        guard let region = try await foreignRegion(of: address) else { return self }
        return RegionRegisters(all: self, region: region)
    }

    /// The registers of the region that has a record, or these if none has it. Throws if a silent region may have it.
    func holder<Record: ClusterRecord>(of type: Record.Type, key: String) async throws(Denial) -> any RegisterService {
        guard !otherRegions.isEmpty, try await record(type, key: key) == nil else { return self }
        var failure: Denial?
        for region in abroad {
            do throws(Denial) {
                if try await region.record(type, key: key) != nil { return region }
            } catch {
                failure = error
            }
        }
        if let failure { throw failure }
        return self
    }
}
