/// The progress of logging in, linking and changing the account's devices, for the calls that wait for it.
struct DeviceChanges {
    enum Link: Equatable {
        case offered
        case failed(String)
    }

    var isLoggingIn = false
    var needsLink = false
    var link: Link?

    var isChanging = false
    /// Kept in memory only, and only during a change.
    var password: String?
    var outcome: Result<Void, RoostClient.Failure>?
    /// The device whose request this one has answered last. It may have been in the chain before.
    var answered: RoostClient.Device.ID?

    /// The nodes no longer have this device's request. A device can be added only once.
    mutating func endLink(isAdded: Bool) {
        link = .failed(
            isAdded
                ? "this device was added, but the confirmation is lost: log out, log in, and link it again"
                : "no device has taken the code in time: start linking again")
    }
}
