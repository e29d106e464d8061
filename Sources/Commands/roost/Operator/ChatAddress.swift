import Foundation
import RoostAPI
import RoostConnection
import RoostCore
import RoostOperator

/// The URL at which people reach the service of an operator's node.
enum ChatAddress {
    /// `nil` if the node names none that works on this machine.
    static func of(_ node: NodeOption.Found) async -> String? {
        let url: String?
        do {
            let admin: NodeResources = node.access.resources(answerSeconds: 5)
            url = try await admin.get("/admin/v1/sign-up", as: SignUpAnswer.self).publicUrl
        } catch {
            return nil
        }
        // Release 0.7 does not tell.
        guard let url else { return node.clients.map { "http://\($0)" } }
        let isLoopback: Bool = URL(string: url)?.host.flatMap { IPAddress($0) }?.isLoopback == true
        return isLoopback && node.directory == nil ? nil : url
    }
}
