import RoostCore
import RoostServerCore

/// The records that the current bundles refer to, during a start.
package struct BundleReferences: Sendable {
    private var byAccount: [Whole: [LogLocation]] = [:]
    private var byRecord: [LogLocation: [Whole]] = [:]

    package init() {}

    /// Notes an account's latest bundle, in the first pass.
    package mutating func set(_ locations: [LogLocation], of whole: Whole) {
        byAccount[whole] = locations.isEmpty ? nil : locations
    }

    /// The accounts that refer to a record, in the second pass.
    package mutating func takeReferrers(of location: LogLocation) -> [Whole] {
        invert()
        return byRecord.removeValue(forKey: location) ?? []
    }

    /// Ends the second pass. Returns the accounts that refer to records which the log lacks.
    package mutating func takeIncomplete() -> [Whole] {
        invert()
        return Set(exchange(&byRecord, with: [:]).values.joined()).sorted { $0.address < $1.address }
    }

    private mutating func invert() {
        guard !byAccount.isEmpty else { return }
        for (whole, locations) in exchange(&byAccount, with: [:]) {
            for location in locations { byRecord[location, default: []].append(whole) }
        }
    }
}
