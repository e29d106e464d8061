import ArgumentParser

/// The number of attackers, and their attacks.
struct HostileOptions: ParsableArguments {
    @Option(help: "Attackers with an account.")
    var accounts = 100

    @Option(help: "Attackers without an account.")
    var strangers = 200

    @Option(help: "Run only attacks with one of these texts in their names, separated by commas; --attacks lists all.")
    var only: String?

    @Flag(help: "Give the attackers the address of the honest people, as behind one router or proxy.")
    var oneAddress = false

    @Flag(help: "List the attacks and exit.")
    var attacks = false

    @Option(help: "Highest p99 with attackers, as a multiple of that without.")
    var ratioMax = 2.0

    @Option(help: "MiB by which attackers may raise a node's memory, and the size of its log.")
    var growthMax = 256

    /// Accounts that the attackers use besides their own.
    static let accomplices = 10

    func validate() throws {
        guard accounts >= 0, strangers >= 0, accounts + strangers >= 1, accounts + strangers <= 2000 else {
            throw ValidationError("--accounts and --strangers must be 1 to 2000 together")
        }
        guard ratioMax >= 1 else { throw ValidationError("--ratio-max must be at least 1") }
    }
}
