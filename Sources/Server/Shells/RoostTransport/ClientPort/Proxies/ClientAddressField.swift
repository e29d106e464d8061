import HTTPTypes

/// The header in which the port passes a client's address to the resources. It replaces any such header from the
/// client.
package enum ClientAddressField {
    static let text = "roost-client-address"
    package static let name: HTTPField.Name = .known(text)
}

extension HTTPField.Name {
    package static func known(_ name: String) -> HTTPField.Name {
        guard let field = HTTPField.Name(name) else { preconditionFailure("\(name) is no name of a header field") }
        return field
    }
}
