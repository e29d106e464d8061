import RoostCore

func name(_ text: String) -> Address {
    guard let name = Address(text) else { preconditionFailure("\(text) is no user name") }
    return name
}
