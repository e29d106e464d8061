import RoostConsensus
import RoostCore

/// Stores a page of a user's device chain, or removes it because the account is being deleted.
public enum ChainPageChange: RegisterChange, Equatable, Sendable {
    /// Store the page.
    case put(ChainPage)
    /// Remove it.
    case clear

    /// Why a change was refused. The raw value goes through the register.
    public enum Refusal: UInt8, Error, Equatable, Sendable, CaseIterable {
        /// The register has a page of a later chain: this request is an old one.
        case outdated = 1
        /// The stored page could not be read.
        case unreadable = 2
    }

    /// Decides on the stored page; empty bytes mean that there is none.
    public func apply(to current: [UInt8]) -> RegisterDecision {
        guard case .put(let page) = self else { return current.isEmpty ? .keep : .write([]) }
        do throws(ByteReaderError) {
            if !current.isEmpty, try ChainPage(decoding: current).chain > page.chain {
                return .refuse(reason: Refusal.outdated.rawValue)
            }
            let value = page.encode()
            return value == current ? .keep : .write(value)
        } catch {
            return .refuse(reason: Refusal.unreadable.rawValue)
        }
    }
}
