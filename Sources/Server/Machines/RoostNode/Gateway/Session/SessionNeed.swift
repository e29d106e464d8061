import RoostCore
import RoostFrames
import RoostRegisters
import RoostSession

/// What a session asks of its gateway after an event, beyond the actions of its machine.
package enum SessionNeed: Sendable {
    /// Ask a majority of the owners about a stream.
    case ask(GatewayCall.Purpose)
    /// Send a batch to the owners of a mailbox.
    case send(GatewayCall.Batch)
    /// Give up a stream's current batch.
    case fail(OutboundKey, String, code: ErrorCode = .unavailable, at: StreamNumber? = nil)
    case read(Address, SessionRead)
    /// Read the register after the next tick.
    case readLater(Address, SessionRead)
    indirect case change(Address, StoredChange, SessionRead)
    /// Writing to somebody accepts them: their answer is not a message request, whatever the settings say.
    ///
    /// The message does not wait for this. If the answer arrives first, it waits as a request until the acceptance is
    /// decided. If the node dies in between, the person has to accept the request by hand.
    case accept(Address)
    /// Send the receipts that were held back while the user was hiding.
    case reportWithheld
}

/// Why a session reads or changes a register.
package enum SessionRead: Equatable, Sendable {
    /// The privacy settings may have changed.
    case settings
    /// The same, after the account has said this.
    case people(SessionPrivacy.Settings)
    /// An owner reports a new token for the device. The change may not have been decided.
    case token
    /// The user writes to this person and thereby accepts them.
    case acceptance(of: Address)
    /// The session opens a stream to a group, or queries its state.
    case sender(OutboundKey, query: UInt64?)
    /// A group has refused the stream. After the deadline, the client is told that the outcome is unknown.
    case removal(OutboundKey, deadline: Instant)
}
