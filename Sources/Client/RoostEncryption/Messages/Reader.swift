import RoostCore

/// A device that reads messages.
public struct Reader: Hashable, Comparable, Sendable {
    /// The account.
    public let user: UserName
    /// One of the account's devices.
    public let device: DeviceID

    /// Creates a reader.
    public init(user: UserName, device: DeviceID) {
        self.user = user
        self.device = device
    }

    /// Sorts by user, then by device.
    public static func < (left: Reader, right: Reader) -> Bool {
        (left.user, left.device) < (right.user, right.device)
    }

    /// Stands for all devices of a group's member, because the sender may not know them all.
    static func anyDevice(of user: UserName) -> Reader { Reader(user: user, device: 0) }
}
