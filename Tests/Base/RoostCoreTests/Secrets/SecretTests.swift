import RoostCore
import Testing

@Suite struct SecretTests {
    private let first = String(repeating: "0b", count: 32)
    private let second = String(repeating: "C4", count: 32)

    private func keyring(_ text: String) throws -> Keyring { try Keyring(decoding: Array(text.utf8)) }

    @Test func `a key file may have comments, empty lines and the line ends of Windows`() throws {
        let keys = try keyring("# ours\r\n\r\n \(first)\r\n\(second) # next")
        #expect(try keys.keys == [keyring(first).active, keyring(second).active])
        #expect(try Keyring(decoding: keys.encode()) == keys)
    }

    @Test func `a wrong key file is refused with the reason`() throws {
        let id = try keyring(first).active.id
        let four = (1...4).map { String(repeating: "\($0)", count: 64) }.joined(separator: "\n")
        #expect(throws: Keyring.Fault.empty) { try keyring("# nothing\n") }
        #expect(throws: Keyring.Fault.malformed(line: 2)) { try keyring("\(first)\n\(second.dropLast())") }
        #expect(throws: Keyring.Fault.malformed(line: 1)) { try keyring("\(first)x") }
        #expect(throws: Keyring.Fault.duplicate(id)) { try keyring("\(first)\n\(first)") }
        #expect(throws: Keyring.Fault.tooMany) { try keyring(four) }
    }

    @Test func `printing a key shows only its id`() throws {
        let keys = try keyring(second)
        var text = "\(keys) \(String(reflecting: keys))"
        dump(keys, to: &text)
        #expect(text.contains("\(keys.active.id)"))
        #expect(!text.contains("c4c4") && !text.contains("196, 196") && !text.contains("- 196\n"))
    }
}
