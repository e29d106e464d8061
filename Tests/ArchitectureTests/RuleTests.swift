import Testing

/// Tests the rules with code that breaks them and with code that does not.
@Suite struct RuleTests {
    static let rules = Rule.ofSources + Rule.ofPureCode

    static let offending: [(rule: String, code: String)] = [
        ("try?", "let value = try? read()"),
        ("try!", "let value = try! read()"),
        ("force cast", "let node = thing as! Node"),
        ("force unwrap", "let first = list.first!"),
        ("force unwrap", "let name = names[key]!.text"),
        ("force unwrap", "call()!"),
        ("force unwrap", #"let text = "\(name!)""#),
        ("socket level", "bootstrap.channelOption(.socketOption(.tcp_nodelay), value: 1)"),
        ("borrowed read", "@inline(__always) _read { yield entries[index] }"),
        ("unlisted part", #"let address = user.part("colour")"#),
        ("task", "Task { run() }"),
        ("async", "func run() async {"),
        ("async", "let value = await run()"),
        ("actor", "public actor Store {"),
        ("lock", "let state: Mutex<Int>"),
        ("clock", "let start = ContinuousClock.now"),
        ("clock", "start = .now"),
        ("unseeded random", "let number = Int.random(in: 0..<9)"),
        ("unseeded random", "let order = list.shuffled()"),
        ("unseeded random", "list.shuffle()"),
        ("unseeded element", "let one = list.randomElement()"),
        ("system randomness", "var generator = SystemRandomNumberGenerator()"),
        ("event loop", "let loop: any EventLoop"),
        ("event loop", "var buffer = ByteBuffer()"),
        ("unchecked", "final class Box: @unchecked Sendable {}"),
        ("print", "print(value)"),
    ]

    @Test(arguments: offending)
    func `a rule finds code that breaks it`(name: String, code: String) throws {
        let found = try RuleTests.rules.filter { try $0.name == name && $0.offences(SourceCode("\n" + code)) == [2] }
        #expect(found.count == 1, "\(name): \(code)")
    }

    @Test(arguments: [
        "// Task, try! and first! in a comment",
        "/* try? /* nested */ await */ let done = true",
        #"let text = "a Task that says try! and print(x)""#,
        ##"let raw = #"call()! "quoted" try?"#"##,
        "let text = \"\"\"\n    Task { await run()! }\n    \"\"\"",
        #"let text = "an escaped quote \" then Task""#,
        "if !isDone, left != right { return }",
        "func step(now: Instant) { deadline = now + span }",
        "let number = Int.random(in: 0..<9, using: &random)",
        "@_transparent _read { yield entries[index] }",
        "let kept = try read()",
        "let other = a ? b : c",
    ])
    func `a rule accepts code that does not break it`(code: String) throws {
        for rule in RuleTests.rules { #expect(try rule.offences(SourceCode(code)) == [], "\(rule.name): \(code)") }
    }

    @Test func `all forms of imports are found`() {
        let code = SourceCode(
            """
            import Foundation
            public import NIOCore
            @preconcurrency import Dispatch
            import struct RoostCore.Instant
            // import Hidden
            let text = "import Quoted"
            """)
        #expect(code.imports.map(\.module) == ["Foundation", "NIOCore", "Dispatch", "RoostCore"])
        #expect(code.imports.map(\.line) == [1, 2, 3, 4])
    }
}
