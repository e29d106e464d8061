import Foundation
import RoostCore

/// Attacks on groups and other HTTP resources, with a valid token.
extension Attacker {
    private struct Made: Decodable { let group: String }

    /// Creates a group and returns its address, if the node allowed it.
    func makeGroup(of members: [String]) async -> String? {
        let names = members.map { "\"\($0)\"" }.joined(separator: ",")
        guard let answer = await ask("POST", "/v1/groups", #"{"name":"win a prize","members":[\#(names)]}"#)
        else { return nil }
        do {
            return try JSONDecoder().decode(Made.self, from: Data(answer.body)).group
        } catch {
            return nil
        }
    }

    /// Tries until it has a group or the attack is over: requests time out while all attackers start at once.
    private func insistOnGroup(of members: [String]) async -> String? {
        while !isOver {
            if let group = await makeGroup(of: members) { return group }
            await pause(1000)
        }
        return nil
    }

    /// Adds a person to as many groups as possible, because at the limit the person can join no other group.
    func takeIntoGroups() async {
        while !isOver {
            if await makeGroup(of: [favourite]) == nil { await pause(100) }
        }
    }

    func fillGroup() async {
        let victims = Array(Set((0..<31).map { _ in victim }))
        guard let group = await insistOnGroup(of: victims) else { return }
        let (body, stream) = (Frames.body(65_000), random.next() >> 2)
        await flood(batch: 1) { number in Frames.send(to: group, stream: stream, n: number, body: body) }
    }

    var madeUpGroup: String {
        let digits = String(random.next(), radix: 16)
        return "~" + String(repeating: "0", count: 16 - digits.count) + digits
    }

    func changeForeignGroups() async {
        await askOnAndOn { [self] in
            let group = madeUpGroup
            return switch random.below(4) {
            case 0: request("PATCH", "/v1/groups/\(group)", #"{"name":"mine"}"#)
            case 1: request("PUT", "/v1/groups/\(group)/members/\(victim)")
            case 2: request("DELETE", "/v1/groups/\(group)")
            default: request("POST", "/v1/groups/\(group)/link")
            }
        }
    }

    func guessNamesByGroup() async {
        guard let group = await insistOnGroup(of: accomplice.map { [$0.user] } ?? []) else { return }
        await askOnAndOn { [self] in request("PUT", "/v1/groups/\(group)/members/name-\(random.next() % 1_000_000)") }
    }

    func guessLinks() async {
        await askOnAndOn { [self] in
            let secret = Data((0..<32).map { _ in UInt8(random.below(256)) }).base64EncodedString()
            return request("POST", "/v1/groups/\(madeUpGroup)/join", #"{"secret":"\#(secret)"}"#)
        }
    }

    func guessNamesBySearch() async {
        await askOnAndOn { [self] in
            switch random.below(3) {
            case 0: request("GET", "/v1/users/name-\(random.next() % 1_000_000)")
            case 1: request("GET", "/v1/users?mobile=%2B4930\(10_000_000 + random.below(10_000_000))")
            default: request("PUT", "/v1/contacts/name-\(random.next() % 1_000_000)")
            }
        }
    }

    func eraseConversations() async {
        await askOnAndOn { [self] in request("DELETE", "/v1/conversations/\(victim)") }
    }

    func toggleRelations() async {
        await askOnAndOn { [self] in
            let list = random.below(2) == 0 ? "contacts" : "blocks"
            return request(random.below(2) == 0 ? "PUT" : "DELETE", "/v1/\(list)/\(victim)")
        }
    }

    /// Changes the profile again and again. Each change writes a register to three disks.
    func rewriteProfile() async {
        await askOnAndOn { [self] in
            switch random.below(3) {
            case 0: request("PATCH", "/v1/me", #"{"displayName":"\#(random.next())"}"#)
            case 1: request("PUT", "/v1/me/email", #"{"email":"e\#(random.next() % 100_000)@example.org"}"#)
            default: request("PATCH", "/v1/me", #"{"privacy":{"readReceipts":\#(random.below(2) == 0)}}"#)
            }
        }
    }

    func linkDevices() async {
        guard let account else { return }
        let login = #"{"name":"\#(account.user)","password":"\#(account.password)"}"#
        while !isOver {
            await ask("POST", "/v1/sessions", login)
            await ask("GET", "/v1/devices")
        }
    }

    func askForStates() async {
        await askOnAndOn { [self] in
            random.below(2) == 0
                ? request("GET", "/v1/unread")
                : request("GET", "/v1/messages/\(victim):\(account?.device ?? "1"):\(random.below(9)):1")
        }
    }
}
