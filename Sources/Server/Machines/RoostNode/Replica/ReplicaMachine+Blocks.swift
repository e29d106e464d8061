import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostServerCore

/// Messages from blocked senders and from senders whose request was declined.
///
/// A replica that knows of a block refuses the messages and says why. It may be out of date, or know a change that was
/// never decided, so it drops nothing on its own. The gateway reads the decided list and tells the owners to skip these
/// numbers. The stream therefore continues behind them when the block ends.
extension ReplicaMachine {
    /// Handles a new value of a user's contact and block lists.
    mutating func takePeople(_ key: Address, of slot: Slot, _ value: [UInt8], into actions: inout [ShardAction]) {
        guard let user = key.user(ofPart: .people)?.user else { return }
        do throws(ByteReaderError) {
            let people = try People(decoding: value)
            let index = enter(Address(user), of: slot)
            let wasOpen = entries.values[index].isOpen
            var consent = entries.values[index].mailbox.consent
            consent.owner = user
            consent.people = people
            setConsent(consent, at: index, into: &actions)
            if wasOpen != entries.values[index].isOpen { sendSettings(at: index, wasOpen: wasOpen, into: &actions) }
        } catch {
            // Written by a later version: keep the known lists.
        }
    }
}

extension ReplicaMachine {
    /// Why this entry accepts nothing of a batch; `nil` if it may accept it.
    func refusal(of batch: ReplicaRequest.Replicate, at entry: Int) -> GatewayReply.Refusal? {
        if entries.values[entry].accountState.isGone { return .unknownUser }
        // Copies are not counted as unread, not erased and not affected by blocks, so only the user may write them.
        if batch.key.isCopy, batch.sender != batch.recipient { return .notAClientStream }
        guard !entries.values[entry].mailbox.consent.isOpen, let first = batch.messages.first else { return nil }
        let isRefused = entries.values[entry].mailbox.consent.refuses(
            batch.sender, at: first.sentAt)
        return isRefused ? .blocked : nil
    }
}
