import RoostCore

/// A decoded ``RegisterAnswer`` about a user's account.
public enum AccountAnswer: Equatable, Sendable {
    /// The current account; `nil` if there is none.
    case account(Account?)
    /// The stored account forbids the change.
    case refused(AccountChange.Refusal)
    /// No majority of the owners answered. Nothing was changed.
    case unavailable
    /// No majority of the owners answered in time. The change may or may not have been made.
    case outcomeUnknown

    /// Decodes an answer.
    public init(_ answer: RegisterAnswer) {
        switch answer {
        case .value(let value) where value.isEmpty: self = .account(nil)
        case .value(let value):
            do throws(ByteReaderError) {
                self = .account(try Account(decoding: value))
            } catch {
                self = .refused(.unreadable)
            }
        case .refused(let reason): self = .refused(AccountChange.Refusal(rawValue: reason) ?? .unreadable)
        case .unavailable: self = .unavailable
        case .outcomeUnknown: self = .outcomeUnknown
        }
    }
}
