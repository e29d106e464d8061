import ArgumentParser
import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore

/// Finds the stored session of a user, or logs in at a node to create one.
struct ChatAccess {
    let user: Address
    let nodes: [NodeAddress]
    let givenPassword: String?
    let isNewAccount: Bool
    /// A device to log out in exchange for this one.
    let replaced: DeviceID?

    /// The user's store for the cluster of these nodes. If no node answers, the only store of that user on this
    /// machine.
    func openStore() async throws -> ChatStore {
        let directory = ChatStore.directory()
        var failure: ClientError?
        for node in nodes {
            do {
                let cluster = try await clusterName(node)
                return try ChatStore(path: "\(directory)/\(user)@\(cluster).json")
            } catch let error as ClientError {
                failure = error
            }
        }
        let known = ChatStore.names(in: directory).filter { $0.hasPrefix("\(user)@") }
        if known.count == 1 { return try ChatStore(path: "\(directory)/\(known[0])") }
        throw failure ?? ClientError.invalidAddress("")
    }

    /// A session from the first node that answers.
    func credentials() async throws -> Credentials {
        let password = try Password.find(givenPassword, prompt: "Password of \(user): ")
        var failure: ClientError?
        for node in nodes {
            let resources = NodeResources(node)
            do throws(ClientError) {
                return isNewAccount
                    ? try await resources.register(user.text, password: password)
                    : try await resources.logIn(user.text, password: password, replacing: replaced)
            } catch {
                switch error {
                case .unreachable, .timedOut, .connectionLost: failure = error
                case .refused(_, 409, _, _) where isNewAccount:
                    throw ChatFailure("\(user) already has an account: to log in, leave out --register")
                case .refused(_, 401, _, _):
                    throw ChatFailure("wrong password or unknown user: to create the account, add --register")
                case .refused(_, _, "TOO_MANY_DEVICES", let text):
                    throw ChatFailure(
                        "\(text.escapedForTerminal)\nto log one of them out, add --replace and its number")
                case .refused, .malformedAnswer, .invalidAddress: throw error
                }
            }
        }
        throw failure ?? ClientError.invalidAddress("")
    }

    /// The cluster's id. Clusters that used the same address one after the other have different ones.
    private func clusterName(_ node: NodeAddress) async throws(ClientError) -> String {
        struct Readiness: Decodable {
            let cluster: String?
            let reasons: [String]
        }
        let answer = try await NodeResources(node).request(.GET, "/readyz")
        let readiness: Readiness
        do {
            readiness = try JSONDecoder().decode(Readiness.self, from: Data(answer.body))
        } catch {
            throw .malformedAnswer(url: node.description, reason: "this is not a Roost node")
        }
        guard let cluster = readiness.cluster else {
            throw .refused(
                url: node.description, status: answer.status, code: "NOT_READY",
                text: readiness.reasons.joined(separator: "; "))
        }
        return cluster
    }
}
