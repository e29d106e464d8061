/// One way to misuse a node.
struct Attack: Sendable {
    let name: String
    let run: @Sendable (Attacker) async -> Void

    init(_ name: String, _ run: @escaping @Sendable (Attacker) async -> Void) {
        self.name = name
        self.run = run
    }

    /// Attacks with an account.
    static let ofAccounts: [Attack] = [
        // Other people's mailboxes
        Attack("a stream for each message") { await $0.openStreams() },
        Attack("small messages") { await $0.fillMailbox(bytes: 1) },
        Attack("large messages") { await $0.fillMailbox(bytes: 65_000) },
        Attack("messages that expire at once") { await $0.sendShortLived() },
        Attack("gaps and reused numbers") { await $0.sendOutOfOrder() },
        Attack("edge numbers") { await $0.sendEdgeNumbers() },
        Attack("forged receipts") { await $0.forgeReceipts() },
        Attack("edits of others' messages") { await $0.editOthers() },
        Attack("stream queries") { await $0.query() },
        // Connections
        Attack("never reads") { await $0.neverRead() },
        Attack("reads slowly") { await $0.readSlowly() },
        Attack("writes slowly") { await $0.writeSlowly() },
        Attack("truncated frames") { await $0.cutFrames() },
        Attack("fragments and lengths") { await $0.breakFraming() },
        Attack("pings") { await $0.ping() },
        Attack("reconnects again and again") { await $0.reconnect() },
        Attack("all limits at once") { await $0.reachLimits() },
        // Presence
        Attack("watches unknown people") { await $0.watchStrangers() },
        Attack("types to unknown people") { await $0.typeToStrangers() },
        // Groups
        Attack("unwanted groups") { await $0.takeIntoGroups() },
        Attack("large messages to a group") { await $0.fillGroup() },
        Attack("changes to unknown groups") { await $0.changeForeignGroups() },
        Attack("names guessed through a group") { await $0.guessNamesByGroup() },
        Attack("guessed link secrets") { await $0.guessLinks() },
        // Resources
        Attack("names guessed by search") { await $0.guessNamesBySearch() },
        Attack("erased conversations") { await $0.eraseConversations() },
        Attack("contacts and blocks") { await $0.toggleRelations() },
        Attack("own profile") { await $0.rewriteProfile() },
        Attack("endless devices") { await $0.linkDevices() },
        Attack("unread messages and message status") { await $0.askForStates() },
        Attack("tiny files") { await $0.uploadTinyFiles() },
        Attack("every route with a token") { await $0.tryEveryRoute() },
    ]

    /// Attacks without an account.
    static let ofStrangers: [Attack] = [
        Attack("idle after one request") { await $0.sit() },
        Attack("sends nothing") { await $0.sendNothing() },
        Attack("slow head") { await $0.sendHeadSlowly() },
        Attack("huge head") { await $0.sendHugeHead() },
        Attack("pipelining") { await $0.pipeline() },
        Attack("endless body") { await $0.promiseBody() },
        Attack("odd JSON") { await $0.sendOddJSON() },
        Attack("passwords for made-up names") { await $0.logInAsNobody() },
        Attack("passwords for known names") { await $0.logInAsVictim() },
        Attack("names of combining marks") { await $0.logInWithMarks() },
        Attack("new accounts") { await $0.signUp() },
        Attack("upgrade without hello") { await $0.upgradeAndWait() },
        Attack("broken connections") { await $0.connectAndBreak() },
        Attack("operators' paths") { await $0.tryOperatorsPaths() },
        Attack("random bytes") { await $0.sendRandomBytes() },
        Attack("metrics and health") { await $0.askForMetrics() },
        Attack("every route without a token") { await $0.tryEveryRoute() },
    ]
}
