import RoostCore
import RoostRegisters
import RoostTransport

/// What admins set beside the member list, by the group's address. Clients enforce who writes: the nodes cannot tell a
/// text from a reaction.
struct GroupSettings: ClusterRecord {
    static let kind: StoredKind = .groupSettings
    private static let descriptionBytesMax = 2048

    var description = ""
    /// Since when only admins write, in milliseconds since 1970.
    var adminsOnlySinceMs: UInt64?

    static func check(description: String) throws(Denial) {
        guard description.utf8.count <= descriptionBytesMax else {
            throw .badRequest("the description has more than \(descriptionBytesMax) bytes: shorten it")
        }
        let controls = description.unicodeScalars.filter { $0.properties.generalCategory == .control }
        guard controls.allSatisfy({ $0 == "\n" || $0 == "\t" }) else {
            throw .badRequest("the description has a control character: remove it")
        }
    }

    /// `nil` if all members write.
    func writers(in group: Group) -> GroupAnswer.Writers? {
        adminsOnlySinceMs.map {
            GroupAnswer.Writers(admins: group.presentMembers.filter(\.isAdmin).map(\.address.text), sinceMs: $0)
        }
    }
}

extension GroupAccess {
    func settings(of address: Address) async throws(Denial) -> GroupSettings {
        try await registers.home(of: address).record(GroupSettings.self, key: address.text) ?? GroupSettings()
    }

    /// `nil` leaves a setting as it is.
    func set(description: String?, adminsOnly: Bool?, of address: Address) async throws {
        let time = WallClock.now.milliseconds
        try await registers.home(of: address).update(GroupSettings.self, key: address.text) { record in
            var settings = record ?? GroupSettings()
            if let description { settings.description = description }
            if let adminsOnly { settings.adminsOnlySinceMs = adminsOnly ? settings.adminsOnlySinceMs ?? time : nil }
            record = settings == GroupSettings() ? nil : settings
        }
    }

    func removeSettings(of address: Address) async {
        do {
            try await set(description: "", adminsOnly: false, of: address)
        } catch {
            // The group is dissolved, so no request can read what is left.
        }
    }
}
