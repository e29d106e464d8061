import RoostCore

/// A machine that can run in a ``MachineHarness``.
protocol FuzzedMachine {
    /// What the machine asks its shell to do.
    associatedtype Action

    /// The entries that operators see: mailboxes, messages, operations or members.
    var entryCount: Int { get }

    /// Handles everything that is due.
    mutating func timerFired(now: Instant, into actions: inout [Action])

    /// Does what the shell does with an action, and passes the result to the machine. Whatever the machine sends or
    /// stores must be decodable.
    mutating func carryOut(_ action: Action, in shell: inout FuzzShell, into actions: inout [Action])
}

/// Passes events to a machine and carries out its actions. Traps if an event causes far more work or state than an
/// input of a few kilobytes can justify.
struct MachineHarness<Machine: FuzzedMachine> {
    private static var actionsMax: Int { 4096 }
    private static var outputBytesMax: Int { 1 << 20 }
    private static var entriesMax: Int { 2048 }

    private(set) var machine: Machine
    var shell: FuzzShell
    /// Whether the input has a bundle. The counts then include what its head claims, which takes no memory.
    var hasClaimedEntries: Bool = false

    init(_ machine: Machine, now: Instant) {
        self.machine = machine
        shell = FuzzShell(now: now)
    }

    /// Passes an event to the machine and carries out the resulting actions.
    mutating func step(_ event: (inout Machine, Instant, inout [Machine.Action]) -> Void) {
        var actions: [Machine.Action] = []
        event(&machine, shell.now, &actions)
        shell.outputBytes = 0
        var done = 0
        while done < actions.count {
            // Unlike `precondition`, `fatalError` prints its message in a release build.
            if actions.count > Self.actionsMax { fatalError("one event causes too many actions: \(actions.suffix(6))") }
            machine.carryOut(actions[done], in: &shell, into: &actions)
            done += 1
        }
        if shell.outputBytes > Self.outputBytesMax { fatalError("one event causes \(shell.outputBytes) bytes") }
    }

    /// Advances time, so that retries, timeouts and expiry happen.
    mutating func advanceTime(by pauses: [TimeSpan] = [100, 600, 2000, 6000, 31_000].map { .milliseconds($0) }) {
        if !hasClaimedEntries, machine.entryCount > Self.entriesMax {
            fatalError("the machine has grown to \(machine.entryCount) entries")
        }
        for pause in pauses {
            shell.now = shell.now + pause
            step { $0.timerFired(now: $1, into: &$2) }
        }
    }
}

/// Decodes a seed, or what a machine has sent or stored, and traps if that fails.
@discardableResult
func readBack<Value>(_ written: some Any, _ decode: () throws -> Value) -> Value {
    do {
        return try decode()
    } catch {
        fatalError("wrote an undecodable \(type(of: written)): \(error) in \(written)")
    }
}
