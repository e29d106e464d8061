import RoostAPI
import RoostAdmin
import RoostCore
import RoostMedia
import RoostStorage
import RoostTransport

/// Protects the files on this node from a former holder of their uploader's name, see ``UndoneReleases``.
struct LaterHoldersFiles: Sendable {
    /// The index is locked for so many places at a time.
    private static let placesInStep: Int = 16

    let store: MediaStore

    func protect(after releases: UndoneReleases) async throws {
        // Only a complete index answers a comparison.
        guard await store.result(of: .compare([])).answer.isAccepted else {
            throw Denial.retry("a node still reads the records of its files")
        }
        for start in stride(from: 0, to: FileIndex.places.count, by: Self.placesInStep) {
            let entries: [IndexedFile] = store.withIndex { $0.files(in: start..<start + Self.placesInStep) }
            for entry in entries where entry.holders.contains(where: { releases.times[$0.text] != nil }) {
                try await protect(entry, after: releases)
            }
        }
    }

    private func protect(_ entry: IndexedFile, after releases: UndoneReleases) async throws {
        guard var record = await store.listing(of: entry.file)?.record else { return }
        for name in entry.holders {
            if let time = releases.times[name.text] { record.protectUpload(of: name, since: time) }
        }
        let answer: MediaAnswer = await store.result(of: .copy(entry.file, record)).answer
        // A file without its bytes gets the record with its repair.
        guard answer == .done || answer == .refused(.gone) else {
            throw Denial.retry("a node cannot write the record of a file")
        }
    }
}
