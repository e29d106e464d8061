import RoostRegisters

extension RegisterAnswer {
    /// The value, or the error for the client. `refusal` maps a refused change to that error.
    func value(refusal: (UInt8) -> Denial = { _ in .internalError }) throws(Denial) -> [UInt8] {
        switch self {
        case .value(let value): return value
        case .refused(let reason): throw refusal(reason)
        case .unavailable: throw .unavailable
        case .outcomeUnknown: throw .outcomeUnknown
        }
    }
}

/// Decodes or encodes a stored value. A failure is the node's fault.
func coded<Value>(_ work: @autoclosure () throws -> Value) throws(Denial) -> Value {
    do {
        return try work()
    } catch {
        throw .internalError
    }
}
