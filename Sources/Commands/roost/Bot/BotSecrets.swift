import Foundation
import RoostConnection
import RoostCore

/// The token of the Bot API, and the secrets of the hooks: `bot.json` in the device's directory.
struct BotSecrets: Codable, Sendable {
    struct Hook: Codable, Sendable {
        /// As `--hook` had it.
        let name: String
        /// A user's name or a group's id.
        let conversation: String
        /// The number of the chat, which tells the holders of a name apart.
        let chat: Int64
        var secret: String = BotSecrets.random()

        var renewed: Hook { Hook(name: name, conversation: conversation, chat: chat) }
    }

    /// Libraries take the digits before the colon for the bot's id.
    let token: String
    /// Where the gateway has last listened.
    var address: String = ""
    var hooks: [Hook] = []

    init(id: Int64) { token = "\(id):\(BotSecrets.random())" }

    /// `nil` if the gateway has never run here.
    init?(in directory: URL) throws {
        let file: URL = directory.appending(path: "bot.json")
        guard FileManager.default.fileExists(atPath: file.path) else { return nil }
        do {
            self = try JSONDecoder().decode(BotSecrets.self, from: Data(contentsOf: file))
        } catch {
            throw ChatFailure("cannot read \(file.path): check its owner, or delete it to get new secrets")
        }
    }

    func save(in directory: URL) throws {
        let (new, file): (URL, URL) = (directory.appending(path: "bot.new"), directory.appending(path: "bot.json"))
        try JSONEncoder().encode(self).writeAndSync(to: new)
        guard rename(new.path, file.path) == 0 else { throw ChatFailure(system: "write", file) }
        try FileCopy.sync(folder: directory.path)
    }

    func isToken(_ text: String) -> Bool { BotSecrets.areSame(text, token) }

    func hook(_ secret: String) -> Hook? { hooks.first { BotSecrets.areSame(secret, $0.secret) } }

    func lines(withSecrets: Bool) -> [String] {
        let secrets: [String] = ["Token: \(token)"] + hooks.map { "Hook for \($0.name): \(address)/hooks/\($0.secret)" }
        return ["Bot API: \(address)"]
            + (withSecrets ? secrets : ["`roost bot secrets` prints the token and the hooks"])
    }

    /// The time to compare hashes tells nothing about the secret.
    private static func areSame(_ one: String, _ other: String) -> Bool {
        SHA256.hash(Array(one.utf8)) == SHA256.hash(Array(other.utf8))
    }

    /// 160 bits, in characters that every tool takes in an address.
    private static func random() -> String {
        (0..<20).map { _ in String(format: "%02x", UInt8.random(in: .min ... .max)) }.joined()
    }
}
