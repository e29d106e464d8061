import RoostCore
import RoostPush
import RoostPushSender
import RoostSettings
import RoostStorage

extension PushSettings {
    /// Reads the files with the secrets.
    func open() throws -> PushSender.Configuration {
        let (webhook, apns, fcm) = try endpoints()
        var configuration = PushSender.Configuration()
        configuration.policy = policy(privateNetworks)
        configuration.contact = contact.isEmpty ? nil : contact
        configuration.webhook = try webhook.map { url in
            try read(webhookSecrets) { try Webhook(endpoint: url, secrets: $0, policy: policy(webhookNetworks)) }
        }
        configuration.apns = try apns.map { url in
            try read(apnsKey) { try APNs(endpoint: url, key: $0, keyID: apnsKeyID, team: apnsTeam, topic: apnsTopic) }
        }
        configuration.fcm = try fcm.map { url in try read(fcmCredentials) { try FCM(endpoint: url, credentials: $0) } }
        return configuration
    }

    private func policy(_ networks: [String]) -> AddressPolicy {
        AddressPolicy(privateNetworks: networks.compactMap { AddressRange($0) })
    }

    private func read<Service>(_ path: String, _ parse: (String) throws -> Service) throws -> Service {
        let file = KeyFile(path)
        do {
            return try parse(try file.text(isSecret: true))
        } catch let failure as PushFailure {
            throw file.failure(failure.description)
        }
    }
}
