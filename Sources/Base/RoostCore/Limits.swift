/// All limits of Roost, each with the reason for its value.
public enum Limits {
    // MARK: Clients

    /// Maximum length of a message body: a chat message with its encryption envelope. Media is sent by reference.
    public static let bodyBytesMax = 64 * 1024
    /// Maximum length of a client frame: a body in base64 inside JSON, and the other fields.
    public static let clientFrameBytesMax = 96 * 1024
    /// Maximum length of an HTTP request head: common proxies forward up to 16 KiB.
    public static let httpHeadBytesMax = 16 * 1024
    /// Maximum length of an HTTP request body: a user name and a password need far less.
    public static let httpBodyBytesMax = 16 * 1024
    /// Time from accept to a complete request head. A slower peer is idle or hostile.
    public static let handshakeDeadline = TimeSpan.seconds(5)
    /// Pause of a listener that cannot accept, usually because the node has no free file descriptors.
    public static let acceptPause = TimeSpan.seconds(1)
    /// How long an event loop can be stuck before the node reports that it is not ready: as long as clients wait.
    public static let loopSilenceMax = TimeSpan.seconds(3)
    /// How long an event loop can be stuck before the node asks for a restart: no normal work takes that long.
    public static let loopSilenceFatal = TimeSpan.seconds(60)
    /// Time between requests on a kept-alive HTTP connection: long enough for a person at a terminal, short for a
    /// socket.
    public static let httpIdleDeadline = TimeSpan.seconds(30)
    /// Time from a complete request until the client has received the answer. The owners of an account answer or time
    /// out well before.
    public static let httpAnswerDeadline = TimeSpan.seconds(30)
    /// How long a connection is still read after a refusal. Closing a socket with unread bytes resets the connection,
    /// and the reset can overtake the refusal.
    public static let lingerDeadline = TimeSpan.seconds(2)
    /// How many bytes are read and dropped meanwhile.
    public static let lingerBytesMax = 1024 * 1024
    /// Fragments of one client message: 96 KiB need no finer division.
    public static let clientFragmentsMax = 256
    /// Maximum bytes per read from a client's socket. A connection that was once busy keeps a buffer of this size.
    public static let clientReceiveBytesMax = 16 * 1024
    /// Time from the upgrade to a valid `hello`.
    public static let authenticationDeadline = TimeSpan.seconds(10)
    /// Silence after which a client counts as dead: more than two missed pings at 30 s.
    public static let clientSilenceMax = TimeSpan.seconds(75)
    /// Default number of unacknowledged messages to a device.
    public static let windowDefault = 64
    /// Maximum window that a client can ask for. It limits what a replica remembers per session.
    public static let windowMax = 256
    /// Maximum unacknowledged bytes to a device: four of the largest messages. No mobile connection has more in flight.
    public static let windowBytesMax = 256 * 1024
    /// Maximum unsent messages of a session. More get `TOO_MANY_UNSENT`.
    public static let unsentMessagesMax = 256
    /// Maximum unsent bytes of a session.
    public static let unsentBytesMax = 1024 * 1024
    /// Open streams that a gateway remembers per session, to save requests to the owners.
    public static let openStreamsMax = 1024
    /// Unread bytes of a client at which the node pauses reading from it and delivering to it.
    public static let clientOutboundBytesMax = 256 * 1024
    /// Further bytes of receipts, presence and answers before a client that still reads nothing is disconnected.
    public static let clientExcessBytesMax = 256 * 1024
    /// Unread bytes of all clients of an event loop. Above this, the clients with the most are disconnected: their
    /// messages are on disk.
    public static let clientsOutboundBytesMax = 128 * 1024 * 1024
    /// How many bytes an event loop writes to clients before it recalculates that sum.
    public static let clientsCountingBytes = 16 * 1024 * 1024
    /// Rate of a session's questions to the owners of a mailbox: each `query`, and each `read` of messages from an
    /// earlier connection. A reconnecting client asks about all its conversations.
    public static let questionRate = Rate(burst: 512, interval: .milliseconds(20))
    /// How many nodes a client is told about: if that many fail in a row, more would not help.
    public static let nodesListedMax = 16
    /// Active devices per user: a phone, a tablet and some computers.
    public static let devicesMax = 6
    /// Default number of days after which an idle device is removed: long enough for a holiday, short enough to lock
    /// out the finder of a lost phone.
    public static let deviceIdleDays = 30
    /// How many days in advance the account's other devices are warned.
    public static let idleWarningDays = 7
    /// Maximum length of a device's name.
    public static let deviceNameBytesMax = 64
    /// Maximum length of a display name.
    public static let displayNameBytesMax = 128
    /// Maximum length of a picture's id.
    public static let avatarBytesMax = 64
    /// Maximum length of an e-mail address: RFC 5321 allows 254 bytes between the angle brackets.
    public static let emailBytesMax = 254
    /// Contacts of one user: a large phone book.
    public static let contactsMax = 5000
    /// People that one user can block.
    public static let blockedMax = 1000
    /// People that one user has accepted, by writing to them or by accepting their request. If there are more, the
    /// earliest must ask again.
    public static let acceptedMax = 2000
    /// Declined people who are still kept away from one user. If there are more, the one whose time ends first can ask
    /// again.
    public static let declinedMax = 200
    /// Entries of a device chain. Clients refuse longer ones, so nodes do too: ten new devices a week for four years.
    public static let chainEntriesMax = 4096
    /// How long a new device can wait to be added to the chain: the time to find the old device and scan a code.
    public static let linkDuration = TimeSpan.seconds(10 * 60)
    /// Minimum length of a password.
    public static let passwordBytesMin = 8
    /// Maximum length of a password: scrypt hashes any length, but the node must read it.
    public static let passwordBytesMax = 1024
    /// Parallel password hashes that a node allows however little memory it has: each takes 32 MiB and
    /// about 0.1 s of a core.
    public static let passwordHashesAtOnce = 2
    /// Waiting requests for a password hash: at most some seconds of work. If there are more, the address with the most
    /// gets HTTP 503.
    public static let passwordQueueMax = 64

    // MARK: Rates

    /// Accounts or addresses with a remembered rate per node: about 10 MB.
    public static let rateKeysMax = 100_000
    /// Rows in a rate table, as a power of two, with 8 accounts or addresses each: 512 KiB per kind of limit.
    public static let rateRowsLog2 = 12
    /// The work that a node always does for each account and each address, per event loop, see `WorkShares`: more
    /// than a person causes. A small frame is one unit; this is enough for 16 messages a second and 32 at once.
    public static let clientWorkRate = Rate(burst: 1000, interval: .milliseconds(2))
    /// Work of a message to a person, a `query` and a `hello`: requests to all owners of a mailbox.
    public static let sendWork = 30
    /// Work of a message to a group.
    public static let groupSendWork = 60
    /// Work of an HTTP request that reads a resource, and of a new connection.
    public static let requestWork = 10
    /// Work of an HTTP request that can change something.
    public static let changeRequestWork = 40
    /// Work of a health check, and of a file of the browser client: about a hundred files make one page.
    public static let fileRequestWork = 4
    /// New connections that an address may close while they wait for its share of work.
    public static let abandonedConnectionRate = Rate(burst: 100, interval: .milliseconds(500))
    /// How long an address beyond that rate cannot connect: TCP repeats its attempts for longer.
    public static let addressBlockDuration = TimeSpan.seconds(4)
    /// Rows in the table of work per client, as a power of two, with 8 clients each: 128 KiB per event loop.
    public static let workRowsLog2 = 10
    /// Work of a frame or request that is refused through the client's own fault: an honest client causes few errors.
    public static let refusedFrameWork = 60
    /// Bytes that cost as much as a small frame.
    public static let bytesPerWork = 1024
    /// A client waits at most this long for its share of work: less than ``clientSilenceMax``, because its next frame
    /// is not read before.
    public static let shareWaitMax = TimeSpan.seconds(60)
    /// The longest wait for the share of an address: requests have a deadline, and people who have not logged in yet
    /// must not pay for all others behind their address.
    public static let addressShareWaitMax = TimeSpan.seconds(2)

    // MARK: Presence

    /// People and groups that one session can watch: a full screen and some scrolling.
    public static let watchedMax = 256
    /// People watched by the sessions of one shard, and people a shard is asked about by other nodes: a few hundred
    /// bytes each.
    public static let presenceInterestsMax = 262_144
    /// Rate of `watch` frames per session, for a user who scrolls.
    public static let watchRate = Rate(burst: 20, interval: .milliseconds(500))
    /// Rate of `typing` frames per session: nobody types to more people at once.
    public static let typingRate = Rate(burst: 20, interval: .milliseconds(250))
    /// Conversations per session with a remembered typing notice.
    public static let typingConversationsMax = 64
    /// How long a typing notice is shown unless it is repeated.
    public static let typingLifetime = TimeSpan.seconds(5)
    /// Time between two typing notices in one conversation.
    public static let typingInterval = TimeSpan.seconds(3)
    /// How many people can be shown as typing to one user.
    public static let typistsMax = 64
    /// Users of one shard's slots to whom somebody can be typing at a time.
    public static let typingsMax = 65_536
    /// Typing notices of other nodes that wait until the offsets of their clocks are known.
    public static let typingsHeldMax = 1024
    /// Names in one request about who can see a user, and users in one message about presence.
    public static let presenceBatchMax = 256

    // MARK: Mailboxes

    /// Messages of other people that no device of a user has stored yet: about a month at 3,000 a day.
    public static let mailboxMessagesMax = 100_000
    /// Total size of these messages.
    public static let mailboxBytesMax = 256 * 1024 * 1024
    /// The part that one contact can use: an eighth, so that a contact who never stops leaves room for others.
    public static let contactMessagesMax = mailboxMessagesMax / 8
    /// The size that one contact can use.
    public static let contactBytesMax = mailboxBytesMax / 8
    /// Messages of one stranger: enough for any first conversation.
    public static let strangerMessagesMax = 2000
    /// Total size of one stranger's messages.
    public static let strangerBytesMax = 8 * 1024 * 1024
    /// Messages of all strangers: a fifth. Many fake accounts can fill it without blocking contacts.
    public static let strangersMessagesMax = mailboxMessagesMax / 5
    /// Total size of all strangers' messages.
    public static let strangersBytesMax = mailboxBytesMax / 4
    /// Messages from groups that no device of a user has stored yet. They have their own limit, so that groups and
    /// people cannot block each other. Later messages keep their number but lose their body.
    public static let groupsMessagesMax = mailboxMessagesMax / 2
    /// Total size of these messages.
    public static let groupsBytesMax = mailboxBytesMax / 2
    /// The part that one author can use in all groups: an eighth.
    public static let groupAuthorMessagesMax = groupsMessagesMax / 8
    /// The size that one author can use in all groups.
    public static let groupAuthorBytesMax = groupsBytesMax / 8
    /// Messages that one device of a user has stored and another one lacks: two weeks at 3,000 a day. If there are
    /// more, the device that is behind misses the oldest and is told so.
    public static let laggingMessagesMax = mailboxMessagesMax / 2
    /// Total size of these messages.
    public static let laggingBytesMax = mailboxBytesMax / 2
    /// Finished streams per sender that a mailbox remembers, so that a late retry creates no second message. A normal
    /// client has one per device, a script may have one per connection.
    public static let senderStreamsMax = 64
    /// Streams of all senders that a mailbox remembers: about 5 MB. A list of them fits into one frame between nodes.
    public static let mailboxStreamsMax = 16_384
    /// Receipts in a mailbox: one per stream that its user sent, and reader.
    public static let mailboxReceiptsMax = 65_536

    // MARK: Requests

    /// Rate of first messages to new people per account. Each may change a list of 80 KiB. Above the rate, the sender
    /// accepts the others explicitly.
    public static let acceptanceRate = Rate(burst: 100, interval: .seconds(2))
    /// Message requests that an owner reports at once, oldest first: more than a user looks through.
    public static let requestsListedMax = 256
    /// How long messages of a declined sender are dropped: long enough for some peace, but not for ever, which is what
    /// a block is for.
    public static let declineDuration = TimeSpan.seconds(30 * 24 * 60 * 60)
    /// Messages of a request that are shown before it is accepted.
    public static let requestMessagesShown = 16

    // MARK: Lifetimes

    /// Maximum lifetime of a message: a year. Its end always fits into the stored format.
    public static let lifetimeSecondsMax: UInt32 = 365 * 24 * 60 * 60

    /// Streams between two people that one request can erase: they fit into one frame between nodes.
    public static let erasedStreamsMax = 8192

    // MARK: Receipts

    /// How long a receipt is repeated to devices that have not confirmed it.
    public static let receiptAgeMax = TimeSpan.seconds(30 * 24 * 60 * 60)
    /// Receipts in one `receiptsKnown` frame.
    public static let receiptsKnownMax = 256
    /// Rate of `receiptsKnown` frames per session: a client needs at most one per second.
    public static let receiptsKnownRate = Rate(burst: 20, interval: .milliseconds(500))
    /// Receipts that a shard can repeat if owners may have missed them: what its clients acknowledge in some seconds.
    public static let sentReceiptsMax = 65_536
    /// Streams of one mailbox with unread messages that an owner reports: they fit into one frame between nodes.
    public static let unreadStreamsMax = 16_384

    // MARK: Groups

    /// Members of one group.
    public static let groupMembersMax = 1024
    /// Members that one change can add or remove: the event names all of them.
    public static let groupMembersAtOnce = 32
    /// Changes of one group that are not in order with its messages yet. More get `BUSY`.
    public static let groupChangesPendingMax = 32
    /// Members of the largest group with typing notices: each notice is a message to an owner of every member.
    public static let typingMembersMax = 64
    /// Groups per user.
    public static let groupsJoinedMax = 1024
    /// Groups to which others added the user. The rest is for groups that the user creates or joins.
    public static let groupsByOthersMax = 512
    /// Pending invitations per user. If there are more, the oldest is dropped.
    public static let invitationsMax = 100
    /// Pending invitations from one person.
    public static let invitationsByOneMax = 10
    /// Maximum length of a group's name.
    public static let groupNameBytesMax = 100
    /// Messages and events of a group that have a number but are not stored for all members yet.
    public static let groupWindowMax = 512

    // MARK: Peers

    /// Maximum length of a frame between nodes: a full batch with its heads.
    public static let peerFrameBytesMax = 4 * 1024 * 1024
    /// Bytes in one replication batch.
    public static let batchBytesMax = 256 * 1024
    /// Messages in one replication batch.
    public static let batchMessagesMax = 256
    /// Bytes queued for one peer. Above this, the queue is dropped and the link is reset; the senders' retries repair
    /// that.
    public static let peerOutboundBytesMax = 32 * 1024 * 1024
    /// Maximum length of a gossip datagram: below the MTU of all common paths.
    public static let gossipDatagramBytesMax = 1400
    /// Members of a cluster.
    public static let membersMax = 1000
    /// Ring changes that wait on one node: at most some tens are decided per second.
    public static let ringChangesMax = 64
    /// Seed addresses per node: far more than anybody lists by hand.
    public static let seedsMax = 64
    /// Concurrent pings on behalf of other nodes: each takes at most a second, and nodes ask for a few at a time.
    public static let relayedProbesMax = 256
    /// Member lists of other nodes that are read at once; normally one.
    public static let listReadsMax = 16

    // MARK: Numbers from outside

    /// Highest message number in a stream: a thousand messages per second for 34 years. The sum over all streams that
    /// fit into memory stays below 2^63.
    @inlinable public static var streamNumberMax: UInt64 { 1 << 40 }
    /// Highest version, epoch or log position, and the most records or bytes that a node can report. The sum of a
    /// thousand nodes' reports stays below 2^63.
    @inlinable public static var counterMax: UInt64 { 1 << 52 }
    /// Latest time in milliseconds since 1970: the year 2527. In nanoseconds it still fits into 64 bits.
    @inlinable public static var wallMillisecondsMax: UInt64 { 1 << 44 }
    /// Highest limit for copying, in bytes per second: more than any network card transfers.
    public static let copyBytesPerSecondMax: UInt64 = 1 << 40

    // MARK: Log

    /// Maximum size of a segment.
    public static let segmentBytesMax = 64 * 1024 * 1024
    /// Maximum uncompressed size of a block.
    public static let blockBytesMax = 256 * 1024
    /// Bytes that wait for the log thread. Above this, messages get `OVERLOADED`.
    public static let logQueueBytesMax = 64 * 1024 * 1024
    /// Uncompressed blocks cached for reads: a returning device reads neighbouring records.
    public static let logCacheBytesMax = 8 * 1024 * 1024
    /// Segments kept open for reading; each uses a file descriptor.
    public static let logOpenSegmentsMax = 64
    /// Queued reads: every session reads within its window, and all sessions of a node fit many times over.
    public static let logReadsQueuedMax = 262_144
}
