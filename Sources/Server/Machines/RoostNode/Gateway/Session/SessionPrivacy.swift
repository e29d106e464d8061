/// What a gateway knows of the privacy settings of a session's user.
///
/// Owners send hints, which may be out of date or never decided. A hint to hide counts at once. Everything else counts
/// only after the gateway has read the decided settings.
package struct SessionPrivacy: Sendable {
    package struct Settings: Hashable, Sendable {
        /// Whether the person shares read receipts. If not, they do not see those of others either.
        var sharesReads = true
        /// Whether everybody may learn when a device stores a message. If not, the owners send the receipts.
        package var isOpen = true
    }

    package private(set) var settings: Settings
    /// The hints since the current read began; `nil` while nothing is read.
    private var laterHints: Set<Settings>?

    package init() { self.init(Settings()) }

    init(_ settings: Settings) {
        self.settings = settings
    }

    /// Handles a hint. Returns whether to read the settings.
    package mutating func hinted(_ hint: Settings) -> Bool {
        defer { if !hint.isOpen { settings.isOpen = false } }
        guard laterHints?.insert(hint) == nil, hint != settings else { return false }
        laterHints = []
        return true
    }

    /// Handles the decided account. The lists of people, which may take longer, say nothing about read receipts.
    mutating func accountRead(sharesReads: Bool) { settings.sharesReads = sharesReads }

    /// Handles the end of a read; `nil` if it has failed. Returns whether to read again.
    package mutating func read(_ decided: Settings?) -> Bool {
        guard let decided, laterHints?.subtracting([decided]).isEmpty != false else {
            laterHints = []
            return true
        }
        (settings, laterHints) = (decided, nil)
        return false
    }
}
