import Foundation
import RoostCore
import RoostRegisters

/// One region's part in the search for the groups and handles of a backup that a closing has moved since.
package struct MovedCopies: Sendable {
    package struct Entry: Codable, Sendable {
        package let address: String
        /// The register of a handle. Unlike a group, it can arise in two regions, so only an equal one is a copy.
        let holder: Data?
        /// The version of a group's mark, without a move that has only begun.
        package let moves: UInt64?
    }

    private let here: any RegisterService

    package init(registers: any RegisterService) { here = registers.local }

    /// The groups and handles that this region has at these addresses.
    package func entries(at wholes: [Address]) async throws -> [Entry] {
        try await wholes.filter { $0.kind != .user }.mapSideBySide { whole -> Entry? in
            let mark: HomeMark? = whole.isGroup ? try await here.homeMark(of: whole) : nil
            if let mark, mark.stage != .here {
                guard mark.stage == .leaving else { return nil }
                return Entry(address: whole.text, holder: nil, moves: max(mark.version, 1) - 1)
            }
            let value: [UInt8] = try await here.perform(.read(whole)).value()
            guard !value.isEmpty else { return nil }
            return Entry(address: whole.text, holder: whole.isGroup ? nil : Data(value), moves: mark?.version)
        }.compactMap { $0 }
    }

    /// This region's own entries for those that it has too.
    package func shared(_ theirs: [Entry]) async throws -> [Entry] {
        try await entries(at: theirs.compactMap { Address($0.address) }).filter { own in
            theirs.contains { $0.address == own.address && $0.holder == own.holder }
        }
    }

    package func drop(_ entries: [Entry], for home: ClusterID) async throws {
        _ = try await entries.compactMap { Address($0.address) }.mapSideBySide { whole -> [UInt8] in
            guard whole.isGroup else { return try await here.update(whole) { _ in [] } }
            return try await here.update(whole.part(.home)) {
                HomeMark(version: HomeMark(stored: $0)?.version ?? 0, region: home, stage: .gone).encode()
            }
        }
    }
}
