import RoostConnection
import RoostCore

/// The account of a directory. The history outlives the keys, and the keys outlive the token.
struct Login {
    /// The account whose history this is.
    var owner: String?
    /// The device whose keys are stored.
    var device: DeviceID?
    var token: String?
    /// Lets the next login go ahead of strangers who guess passwords. It opens nothing, and outlives the keys.
    var pass: String?

    init(owner: String? = nil, device: DeviceID? = nil, token: String? = nil, pass: String? = nil) {
        self.owner = owner
        self.device = device
        self.token = token
        self.pass = pass
    }

    init(_ history: History) throws {
        owner = try history.value(String.self, named: History.ownerName)
        device = try history.value(DeviceID.self, named: "device")
        token = try history.value(String.self, named: "token")
        pass = try history.value(String.self, named: "devicePass")
    }

    func save(in history: History) throws {
        try history.setValue(owner, named: History.ownerName)
        try history.setValue(device, named: "device")
        try history.setValue(token, named: "token")
        try history.setValue(pass, named: "devicePass")
    }

    var credentials: Credentials? {
        guard let owner, let device, let token else { return nil }
        return Credentials(user: owner, device: device, token: token)
    }
}
