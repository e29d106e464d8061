import RoostCore
import RoostPush
import RoostPushSender
import RoostStorage

/// Push notifications and the webhook. Their secrets are in files, never among the settings.
struct PushSettings: Equatable, Sendable {
    /// The wait before a push for messages that a session has left, or that are older than the node's start.
    private(set) var delay = TimeSpan.seconds(60)
    private var contact = ""
    private var policy = AddressPolicy()
    private var webhook: Endpoint?
    private var webhookSecrets = ""
    private var webhookPolicy = AddressPolicy()
    private var apns: Endpoint?
    private var apnsKey = ""
    private var apnsKeyID = ""
    private var apnsTeam = ""
    private var apnsTopic = ""
    private var fcm: Endpoint?
    private var fcmCredentials = ""

    init() {}

    /// Reads and checks the settings. `text` takes a key and its default.
    init(_ text: (String, String) -> String) throws(SettingsError) {
        func networks(_ key: String) throws(SettingsError) -> AddressPolicy {
            let list = text(key, "").split { $0 == "," || $0.isWhitespace }.map(String.init)
            return AddressPolicy(privateNetworks: try AccessSettings.ranges(list, of: key))
        }
        func endpoint(_ key: String, _ fallback: String) throws(SettingsError) -> Endpoint {
            // A URL may contain a secret, so the error does not repeat it.
            guard let endpoint = Endpoint(text(key, fallback)) else {
                throw .invalid(key, "…", "an https or http URL without a user and a password")
            }
            return endpoint
        }
        func hasAll(_ keys: String...) throws(SettingsError) -> Bool {
            let given = keys.count { !text($0, "").isEmpty }
            guard given == 0 || given == keys.count else {
                throw .incomplete(keys.map { "--" + $0 }.joined(separator: ", "))
            }
            return given > 0
        }
        let delayText = text("push-delay-seconds", "60")
        guard let seconds = UInt64(delayText), (1...3600).contains(seconds) else {
            throw .invalid("push-delay-seconds", delayText, "1 to 3600")
        }
        delay = .seconds(seconds)
        contact = text("push-contact", "")
        guard contact.isEmpty || contact.hasPrefix("mailto:") || contact.hasPrefix("https://") else {
            throw .invalid("push-contact", contact, "a mailto: or https: URL, such as mailto:admin@example.org")
        }
        policy = try networks("push-private")
        if try hasAll("webhook-url", "webhook-secrets") {
            webhook = try endpoint("webhook-url", "")
            webhookSecrets = text("webhook-secrets", "")
            webhookPolicy = try networks("webhook-private")
            if let webhook, !webhook.usesTLS, webhookPolicy.privateNetworks.isEmpty {
                throw .invalid("webhook-url", webhook.origin, "https, unless --webhook-private names its network")
            }
        }
        if try hasAll("apns-key", "apns-key-id", "apns-team", "apns-topic") {
            apns = try endpoint("apns-url", "https://api.push.apple.com")
            (apnsKey, apnsKeyID) = (text("apns-key", ""), text("apns-key-id", ""))
            (apnsTeam, apnsTopic) = (text("apns-team", ""), text("apns-topic", ""))
        }
        fcmCredentials = text("fcm-credentials", "")
        if !fcmCredentials.isEmpty { fcm = try endpoint("fcm-url", "https://fcm.googleapis.com") }
    }

    /// Reads the files with the secrets.
    func open() throws -> PushSender.Configuration {
        var configuration = PushSender.Configuration()
        configuration.policy = policy
        configuration.contact = contact.isEmpty ? nil : contact
        configuration.webhook = try webhook.map { url in
            try read(webhookSecrets) { try Webhook(endpoint: url, secrets: $0, policy: webhookPolicy) }
        }
        configuration.apns = try apns.map { url in
            try read(apnsKey) { try APNs(endpoint: url, key: $0, keyID: apnsKeyID, team: apnsTeam, topic: apnsTopic) }
        }
        configuration.fcm = try fcm.map { url in try read(fcmCredentials) { try FCM(endpoint: url, credentials: $0) } }
        return configuration
    }

    private func read<Service>(_ path: String, _ parse: (String) throws -> Service) throws -> Service {
        let file = KeyFile(path)
        do {
            return try parse(String(decoding: try file.read(isSecret: true), as: UTF8.self))
        } catch let failure as PushFailure {
            throw file.failure(failure.description)
        }
    }
}
