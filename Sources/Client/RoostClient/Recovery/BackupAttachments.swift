import RoostConnection
import RoostFiles

/// Puts the files of the saved messages into a backup. What the nodes no longer have comes from this device's copies.
enum BackupAttachments {
    /// The messages must not wait for many uploads, unless the person does.
    private static let uploadsMax: Int = 100

    /// `files` has the oldest first, and the latest get the room. `keep` asks the nodes to take some.
    static func save(
        _ files: [String], after state: BackupState, isThorough: Bool, of client: isolated RoostClient,
        keep: ([String]) async throws -> Unkept
    ) async throws -> BackupState {
        let shelf: FileShelf = FileKeeper.shelf(of: client)
        func hasCopy(_ name: String) -> Bool { FileID(name).map(shelf.has) ?? false }
        let returned: Set<String> = state.leftOut.subtracting(state.unsaved ?? []).filter(hasCopy)
        var seen: Set<String> = state.attachments.subtracting(returned)
        let open: [String] = files.reversed().filter { seen.insert($0).inserted }
        let first: Unkept = try await keep(open)
        var (unsaved, lost): (Set<String>, Set<String>) = (Set(first.full), Set(first.missing.filter { !hasCopy($0) }))
        var (waiting, uploads): (Set<String>, Int) = ([], 0)
        var refusedSize: Int = try first.full.map { try size(of: $0, client) }.min() ?? .max
        for name in first.missing where !lost.contains(name) {
            // The backup would refuse it after its upload. A smaller one may still fit.
            let bytes: Int = try size(of: name, client)
            if bytes >= refusedSize {
                unsaved.insert(name)
                continue
            }
            guard uploads < uploadsMax || isThorough else {
                waiting.insert(name)
                continue
            }
            uploads += 1
            do {
                if try await upload(name, client) {
                    let second: Unkept = try await keep([name])
                    waiting.formUnion(second.missing)
                    unsaved.formUnion(second.full)
                    if !second.full.isEmpty { refusedSize = bytes }
                } else if hasCopy(name) {
                    unsaved.insert(name)
                } else {
                    lost.insert(name)
                }
            } catch TransferFailure.refused {
                // Such as the day's quota. It must not hold up the messages.
                waiting.insert(name)
            }
        }
        unsaved.formUnion(waiting.union((state.unsaved ?? []).subtracting(open).intersection(files)))
        var next: BackupState = state
        next.attachments = Set(files).subtracting(waiting)
        next.leftOut = state.leftOut.subtracting(open).intersection(files).union(lost).union(unsaved)
        next.unsaved = unsaved.isEmpty ? nil : unsaved
        return next
    }

    private static func file(named name: String, _ client: isolated RoostClient) throws -> SharedFile? {
        guard let id = FileID(name) else { return nil }
        return try client.read { try FileLedger($0).file(id) }
    }

    private static func size(of name: String, _ client: isolated RoostClient) throws -> Int {
        try file(named: name, client)?.layout.size ?? FileLayout.sizeMax
    }

    private static func upload(_ name: String, _ client: isolated RoostClient) async throws -> Bool {
        guard let file = try file(named: name, client) else { return false }
        return try await FileSupplier.upload(file, days: 1, client)
    }
}
