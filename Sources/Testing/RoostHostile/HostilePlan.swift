/// The plan for a group of hostile clients: nodes, accounts, victims and duration.
package struct HostilePlan: Codable, Sendable {
    /// A node's client port.
    package struct Node: Codable, Sendable {
        package var host: String
        package var port: Int

        package init(host: String, port: Int) {
            self.host = host
            self.port = port
        }

        /// The node's address in the form of a `Host` header.
        var authority: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
        /// Whether the node is on this machine's loopback, where clients can use any address of 127.0.0.0/8.
        var isLoopback: Bool { host.hasPrefix("127.") || host == "localhost" }
    }

    /// An attacker's account, with one device.
    package struct Account: Codable, Sendable {
        package var user: String
        package var password: String
        package var device: String
        package var token: String

        package init(user: String, password: String, device: String, token: String) {
            self.user = user
            self.password = password
            self.device = device
            self.token = token
        }
    }

    package var nodes: [Node]
    /// The accounts of the attackers; each runs one attack.
    package var accounts: [Account]
    /// Additional accounts that attackers use to fill their own mailboxes, or to add other people to a group.
    package var accomplices: [Account]
    /// The number of attackers without an account.
    package var strangers: Int
    /// The names of honest users. Attackers know them, as anybody may.
    package var victims: [String]
    package var seconds: Int
    package var seed: UInt64 = 1
    /// Runs only attacks whose name contains one of these texts; all attacks when empty.
    package var only: [String] = []
    /// Whether attackers share the address of honest clients, as behind one router or proxy. Otherwise each account has
    /// its own address, and twenty attackers without an account share one.
    package var sharesAddress = false

    package init(
        nodes: [Node], accounts: [Account], accomplices: [Account], strangers: Int, victims: [String], seconds: Int
    ) {
        self.nodes = nodes
        self.accounts = accounts
        self.accomplices = accomplices
        self.strangers = strangers
        self.victims = victims
        self.seconds = seconds
    }
}
