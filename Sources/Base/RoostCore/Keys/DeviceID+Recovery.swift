extension DeviceID {
    /// The high half of the id under which a recovery code stands in a device chain: "code" in ASCII.
    public static let recoveryMark: UInt64 = 0x636F_6465

    /// Whether this entry of a chain is a recovery code. It has no login and no mailbox, and reads no messages.
    public var isRecoveryCode: Bool { rawValue >> 32 == DeviceID.recoveryMark }
}
