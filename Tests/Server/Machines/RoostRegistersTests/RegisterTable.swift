import RoostConsensus
import RoostCore
import RoostRegisters

/// Registers without a cluster. Each request is carried out at once, which gives the same guarantee as real registers:
/// linearizability.
struct RegisterTable: Equatable {
    var values: [Address: [UInt8]] = [:]

    mutating func perform(_ request: RegisterRequest) -> RegisterAnswer {
        switch request {
        case .inRegion, .locate:
            return .unavailable
        case .read(let address):
            return .value(values[address] ?? [])
        case .change(let address, let change):
            switch change.apply(to: values[address] ?? []) {
            case .write(let value):
                values[address] = value
                return .value(value)
            case .keep:
                return .value(values[address] ?? [])
            case .refuse(let reason):
                return .refused(reason: reason)
            }
        }
    }

    func account(_ name: UserName) throws -> Account {
        try Account(decoding: values[Address(name)] ?? [])
    }

    func holder(of handle: Handle) throws -> HandleHolder? {
        let value = values[handle.address] ?? []
        return value.isEmpty ? nil : try HandleHolder(decoding: value)
    }
}
