import RoostCore
import RoostPush

/// Push notifications and the webhook. Their secrets are in files, never among the settings.
package struct PushSettings: Equatable, Sendable {
    var delaySeconds = 60
    package var contact = ""
    package var privateNetworks: [String] = []
    var webhookURL = ""
    package var webhookSecrets = ""
    package var webhookNetworks: [String] = []
    var apnsURL = "https://api.push.apple.com"
    package var apnsKey = ""
    package var apnsKeyID = ""
    package var apnsTeam = ""
    package var apnsTopic = ""
    var fcmURL = "https://fcm.googleapis.com"
    package var fcmCredentials = ""

    /// The wait before a push for messages that a session has left, or that are older than the node's start.
    package var delay: TimeSpan { .seconds(UInt64(delaySeconds)) }

    func check() throws(SettingsError) {
        guard webhookURL.isEmpty == webhookSecrets.isEmpty else {
            throw .incomplete("--webhook-url, --webhook-secrets")
        }
        guard [apnsKeyID, apnsTeam, apnsTopic].allSatisfy({ $0.isEmpty == apnsKey.isEmpty }) else {
            throw .incomplete("--apns-key, --apns-key-id, --apns-team, --apns-topic")
        }
        guard let webhook = try endpoints().webhook else { return }
        for text in webhookNetworks where AddressRange(text) == nil {
            throw .invalid("webhook-private", text, AccessSettings.networkRule)
        }
        guard webhook.usesTLS || !webhookNetworks.isEmpty else {
            throw .invalid("webhook-url", webhook.origin, "https, unless --webhook-private names its network")
        }
    }

    /// The URLs of the services that have a secret.
    package func endpoints() throws(SettingsError) -> (webhook: Endpoint?, apns: Endpoint?, fcm: Endpoint?) {
        func endpoint(_ key: String, _ text: String, secret: String) throws(SettingsError) -> Endpoint? {
            guard !secret.isEmpty else { return nil }
            // A URL may contain a secret, so the error does not repeat it.
            guard let endpoint = Endpoint(text) else { throw .invalid(key, "…", SettingForm<String>.url.rule) }
            return endpoint
        }
        return (
            try endpoint("webhook-url", webhookURL, secret: webhookSecrets),
            try endpoint("apns-url", apnsURL, secret: apnsKey), try endpoint("fcm-url", fcmURL, secret: fcmCredentials)
        )
    }
}
