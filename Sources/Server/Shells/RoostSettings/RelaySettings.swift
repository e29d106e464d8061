import RoostStorage

/// The TURN server that relays calls.
public struct RelaySettings: Equatable, Sendable {
    /// Its addresses, by RFC 7065; empty for none.
    public var urls: [String] = []
    /// The file with coturn's `static-auth-secret`.
    public var secretFile = ""

    func check() throws(SettingsError) {
        guard urls.isEmpty == secretFile.isEmpty else { throw .incomplete("--turn-urls, --turn-secret") }
    }

    /// Reads the secret. Each login lets its user try guesses at it, so a short one is refused.
    public func secret() throws -> String {
        let file = KeyFile(secretFile)
        let text: String = try file.text(isSecret: true)
        guard (16...200).contains(text.utf8.count), text.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }),
            !text.hasPrefix("static-auth-secret")
        else { throw file.failure("it must hold only the secret: 16 to 200 ASCII characters without spaces") }
        return text
    }
}
