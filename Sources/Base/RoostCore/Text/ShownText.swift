/// The rule for texts that users choose and others see: a single visible line that does not affect the text around it.
public enum ShownText {
    /// Whether a text is valid. It has no control characters, line breaks or characters that change the writing
    /// direction, and it is either empty or visible.
    public static func allows(_ text: String) -> Bool {
        if text.utf8.allSatisfy({ $0 >= 0x20 && $0 < 0x7F }) {
            return text.isEmpty || text.utf8.contains { $0 != 0x20 }
        }
        let scalars = text.unicodeScalars
        return scalars.allSatisfy(allows) && scalars.contains(where: isVisible)
    }

    /// Whether a character is allowed in such a text.
    public static func allows(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.properties.generalCategory {
        case .control, .surrogate, .privateUse, .unassigned, .lineSeparator, .paragraphSeparator: false
        // Joiners are part of many scripts and of emoji, and tags are part of flags. The other characters of this class
        // hide or reorder text.
        case .format: scalar.value == 0x200C || scalar.value == 0x200D || (0xE0020...0xE007F).contains(scalar.value)
        default: true
        }
    }

    /// U+3164 HANGUL FILLER and U+2800 BRAILLE PATTERN BLANK are invisible too, although they are not spaces.
    private static func isVisible(_ scalar: Unicode.Scalar) -> Bool {
        let properties = scalar.properties
        return !properties.isWhitespace && !properties.isDefaultIgnorableCodePoint && scalar.value != 0x2800
    }
}

/// A user's display name, or empty.
public typealias DisplayName = CheckedText<DisplayNameRule>
/// The name that a user gives a device, or empty.
public typealias DeviceName = CheckedText<DeviceNameRule>
/// The name of a group. Never empty.
public typealias GroupName = CheckedText<GroupNameRule>
/// The id of a user's picture, or empty. Only clients know its meaning.
public typealias AvatarID = CheckedText<AvatarIDRule>

/// The rule of ``DisplayName``.
public enum DisplayNameRule: TextRule {
    /// The maximum length.
    public static var bytesMax: Int { Limits.displayNameBytesMax }
    /// Whether the text can be shown.
    public static func allows(_ text: String) -> Bool { ShownText.allows(text) }
}

/// The rule of ``DeviceName``.
public enum DeviceNameRule: TextRule {
    /// The maximum length.
    public static var bytesMax: Int { Limits.deviceNameBytesMax }
    /// Whether the text can be shown.
    public static func allows(_ text: String) -> Bool { ShownText.allows(text) }
}

/// The rule of ``GroupName``.
public enum GroupNameRule: TextRule {
    /// The maximum length.
    public static var bytesMax: Int { Limits.groupNameBytesMax }
    /// Whether the text can be shown and is not empty.
    public static func allows(_ text: String) -> Bool { !text.isEmpty && ShownText.allows(text) }
}

/// The rule of ``AvatarID``: printable ASCII without spaces.
public enum AvatarIDRule: TextRule {
    /// The maximum length.
    public static var bytesMax: Int { Limits.avatarBytesMax }
    /// Whether all characters are allowed.
    public static func allows(_ text: String) -> Bool { text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F } }
}
