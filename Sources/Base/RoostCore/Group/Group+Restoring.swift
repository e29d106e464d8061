extension Group {
    /// Continues a list from a backup, of which members may know later versions. All memberships begin again with the
    /// event `restored`. It stands for the changes that were not published.
    /// - Parameters:
    ///   - lowest: a version above all that any member knows.
    ///   - time: the time of the restore.
    public mutating func resume(at lowest: GroupVersion, time: WallTime) {
        let next = min(max(lowest, version.next), .highest)
        members = presentMembers.map { Member(address: $0.address, isAdmin: $0.isAdmin, since: next) }
        // Members may not have heard of an earlier restore yet.
        let saved: GroupVersion = events.first { $0.kind == .restored }?.savedVersion ?? version
        events = []
        // Clients drop an event whose author is no user.
        if let author = members.first(where: \.isAdmin) ?? members.first {
            var event = GroupEvent(version: next, id: 0, kind: .restored, author: author.address, at: time)
            (event.hasLink, event.savedVersion) = (!invitationHash.isEmpty, saved)
            events = [event]
        }
        recentChanges = []
        version = next
        publishedVersion = events.isEmpty ? next : next.previous
    }

    /// Takes members out of a resumed list that nobody has seen yet, so that they get no event. If no admin stays, the
    /// longest-standing member becomes one.
    public mutating func resume(without former: Set<Address>) {
        guard members.contains(where: { former.contains($0.address) }) else { return }
        members.removeAll { former.contains($0.address) }
        guard !members.isEmpty else {
            (events, publishedVersion, invitationHash, isDissolved) = ([], version, [], true)
            return
        }
        let admin: Int = members.firstIndex(where: \.isAdmin) ?? 0
        members[admin].isAdmin = true
        for index in events.indices where events[index].kind == .restored {
            events[index].author = members[admin].address
        }
    }
}
