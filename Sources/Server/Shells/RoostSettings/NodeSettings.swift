import NIOCore
import RoostControl
import RoostCore
import RoostMessages
import RoostPush
import RoostServerCore
import RoostTransport

/// The settings of a node. Flags override the `ROOST_*` environment, which overrides the file, which overrides the
/// defaults. ``Setting/all`` has their names and forms.
public struct NodeSettings: Equatable, Sendable {
    /// The node's name.
    public var name = "roost"
    /// The data directory.
    public var dataDirectory = "roost-data"
    /// The file with the keys that encrypt the log; empty for a plain log.
    public var dataKey = ""
    /// The address for clients, `host:port`.
    public var listen = "127.0.0.1:7400"
    /// The address for peers, TCP and UDP, `host:port`.
    public var peerListen = "127.0.0.1:7401"
    /// The address that peers use to reach this node; by default ``peerListen``.
    public var advertise = ""
    /// The address that clients use to reach this node; by default ``listen``.
    public var clientAdvertise = ""
    /// The peers to contact first.
    public var seeds: [String] = []
    /// The node's availability zone.
    public var zone = "default"
    /// The versions and capabilities that the node offers to its peers. Only tests change them.
    public var offer = VersionOffer(capabilities: PeerCapability.allCases.map(\.rawValue), release: RoostVersion.text)
    /// The number of event loops. Each serves a shard of the node's slots.
    public var loops = NodeSettings.defaultLoops(cores: System.coreCount)

    /// All but two of the cores that the process may use: those run the log, files and password hashing. At most 12,
    /// because all loops share one log thread, which an estimated 10 to 18 of them fill.
    public static func defaultLoops(cores: Int) -> Int { min(max(cores - 2, 1), 12) }
    /// How long an event loop with many active clients lets frames gather; 0 for not at all.
    public var pollIntervalMilliseconds = 1
    /// Whether an idle node skips its pauses. A poll interval that the operator has set holds at any load.
    public var pausesOnlyWhenBusy = true
    /// How long the log lets records gather: four polls, because a sync costs more CPU time than a poll.
    public var syncInterval: TimeSpan { .milliseconds(4 * UInt64(pollIntervalMilliseconds)) }
    /// The free space in bytes below which new messages are refused; 0 means 5 % of the disk, at least 1 GiB.
    public var freeBytesMin = 0
    /// The accounts and groups that the node keeps in memory although nobody uses them.
    public var cachedAccounts: Int = CachePolicy().accountsMax
    /// The memory that the node may use, in bytes; 0 for what the system allows.
    public var memoryLimit: Int = 0
    /// The minimum level of log lines.
    public var logLevel = "info"
    /// The scrypt cost of a password hash, as a power of two.
    public var passwordCost = 15
    /// The costs that operators can choose. The lowest is for tests, which create many accounts; the highest takes
    /// 64 MiB.
    static let passwordCosts = 4...16
    /// Limits for expensive requests of clients.
    public var rates = RateSettings()
    /// Limits for conversations.
    public var conversations = ConversationSettings()
    /// Where the node keeps files, and how many.
    public var media = MediaSettings()
    /// The keys and certificates for connections.
    public var tls = TLSSettings()
    /// Who can reach the node, and how.
    public var access = AccessSettings.defaults
    /// Days after which a device that has not connected is removed from its account; 0 for never.
    public var deviceIdleDays = Limits.deviceIdleDays
    /// The running time for which deletions wait after a jump of the clock; 0 for no wait.
    public var clockJumpWaitSeconds: Int = 24 * 3600
    /// The certificate that the node gets by itself.
    public var acme = ACMESettings()
    /// Single sign-on.
    public var oidc = OIDCSettings()
    /// Login by the token of an app.
    public var appLogin: AppLoginSettings = AppLoginSettings()
    /// `open`, `invitation` or `closed`: who may create an account while the cluster has stored no mode.
    public var signUp = "open"
    package var push = PushSettings()
    /// The relay for calls.
    public var relay = RelaySettings()
    /// The mistakes in spite of which the node runs.
    public internal(set) var mistakes: [String] = []
    /// The text of each setting that a flag, a variable or the file gives, by its name. It may contain secrets.
    public internal(set) var given: [String: String] = [:]
    /// What has named the data key, unless it was a flag.
    public internal(set) var dataKeyFrom: NodePorts.KeySource?
    private var givenURL: String?

    /// The default settings.
    public static let defaults = NodeSettings()

    /// The cache of each shard. Without a cache, accounts leave almost at once, so that tests load them often.
    package var cachePolicy: CachePolicy {
        CachePolicy(
            accountsMax: (cachedAccounts + loops - 1) / loops,
            idleTime: cachedAccounts == 0 ? .milliseconds(20) : CachePolicy().idleTime)
    }

    /// The limit of memory in force.
    package var memoryLimitBytes: Int { memoryLimit > 0 ? memoryLimit : SystemMemory.limitBytes }

    /// Whether the client port speaks TLS.
    public var servesHTTPS: Bool { !tls.certificate.isEmpty || !acme.domains.isEmpty }

    /// The URL that people open, without a last slash.
    public var publicURL: String {
        get {
            if let givenURL { return givenURL }
            guard let (host, port) = HostPort.split(clientAdvertise) else { return "" }
            // A node without a certificate that advertises 443 is behind a proxy with one.
            let (scheme, usualPort) = servesHTTPS || port == 443 ? ("https", 443) : ("http", 80)
            let url = "\(scheme)://\(HostPort.join(acme.domains.first ?? host, port))"
            return port == usualPort ? String(url.dropLast(":\(port)".count)) : url
        }
        set { givenURL = newValue }
    }

    /// The host of ``publicURL``.
    public var publicHost: String { Endpoint(publicURL)?.host ?? "" }
    /// Its port.
    public var publicPort: Int { Endpoint(publicURL)?.port ?? 443 }

    /// Reads and checks the settings.
    /// - Parameters:
    ///   - flags: the command line's values, by key: `name`, `data`, `listen`, `peer-listen`, …
    ///   - file: a YAML or JSON file with the same keys; `nil` for none.
    /// - Throws: ``SettingsError`` for an invalid value or an unreadable file.
    /// - Returns: the settings.
    public static func read(flags: [String: String], file: String?) async throws -> NodeSettings {
        try SettingsReading(flags: flags, file: file).usable()
    }

    /// Fills in the defaults that follow from other settings.
    mutating func complete() {
        if advertise.isEmpty { advertise = peerListen }
        var seen = Set<String>()
        acme.domains = acme.domains.filter { seen.insert($0).inserted }
        // Clients accept only a name in the certificate.
        if clientAdvertise.isEmpty, let domain = acme.domains.first, let (_, port) = HostPort.split(listen) {
            clientAdvertise = HostPort.join(domain, port)
        }
        if clientAdvertise.isEmpty { clientAdvertise = listen }
        if tls.key.isEmpty { tls.key = tls.certificate }
        if tls.peerKey.isEmpty { tls.peerKey = tls.peerCertificate }
        if given["admin-listen"] == nil { access.adminListen = AccessSettings.adminListen(besides: listen) }
        if given["http-listen"] == nil, !acme.domains.isEmpty, let (host, _) = HostPort.split(listen) {
            acme.httpListen = HostPort.join(host, 80)
        }
        pausesOnlyWhenBusy = given["poll-interval-ms"] == nil
    }

    /// Checks what the form of a single value does not show.
    func check() throws(SettingsError) {
        try media.check()
        try tls.check()
        try acme.check(beside: tls)
        try oidc.check()
        try appLogin.check()
        try push.check()
        try relay.check()
        guard !dataDirectory.isEmpty else { throw .invalid("data", "", "the path of a directory") }
        // The default may be a private address, and visitors would take their invitations there.
        guard access.formerDomains.isEmpty || givenURL != nil else {
            throw .mistaken("--former-domains needs --public-url: set it to the new address")
        }
        guard !access.formerDomains.contains(publicHost) else {
            throw .mistaken(
                "--former-domains has \(publicHost), where people are sent: set --public-url to the new one")
        }
        guard listen != peerListen else {
            throw .mistaken("--listen and --peer-listen are both \(listen): give each its own port")
        }
        for (key, value) in [("zone", zone), ("advertise", advertise), ("client-advertise", clientAdvertise)]
        where value.utf8.count > 100 {
            throw .invalid(key, value, "at most 100 bytes")
        }
    }
}
