import RoostCore
import RoostRegisters
import RoostServerCore

extension Account {
    /// Decodes a register's value; `nil` if there is no account or this version cannot read it.
    init?(stored value: [UInt8]) {
        guard !value.isEmpty else { return nil }
        do throws(ByteReaderError) { self = try Account(decoding: value) } catch { return nil }
    }
}

extension People {
    /// Decodes the lists in a register's value; `nil` if this version cannot read them.
    init?(stored value: [UInt8]) {
        do throws(ByteReaderError) { self = try People(decoding: value) } catch { return nil }
    }
}

extension RegisterAnswer {
    /// The decided value; `nil` after a refusal or a failure.
    var decided: [UInt8]? { if case .value(let value) = self { value } else { nil } }
}
