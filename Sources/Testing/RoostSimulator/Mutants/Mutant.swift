/// A rule that is broken on purpose, to prove that the simulator notices. Production code knows nothing of mutants:
/// each one tampers with the input or output of a machine, as if the rule did not exist.
public enum Mutant: String, CaseIterable, Sendable {
    /// A replica answers when the log has written a record, not when it has synced it.
    case answerBeforeSync = "answer-before-sync"
    /// A refused append counts as a successful one.
    case refusalIsDurable = "refusal-is-durable"
    /// A gateway counts one owner's answer twice.
    case minorityCounts = "minority-counts"
    /// A restarted node forgets what its acceptors promised and accepted.
    case votesForgotten = "votes-forgotten"
    /// An acceptor that has promised a higher ballot accepts a lower one.
    case promiseBroken = "promise-broken"
    /// A reader of a register gets a value that is not on disk yet.
    case readBeforeSync = "read-before-sync"
    /// A reader of a register trusts the first owner that answers.
    case readFromOne = "read-from-one"
    /// A watermark is one above what the device has stored.
    case watermarkAbove = "watermark-above"
    /// The gateway does not hold a message back until its predecessor arrives.
    case noHoldForPredecessor = "no-hold-for-predecessor"
    /// A repeated message is not marked as a retry.
    case retryNotMarked = "retry-not-marked"
    /// A gateway does not subscribe again after a link has reconnected.
    case subscriptionLost = "subscription-lost"
    /// A gateway subscribes once after a link has reconnected, even if it gets no answer.
    case subscribedOnce = "subscribed-once"
    /// Owners that do not push messages do not report their numbers either.
    case numbersNotReported = "numbers-not-reported"
    /// A gap is never filled from the other owners.
    case gapNotRepaired = "gap-not-repaired"
    /// Acks reach only one owner.
    case acknowledgedAtOne = "acknowledged-at-one"
    /// An unreadable body is delivered as an empty one.
    case unreadableIsEmpty = "unreadable-is-empty"
    /// A segment is deleted without moving its live records.
    case cleanWithoutMoving = "clean-without-moving"
    /// A message goes to a random session of the node.
    case wrongSession = "wrong-session"
    /// A receipt is one above what was delivered.
    case receiptAbove = "receipt-above"
    /// A device never gets the receipts that it missed while it was away.
    case receiptsNotReportedAgain = "receipts-not-reported-again"
    /// Owners ignore which receipts a device has confirmed.
    case knownNotTaken = "known-not-taken"
    /// Owners treat every message with a lifetime as expired.
    case expiredEarly = "expired-early"
    /// Owners expire messages without telling the senders.
    case expiryNotReported = "expiry-not-reported"
    /// Nodes treat everybody as somebody who shares read receipts.
    case readsShownToAll = "reads-shown-to-all"
    /// A ring is adopted before it is on disk.
    case ringBeforeSync = "ring-before-sync"
    /// A replica serves requests with any slot version.
    case noFence = "no-fence"
    /// A slot changes owners before the new owner has all data.
    case commitBeforeMerge = "commit-before-merge"
    /// A new owner treats the first copy that it gets as complete; an owner that stays treats its own so.
    case snapshotFromOneOwner = "snapshot-from-one-owner"
    /// While a slot moves, any two answers from its current and next owners are enough.
    case anyTwoOfBoth = "any-two-of-both"
    /// A next owner reports a slot when the last record of its copy is written, not when it is synced.
    case mergeReportedBeforeSync = "merge-reported-before-sync"
    /// A leaving owner deletes its copy as soon as the slot begins to move.
    case oldCopyDroppedAtOnce = "old-copy-dropped-at-once"
    /// A restarted voter forgets its promises and votes on the next ring.
    case epochVoteForgotten = "epoch-vote-forgotten"
    /// Slots with a damaged log are served as if they were complete.
    case quarantineIgnored = "quarantine-ignored"
    /// A node calls a slot repaired without fetching the messages whose heads it still has.
    case damageMisplaced = "damage-misplaced"
    /// The check of the log before a change of the ring is answered without reading.
    case checkWithoutReading = "check-without-reading"
    /// A node serves although its peers remember more of it than its directory contains.
    case olderStateServes = "older-state-serves"
    /// Nodes never check whether another process uses their identity.
    case cloneServes = "clone-serves"
    /// A restarted node forgets the incarnations of the other nodes.
    case incarnationsForgotten = "incarnations-forgotten"
    /// Owners never compare their copies.
    case neverCompared = "never-compared"
    /// Readers are not told that earlier messages are lost.
    case lossNotReported = "loss-not-reported"
    /// The log never learns which of its records are dead.
    case freedNotReported = "freed-not-reported"
    /// Owners show everybody's presence to everybody.
    case hiddenShown = "hidden-shown"
    /// Owners do not notice that a gateway is dead: its users stay online.
    case deadGatewayStays = "dead-gateway-stays"
    /// Owners are not told that a session has ended.
    case endedSessionStays = "ended-session-stays"
    /// Typing notices look one second younger than they are.
    case typingStaysFresh = "typing-stays-fresh"
    /// The group's owners do not learn which messages are finished and have left the sequence.
    case numberedAgain = "numbered-again"
    /// A sequencer does not ask again about a stream that seems to have a gap.
    case gapBelieved = "gap-believed"
    /// A change of the member list may overtake a message that was `sent` before it.
    case changeOvertakes = "change-overtakes"
    /// An owner deletes messages once all devices that it knows have stored them, without a check with the other
    /// owners.
    case dropUnconfirmed = "drop-unconfirmed"
    /// An owner treats a message as stored by all devices as soon as one has stored it.
    case passOverHeld = "pass-over-held"
    /// A restarted node forgets up to which number streams were deleted.
    case floorForgotten = "floor-forgotten"
    /// One author may fill a mailbox alone.
    case oneShareForAll = "one-share-for-all"
    /// A restarted node forgets which messages devices have missed.
    case missedForgotten = "missed-forgotten"
    /// Owners do not store block lists.
    case blockNotKept = "block-not-kept"
    /// Owners do not store who may start a conversation with a person.
    case requestNotHeld = "request-not-held"
    /// A conversation is erased at one owner only.
    case erasedAtOne = "erased-at-one"
    /// An account takes a handle without a check whether its current owner has given it up.
    case handleStolen = "handle-stolen"
    /// Old entries of a device chain are dropped, although their page was not stored.
    case pageNotStored = "page-not-stored"
    /// A member who joins later is not told where the group's stream begins for it.
    case streamFromOne = "stream-from-one"
    /// Owners forget the expired messages of a reader who hides its presence.
    case withheldLossForgotten = "withheld-loss-forgotten"
    /// A removed member's messages are refused, although the group's order has them.
    case orderedIsRefused = "ordered-is-refused"
    /// Messages wait for good behind one that no owner has.
    case gapStaysOpen = "gap-stays-open"
    /// Gateways do not learn of a new identity.
    case identityNotTold = "identity-not-told"
    /// Messages that wait when an account is deleted vanish without a word.
    case deletionNotTold = "deletion-not-told"
    /// The author of a group message is not told which members have lost it.
    case authorNotTold = "author-not-told"
    /// Owners forget whose group messages have expired at a member who hides its presence.
    case authorForgotten = "author-forgotten"
    /// Strangers can fill all of a mailbox's space for groups.
    case oneShareForGroups = "one-share-for-groups"
    /// An account leaves the memory without its waiting messages.
    case bundleWithoutMessages = "bundle-without-messages"
    /// The cleaner takes the bundles of idle accounts for dead.
    case bundleNotMoved = "bundle-not-moved"
    /// The cleaner drops the messages that a bundle refers to.
    case referenceNotKept = "reference-not-kept"
    /// A start lets a bundle supersede later messages too.
    case bundleHidesLater = "bundle-hides-later"
    /// The copy of a slot leaves out idle accounts.
    case bundleNotCopied = "bundle-not-copied"
    /// A node logs bundles while the cluster may still go back to the former release.
    case bundleBeforeUpgrade = "bundle-before-upgrade"
    /// An owner answers for a user of another region.
    case strangerServed = "stranger-served"
    /// A region creates a name that another one has claimed.
    case nameNotClaimed = "name-not-claimed"
    /// A refusal counts as the delivery to a group's member.
    case memberAbroadLeftOut = "member-abroad-left-out"
    /// A user moves without its waiting messages.
    case moveWithoutMessages = "move-without-messages"
    /// A user moves without its watermarks.
    case moveWithoutMarks = "move-without-marks"
    /// A move copies the data of one old owner.
    case moveFromOneOwner = "move-from-one-owner"
    /// A move goes on when one new owner has the copy.
    case moveToOneOwner = "move-to-one-owner"
    /// The old home serves a user again after the move.
    case fenceLifted = "fence-lifted"
    /// The old home keeps a user's data.
    case oldHomeKeeps = "old-home-keeps"
    /// A session does not follow its user to the new home.
    case sessionStaysBehind = "session-stays-behind"
    /// Shards do not learn that another region is cut off.
    case cutNotNoticed = "cut-not-noticed"
    /// Shards keep the first ring of another region.
    case foreignRingStays = "foreign-ring-stays"
    /// A drain sends nobody away.
    case drainWithoutBye = "drain-without-bye"
    /// A drain does not count the clients that are left.
    case drainEndsEarly = "drain-ends-early"
}
