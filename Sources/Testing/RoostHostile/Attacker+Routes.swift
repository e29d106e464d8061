import Foundation
import RoostCore

/// Attacks on all routes of the client port, and on its files.
extension Attacker {
    /// Each path with its methods. `Tests/security/access` compares them with those of a node.
    private static let routes: [String] = [
        "/ GET", "/livez GET", "/readyz GET", "/v1/blocks GET", "/v1/blocks/* DELETE PUT", "/v1/calls/relay GET",
        "/v1/clusters GET", "/v1/connect GET", "/v1/contacts GET", "/v1/contacts/* DELETE PUT",
        "/v1/conversations/* DELETE", "/v1/devices GET", "/v1/devices/* DELETE PATCH",
        "/v1/devices/*/push DELETE GET PUT", "/v1/groups GET POST", "/v1/groups/* GET PATCH",
        "/v1/groups/*/admins/* DELETE PUT", "/v1/groups/*/dissolve POST", "/v1/groups/*/hand-over POST",
        "/v1/groups/*/invitations/* DELETE", "/v1/groups/*/join POST", "/v1/groups/*/link DELETE POST",
        "/v1/groups/*/members POST", "/v1/groups/*/members/* DELETE PUT", "/v1/groups/*/preview POST",
        "/v1/invitations GET POST", "/v1/invitations/* DELETE", "/v1/keys POST", "/v1/me DELETE GET PATCH",
        "/v1/me/backup GET PATCH", "/v1/me/email DELETE PUT", "/v1/me/identity POST", "/v1/me/keys/* PUT",
        "/v1/me/backup/retired POST", "/v1/me/app-login PUT", "/v1/app/tickets POST", "/v1/app/users POST",
        "/v1/openapi.json GET",
        "/v1/me/link GET PUT", "/v1/me/mobile DELETE PUT", "/v1/me/password PUT", "/v1/me/prekey PUT",
        "/v1/me/sso GET PUT", "/v1/media GET OPTIONS POST", "/v1/media/* DELETE GET", "/v1/media/*/link POST",
        "/v1/media/uploads/* DELETE HEAD PATCH", "/v1/messages/* GET", "/v1/password-reset POST", "/v1/push/key GET",
        "/v1/recovery POST", "/v1/reports POST", "/v1/requests GET", "/v1/requests/* DELETE GET PUT",
        "/v1/sessions DELETE POST", "/v1/sign-up GET", "/v1/sign-up/invitation POST", "/v1/sso GET",
        "/v1/sso/finish POST", "/v1/sso/logout POST", "/v1/sso/return GET", "/v1/sso/start POST", "/v1/sso/users POST",
        "/v1/unread GET", "/v1/users GET POST", "/v1/users/* GET", "/v1/users/*/keys GET",
    ]

    private func madeUp(bytes count: Int) -> [UInt8] { (0..<count).map { _ in UInt8(random.below(256)) } }

    func tryEveryRoute() async {
        let all: [(method: String, path: Substring)] = Self.routes.flatMap { route in
            let words: [Substring] = route.split(separator: " ")
            return words.dropFirst().map { (String($0), words[0]) }
        }
        // A logout would end the attack, and the answer to HEAD has a length without a body.
        let chosen: [(method: String, path: Substring)] = all.filter {
            $0.method != "HEAD" && (account == nil || $0 != ("DELETE", "/v1/sessions"))
        }
        let own: String? = await makeGroup(of: accomplice.map { [$0.user] } ?? [])
        await askOnAndOn { [self] in
            let (method, path) = chosen[random.below(chosen.count)]
            return request(
                method, filled(path, method, group: own ?? madeUpGroup), method == "GET" ? nil : body, headers: Self.tus
            )
        }
    }

    /// Gives each `*` a value that fits the segment before it.
    private func filled(_ path: Substring, _ method: String, group: String) -> String {
        var parts: [String] = path.components(separatedBy: "/")
        for index in parts.indices where parts[index] == "*" {
            parts[index] =
                switch parts[index - 1] {
                case "groups": path.hasSuffix("dissolve") ? madeUpGroup : group
                case "devices": method == "DELETE" ? "1" : account?.device ?? "1"
                case "keys": "0"
                case "media", "uploads": Base64URL.encode(madeUp(bytes: 32))
                default: victim
                }
        }
        return parts.joined(separator: "/")
    }

    /// Has the fields of many routes, so that it gets past their decoding. Guesses with a token would use up the
    /// attempts with which a run deletes its accounts.
    private var body: String {
        let secret: String = Base64URL.encode(madeUp(bytes: 32))
        let entry: String = Data(madeUp(bytes: 32) + [1] + madeUp(bytes: 144)).base64EncodedString()
        return """
            {"name":"\(victim)","user":"\(victim)","users":["\(victim)","\(victim)"],"text":"\(secret)","device":"1",
            "code":"\(secret)","secret":"\(secret)","ticket":"\(secret)","entries":["\(entry)"],"prekey":"\(entry)",
            \(account == nil ? #""password":"a guess","# : "")"newPassword":"\(secret)","entry":"\(entry)",
            "parts":["\(secret)"],"apns":{"token":"\(secret)"}}
            """
    }

    private static let tus: String = "Tus-Resumable: 1.0.0\r\n"

    /// Each file costs three disks a sync, and next to nothing of the account's daily bytes.
    func uploadTinyFiles() async {
        await askOnAndOn { [self] in
            let content: String = "\(random.next())"
            let id: String = Base64URL.encode(SHA256.hash(SHA256.hash(Array(content.utf8))))
            let fields: [String] = [
                "Upload-Metadata: id \(Data(id.utf8).base64EncodedString())", "Upload-Length: \(content.count)",
                "Content-Type: application/offset+octet-stream", "Content-Length: \(content.count)", Self.tus,
            ]
            return request("POST", "/v1/media", headers: fields.joined(separator: "\r\n")) + content
        }
    }
}
