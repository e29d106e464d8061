/// A rule about the text of a file. It is a value, so that a test can try it on other text.
struct Rule: Sendable, CustomStringConvertible {
    let name: String
    /// The reason for the rule, or what to do instead.
    let reason: String
    /// A regular expression that matches text which breaks the rule.
    let pattern: String

    init(_ name: String, _ reason: String, _ pattern: String) {
        self.name = name
        self.reason = reason
        self.pattern = pattern
    }

    var description: String { name }

    /// The lines that break the rule, counted from 1.
    func offences(_ code: SourceCode) throws -> [Int] {
        try LinePattern(pattern).lines(in: code.text)
    }

    /// Rules for all files under Sources.
    static let ofSources: [Rule] = [
        Rule("try?", "handle the error or pass it on; this drops it silently", #"\btry\?"#),
        Rule("try!", "an error would end the process", #"\btry!"#),
        Rule("force cast", "a wrong type would end the process", #"\bas!"#),
        Rule("force unwrap", "a nil would end the process", #"[\w)\]}"]!(?!=)"#),
        Rule("socket level", "use tcpOption: this sets SO_DEBUG, which needs root", #"\.socketOption\(\.tcp_"#),
        Rule("borrowed read", "make it @_transparent, or callers may use freed memory", #"^(?!.*@_trans).*\b_read\b"#),
        Rule("unlisted part", "add it to StoredKind, so that it is deleted and released", #"\.part\(""#),
    ]

    /// Rules for pure targets. Their runs must depend only on their input, so code here does not wait, lock, or read
    /// the environment.
    static let ofPureCode: [Rule] = [
        Rule("task", "the shell passes events to machines", #"\b(Task|TaskGroup|withTaskGroup|AsyncStream)\b"#),
        Rule("async", "machines return actions, they do not wait", #"\b(async|await)\b"#),
        Rule("actor", "machines are values", #"\bactor\s+[A-Z]|@(globalActor|MainActor)\b"#),
        Rule("lock", "machines are values with one owner", #"\b(Mutex|NSLock|NIOLock\w*|Atomic|pthread_\w+)\b"#),
        Rule("clock", "the time comes in as `now:`", #"\.now\b|\b(ContinuousClock|SuspendingClock|Date)\b"#),
        Rule("unseeded random", "randomness comes from a SeededRandom", #"\.random\((?!.*\busing:)|\.shuffled?\(\)"#),
        Rule("unseeded element", "randomness comes from a SeededRandom", #"\.randomElement\(\)"#),
        Rule("system randomness", "randomness comes from a SeededRandom", #"\bSystemRandomNumberGenerator\b"#),
        Rule("event loop", "use it only in shells", #"\b(EventLoop\w*|ByteBuffer|Channel\w*Context|Dispatch\w+)\b"#),
        Rule("unchecked", "share only values", #"@unchecked\b|\bnonisolated\(unsafe\)"#),
        Rule("print", "output is an action", #"\b(print|debugPrint|dump)\("#),
    ]
}
