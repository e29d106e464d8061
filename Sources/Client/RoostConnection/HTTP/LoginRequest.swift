import Foundation

/// The body of `POST /v1/users` and `POST /v1/sessions`.
package struct LoginRequest: Encodable, Sendable {
    package let name: String
    package let password: String
    package let deviceName: String?
    package var session: Bool?
    package var device: String?
    package var signature: Data?
    package var replace: String?
    package var invitation: String?
    package var devicePass: String?

    package init(_ name: String, _ password: String, _ deviceName: String = "") {
        (self.name, self.password, self.deviceName) = (name, password, deviceName.isEmpty ? nil : deviceName)
    }
}
