import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostDevice
import RoostEncryption

/// The fields of all resources for keys. `Data` is written in base64.
private struct Fields: Codable {
    var entries: [Data]?
    var proofs: [String]?
    var entry: Data?
    var password: String?
    var prekey: Data?
    var device: String?
    var keys: Data?
    var request: Data?
    var answer: Data?
}

extension EncryptedSession.Answer {
    fileprivate init(_ failure: RoostClient.Failure) {
        switch failure {
        case .refused(let code, let text): self = .refused(code: code, text: text)
        case .wrongCredentials: self = .refused(code: "WRONG_CREDENTIALS", text: failure.description)
        default: self = .unavailable
        }
    }
}

/// The machine's HTTP requests.
extension RoostClient {
    func start(_ request: KeyRequest) {
        guard let link = network.link else { return }
        Task {
            let answer: EncryptedSession.Answer
            do throws(Failure) {
                answer = try await self.answer(to: request.kind)
            } catch {
                answer = EncryptedSession.Answer(error)
            }
            // With another link, the machine may be another one too.
            if network.link === link { backgroundStep { _ in machine?.answered(request, with: answer, now: now) } }
        }
    }

    private func answer(to question: EncryptedSession.Request) async throws(Failure) -> EncryptedSession.Answer {
        let password = deviceChanges.password
        switch question {
        case .fetchKeys(let user, let from):
            let option = machine?.encryption.needsPrekeys(of: user) == false ? "&prekeys=false" : ""
            let former: [String] = machine?.encryption.formerDevices(of: user).map { String($0) } ?? []
            let query: String =
                former.isEmpty ? "from=\(from)&proofs=true\(option)" : "formerDevices=\(former.joined(separator: ","))"
            let path: String = "/v1/users/\(user)/keys?\(query)"
            let shown: ProvenKeys = try await request(.GET, path, as: ProvenKeys.self)
            if shown.hasProofs { try read(shown.keep) }
            return .keys(shown.keys)
        case .fetchGroup(let group):
            return .members(try await request(.GET, "/v1/groups/\(group)", as: MembersAnswer.self))
        case .fetchGroups: return .groups(try await groups().compactMap { Address($0.id) })
        case .fetchPrivacy: return .privacy(isOpen: try await account().privacy.firstMessages == .everyone)
        case .fetchLink:
            let link = try await request(.GET, "/v1/me/link", as: Fields.self)
            guard let device = link.device.flatMap({ DeviceID($0) }), let keys = link.keys, let tag = link.request
            else { return .unavailable }
            return .link(device: device, keys: Array(keys), request: Array(tag), answer: link.answer.map { Array($0) })
        case .appendEntries(let entries, let index):
            let proofs: [String] = try read { try ProvenKeys.proofs(of: entries, in: $0) }
            let fields: Fields = Fields(entries: entries.map { Data($0) }, proofs: proofs, password: password)
            try await request(.PUT, "/v1/me/keys/\(index)", fields)
        case .beginIdentity(let entry):
            try await request(.POST, "/v1/me/identity", Fields(entry: Data(entry), password: password))
        case .uploadPrekey(_, let prekey): try await request(.PUT, "/v1/me/prekey", Fields(prekey: Data(prekey)))
        case .requestLink(let keys, let tag):
            try await request(.PUT, "/v1/me/link", Fields(keys: Data(keys), request: Data(tag)))
        case .answerLink(let device, let tag):
            try await request(.PUT, "/v1/me/link", Fields(device: String(device), answer: Data(tag)))
            deviceChanges.answered = device.rawValue
        }
        return .done
    }
}
