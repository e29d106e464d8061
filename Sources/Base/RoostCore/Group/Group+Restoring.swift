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
}
