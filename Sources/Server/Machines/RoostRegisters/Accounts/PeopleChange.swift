import RoostConsensus
import RoostCore
import RoostServerCore

/// A change to a user's contact and block lists, as a value that can be sent and retried.
public enum PeopleChange: RegisterChange, Equatable, Sendable {
    /// Add a user to a list.
    case add(UserName, People.List)
    /// Remove a user from a list.
    case remove(UserName, People.List)
    /// Allow a user to write, whatever the settings say. The time is that of the change.
    case accept(UserName, at: WallTime)
    /// Refuse everything from a user until this time.
    case decline(UserName, until: WallTime)
    /// Make a user a stranger, because its name is given out again.
    case forget(UserName)

    /// Why a change was refused. The raw value goes through the register.
    public enum Refusal: UInt8, Error, Equatable, Sendable, CaseIterable {
        /// The list has reached its maximum length.
        case full = 1
        /// The stored lists could not be read.
        case unreadable = 2
    }

    /// Decides on the stored lists; empty bytes mean that they are empty.
    public func apply(to current: [UInt8]) -> RegisterDecision {
        do throws(ByteReaderError) {
            var people = try People(decoding: current)
            switch self {
            case .add(let name, let list):
                guard people.add(name, to: list) else { return .refuse(reason: Refusal.full.rawValue) }
            case .remove(let name, let list): people.remove(name, from: list)
            case .accept(let name, let time):
                guard people.accept(name, at: time) else { return .refuse(reason: Refusal.full.rawValue) }
            case .decline(let name, let time):
                guard people.decline(name, until: time) else {
                    return .refuse(reason: Refusal.full.rawValue)
                }
            case .forget(let name): people.forget(name)
            }
            let value = people == People() ? [] : people.encode()
            return value == current ? .keep : .write(value)
        } catch {
            return .refuse(reason: Refusal.unreadable.rawValue)
        }
    }
}
