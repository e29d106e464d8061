import RoostCore

/// Brings new accounts into the groups of their invitations, one at a time for each group. A crowd that joined side by
/// side would keep the group's changes from taking effect.
actor JoinQueue {
    /// How long a sign-up waits for its groups. The person's token must arrive before the request's deadline.
    private static let patienceMilliseconds = 10_000

    private let groups: GroupAccess
    /// For each group, the latest join and the number of unfinished ones.
    private var lines: [String: (last: Task<Bool, Never>, count: Int)] = [:]

    init(groups: GroupAccess) {
        self.groups = groups
    }

    /// Returns the names of the groups that could not be joined. Joins that take long go on afterwards.
    func enter(_ doors: [Invitation.Door], as user: UserName) async -> [String] {
        guard !doors.isEmpty else { return [] }
        let joins: [Task<Bool, Never>?] = doors.map { queue(user, at: $0) }
        let (failures, output) = AsyncStream.makeStream(of: String.self)
        let timer = Task { [groups] in
            _ = await groups.waited(JoinQueue.patienceMilliseconds)
            output.finish()
        }
        Task {
            for (door, join) in zip(doors, joins) {
                let hasJoined: Bool = await join?.value ?? false
                if !hasJoined { output.yield(door.name) }
            }
            timer.cancel()
        }
        var names: [String] = []
        for await name in failures { names.append(name) }
        return names
    }

    /// `nil` if more people wait than a group can hold.
    private func queue(_ user: UserName, at door: Invitation.Door) -> Task<Bool, Never>? {
        let line = lines[door.group]
        let count: Int = line?.count ?? 0
        guard count < Limits.groupMembersMax else { return nil }
        let join = Task<Bool, Never> {
            _ = await line?.last.value
            let hasJoined: Bool = await groups.enter(door, as: user)
            lines[door.group]?.count -= 1
            if lines[door.group]?.count == 0 { lines[door.group] = nil }
            return hasJoined
        }
        lines[door.group] = (join, count + 1)
        return join
    }
}
