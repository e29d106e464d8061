import ArgumentParser
import RoostOperator

/// `roost add`
struct AddCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Add waiting nodes to the cluster.",
        discussion: """
            First start the node, with nodes of the cluster as its seeds. It waits, and `roost status` shows it. This \
            command prints what would move, asks for confirmation and shows the progress. The new node gets an equal \
            share of the slots, and data moves only to it. The cluster keeps serving, and no sent message is lost if \
            nodes die during the move.

            Ctrl-C ends this command, not the move. `roost rebalance` shows the move from any node, `roost rebalance \
            pause` pauses it, `roost rebalance abort` removes the new node again.

            Grow from one node to three in one change, `roost add n2 n3`: a cluster of two stops if either fails.
            """)

    @Argument(help: "The node's name, as in roost node --name.")
    var name: String
    @Argument(help: "More nodes to add in the same change.")
    var others: [String] = []
    @OptionGroup var node: NodeOption
    @OptionGroup var options: ChangeOptions

    func run() async throws {
        let words: [Substring] = ([name] + others).flatMap { $0.split { $0 == "," || $0.isWhitespace } }
        let names: [String] = Set(words.map { $0.lowercased() }).sorted()
        try await RingChanger(node: node, options: options).run(.add(names.isEmpty ? [name] : names))
    }
}

/// `roost remove`
struct RemoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Move everything off a node, then remove it from the cluster.",
        discussion: """
            The node serves until its last slot has moved. Until then `roost rebalance abort` or `roost add NAME` \
            keeps it. It then disconnects its clients, waits until the others have its files, and exits with code 0. \
            Afterwards its data directory is useless: a removed node refuses to start with it. \
            For a dead node, use `roost forget`.
            """)

    @Argument(help: "The node's name.")
    var name: String
    @OptionGroup var node: NodeOption
    @OptionGroup var options: ChangeOptions

    func run() async throws {
        try await RingChanger(node: node, options: options).run(.remove(name.lowercased()))
    }
}

/// `roost replace`
struct ReplaceCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replace", abstract: "Replace a node by a waiting one.",
        discussion: """
            All data of OLD moves to NEW, and nothing else moves. If OLD is alive, it exits once the others have its \
            files. If OLD is dead, NEW copies the data from the other owners. First start NEW with an empty data \
            directory; it waits. If OLD is dead, NEW may have the same name: `roost replace n3 n3`.
            """)

    @Argument(help: "The member to replace.")
    var old: String
    @Argument(help: "The waiting node that replaces it.")
    var new: String
    @OptionGroup var node: NodeOption
    @OptionGroup var options: ChangeOptions

    func run() async throws {
        try await RingChanger(node: node, options: options).run(.replace(old.lowercased(), with: new.lowercased()))
    }
}

/// `roost forget`
struct ForgetCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "forget", abstract: "Remove a node that is dead for good.",
        discussion: """
            The other owners copy its slots to the remaining nodes. Nothing is lost while each slot has a majority of \
            its owners. Do not forget a node that will come back: it catches up by itself.

            Use --accept-loss for slots that lost the disks of two of their three owners. They are unavailable, \
            because nobody can know what the lost disks held. With --accept-loss they continue with the remaining \
            copies. Data that was only on the lost disks is gone, including accounts and messages confirmed as `sent`. \
            The last changes may be undone, such as a disabled account or the removal from a group. The plan says how \
            many slots are affected.

            Name all nodes whose disks are gone. If they include a majority of the voters, the remaining voters decide \
            alone; if no voter remains, one member decides. Make sure that the lost nodes are stopped: everything is \
            lost that a node acknowledges while the others cannot see it.
            """)

    @Argument(help: "The node's name; with --accept-loss, all nodes whose disks are gone.")
    var names: [String]
    @Flag(help: "Give up data that was only on the disks of these nodes.")
    var acceptLoss = false
    @OptionGroup var node: NodeOption
    @OptionGroup var options: ChangeOptions

    func run() async throws {
        let names: [String] = self.names.map { $0.lowercased() }
        guard acceptLoss || names.count == 1 else {
            throw ValidationError("forget one node at a time: wait until its data has been copied to others")
        }
        try await RingChanger(node: node, options: options).run(acceptLoss ? .acceptLoss(names) : .forget(names[0]))
        if acceptLoss, !options.detach { try await LossesCommand.awaitLostOwners(at: node) }
    }
}
