import RoostControl
import RoostRing

extension NodeSettings {
    /// Makes the node claim the versions of another release, for tests of upgrades. Its formats stay the same.
    /// - Parameter text: the lowest version, the highest version and any capabilities, such as `6,7,zstd`.
    /// - Throws: ``SettingsError`` if the text has another form.
    public mutating func pretend(versions text: String) throws(SettingsError) {
        let parts = text.split(separator: ",").map { String($0) }
        let names = Array(parts.dropFirst(2))
        guard parts.count >= 2, let lowest = ClusterVersion(parts[0]), let highest = ClusterVersion(parts[1]),
            lowest <= highest, highest >= EpochRecord.supportedVersions.lowerBound,
            names.count <= VersionOffer.capabilitiesMax,
            names.allSatisfy({ $0.utf8.count <= VersionOffer.nameBytesMax })
        else { throw .invalid("pretend-versions", text, "LOWEST,HIGHEST[,CAPABILITY…]") }
        offer.versions = lowest...highest
        offer.capabilities = names
    }
}
