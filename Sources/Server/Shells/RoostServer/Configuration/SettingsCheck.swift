import Foundation
import RoostCore
import RoostSettings
import RoostStorage

/// The result of `roost config check`. It opens the files that the settings name, but no port, and writes nothing.
public struct SettingsCheck: Sendable {
    /// A setting in force.
    public struct Row: Encodable, Sendable {
        /// Its name.
        public let name: String
        /// Its value, without secrets.
        public let value: String
        /// Where it comes from, or `default`.
        public let source: String
    }

    /// The settings; `nil` if they cannot be read.
    public let settings: NodeSettings?
    /// All settings; empty if they cannot be read.
    public let rows: [Row]
    /// What the operator must correct.
    public let mistakes: [String]
    /// What may be meant as it is.
    public let warnings: [String]
    /// Whether the log needs a data key that these settings lack.
    public let lacksDataKey: Bool

    /// Reads the settings as a node does.
    public init(flags: [String: String], file: String?, environmentFile: String? = nil, unit: [String: String] = [:]) {
        var unit: [String: String] = unit
        // Only the running service can open a credential.
        let hasKeyInUnit: Bool = unit["ROOST_DATA_KEY"]?.hasPrefix("/run/credentials/") == true
        if hasKeyInUnit { unit["ROOST_DATA_KEY"] = nil }
        let reading = SettingsReading(flags: flags, file: file, environmentFile: environmentFile, unit: unit)
        let settings = reading.errors.isEmpty ? reading.settings : nil
        self.settings = settings
        rows = Setting.all.compactMap { setting in
            settings.map {
                Row(name: setting.name, value: setting.show($0), source: reading.places[setting.name] ?? "default")
            }
        }
        let refusal: String? = settings.flatMap {
            $0.dataKey.isEmpty && !hasKeyInUnit ? SettingsCheck.refusal(ofDataKey: $0) : nil
        }
        let missingKey: [String] = refusal.map { ["data-key is not set, and no start works without it: \($0)"] } ?? []
        lacksDataKey = refusal != nil
        let obstacles: [String] = settings.map(SettingsCheck.obstacles) ?? []
        let source: NodePorts.KeySource? = lacksDataKey ? settings.flatMap(SettingsCheck.lastKeySource) : nil
        let isMistake: Bool = source == .settings && file != nil || source == .variable && environmentFile != nil
        var losses: [(text: String, isMistake: Bool)] = missingKey.map { ($0, isMistake) }
        if let media = settings.flatMap(MissingMedia.init) { losses.append((media.text, media.isMistake)) }
        mistakes = reading.errors + reading.tolerated + obstacles + losses.filter(\.isMistake).map(\.text)
        warnings = reading.warnings + losses.filter { !$0.isMistake }.map(\.text)
    }

    /// That of the node's last start. A key is only missing if this check has read its source.
    private static func lastKeySource(_ settings: NodeSettings) -> NodePorts.KeySource? {
        do {
            let file: Data = try Data(contentsOf: URL(filePath: "\(settings.dataDirectory)/\(NodePorts.fileName)"))
            return try JSONDecoder().decode(NodePorts.self, from: file).dataKeyFrom
        } catch {
            return nil
        }
    }

    /// Why a start would refuse the data key. Other failures are no mistakes of the settings: there may be no log yet.
    private static func refusal(ofDataKey settings: NodeSettings) -> String? {
        do {
            _ = try DataKey.read(settings)
            return nil
        } catch {
            return (error as? NodeRefusal)?.description
        }
    }

    /// What a node finds out later in its start.
    private static func obstacles(_ settings: NodeSettings) -> [String] {
        var found: [String] = []
        func attempt(if value: String = "always", _ body: () throws -> Void) {
            do {
                if !value.isEmpty { try body() }
            } catch {
                found.append("\(error)")
            }
        }
        let (tls, secret, bucket) = (settings.tls, settings.oidc.clientSecretFile, settings.media.bucket)
        if !settings.dataKey.isEmpty, let refusal = refusal(ofDataKey: settings) { found.append(refusal) }
        attempt(if: tls.clusterKey) { _ = try KeyFile(tls.clusterKey).keyring() }
        for (certificate, key) in [(tls.certificate, tls.key), (tls.peerCertificate, tls.peerKey)] {
            attempt(if: certificate) {
                try CertificateFiles(certificate: certificate, key: key).check()
            }
        }
        attempt(if: tls.peerAuthorities) { _ = try KeyFile(tls.peerAuthorities).read(isSecret: false) }
        attempt(if: secret) { _ = try KeyFile(secret).read(isSecret: true) }
        if !bucket.store.isEmpty { attempt(if: bucket.credentials) { _ = try bucket.keys() } }
        attempt { _ = try settings.push.open() }
        attempt { _ = try CallRelay(settings.relay) }
        attempt { _ = try settings.appLogin.open() }
        if tls.clusterKey.isEmpty, IPEndpoint(settings.peerListen)?.address.isLoopback == false {
            found.append("--peer-listen \(settings.peerListen) is not a loopback address: add --cluster-key FILE")
        }
        if settings.seeds.isEmpty, IPEndpoint(settings.advertise)?.address.isUnspecified == true {
            found.append("other nodes cannot reach \(settings.advertise): add --advertise ADDRESS, or --seeds")
        }
        if let obstacle = PlannedDirectory(settings.dataDirectory).obstacle {
            found.append("cannot write to --data \(settings.dataDirectory): \(obstacle)")
        }
        return found
    }
}
