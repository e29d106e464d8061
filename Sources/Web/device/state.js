import { isRecoveryCode } from "../encryption/chain.js";
import { newContact } from "../encryption/contact.js";
import { Refused } from "../encryption/refused.js";
import { Table } from "./table.js";

/** @typedef {import("../encryption/chain.js").Chain} Chain */
/** @typedef {import("../encryption/contact.js").Contact} Contact */
/** @typedef {import("../history/entry.js").Place} Place */
/** @typedef {import("../encryption/payload.js").View} View */
/** @typedef {import("../encryption/payload.js").Seed} Seed */
/** @typedef {{ user: string, device: bigint }} Reader */

export const second = 1000;
export const minute = 60 * second;
export const hour = 60 * minute;
export const day = 24 * hour;

/** @param {string} name */
export const isGroup = (name) => name.startsWith("~");

/** @template T @param {T[]} items @param {number} size */
export const inParts = (items, size) =>
    Array.from({ length: Math.ceil(items.length / size) }, (_, i) => items.slice(i * size, (i + 1) * size));

/**
 * A message of this device that is not `sent` yet. It is encrypted when there is a connection.
 *
 * @typedef {object} Draft
 * @property {number} id
 * @property {string} to
 * @property {Uint8Array} json
 * @property {Reader[]} [only] Only these devices get it.
 * @property {number} [waitsUntilMs] How long it waits for their prekeys. Otherwise it is dropped without them.
 * @property {boolean} [renew] It begins new sessions.
 * @property {boolean} [isAnnouncement] It tells a group of changed devices, unless `json` is the body of a warning.
 * @property {boolean} [isReport] `json` is the body of a report, which is not encrypted.
 * @property {boolean} [isForgotten] It has left the history, so no copy is kept.
 * @property {number[]} [aheadOf] It is a `second turn`, which names these copies.
 * @property {number} [version] Of the member list that this device must know first.
 * @property {Seed} [seed] Of its latest payload, or for the first one.
 * @property {"unconfirmed" | "again"} [turn] Readers may have it from before a restore, so it keeps its id. It was
 *     posted and no `sent` came, or it was `sent` and comes from its copy.
 * @property {{ message: string, readers: string[], latecomers?: string[], leftOut?: string[] }} [posted] What the
 *     nodes may have.
 */

/**
 * A sent message, for readers who could not decrypt it. `readers` are the accounts that may ask for it.
 * `leftOut` are the members whose keys could not be fetched. They get it without asking.
 * `storedAtMs` is the nodes' time of its latest `sent`. Release 0.7 kept neither that nor the seed.
 * `notedAtMs` is that of the first, if it goes again and a block may have dropped it.
 *
 * @typedef {{ id: number, to: string, message: string, readers: string[], json: Uint8Array, atMs: number,
 *     seed?: Seed, storedAtMs?: number, notedAtMs?: number, latecomers?: string[], leftOut?: string[] }} Copy
 */

/**
 * A message as it has arrived.
 *
 * @typedef {object} Incoming
 * @property {Place} place
 * @property {bigint} device Of the author.
 * @property {string} to
 * @property {string} kind
 * @property {number} lifetimeS
 * @property {number} lostFrom
 * @property {Uint8Array} body
 * @property {boolean} isEarly It came before this device was linked, so it may not be meant for it.
 * @property {boolean} [hasWaited] Its sender key or its chain has come after it.
 */

/**
 * A message that could not be decrypted.
 *
 * @typedef {{ id: number, incoming: Incoming, message: string, tries: number, nextTryMs: number,
 *     asksDirectly?: boolean }} Unread
 */

/**
 * Facts about a person besides the keys.
 *
 * @typedef {object} Person
 * @property {boolean} [isAccepted] The user has written to this person, or accepted them.
 * @property {string} [verified] The identity whose safety number was compared.
 * @property {boolean} [isOutdated] The keys must be fetched before the next message to a group with this person.
 * @property {string} [newIdentity] It waits for the user, for example because the contact was verified.
 * @property {string[]} [identities] Those that the contact has had, oldest first; absent until the identity changes.
 * @property {boolean} [hasGoneBack] The server has lost the last of them, and the user has not agreed to another one.
 * @property {number} [metAtMs] A time at which the person whom the user means had the name.
 * @property {number} [releasedAtMs] The latest release of the name that the server has shown.
 * @property {boolean} [isAssumed] The first keys were from after a release, and the user has agreed to nothing.
 * @property {boolean} [isFormer] The stored chain is that of a former holder. It serves only for reading.
 * @property {number} [checkedAfterMs] The `lossMark` under which the server last answered for the account. It is one
 *     more if the first answer had no account.
 * @property {{ chain: Chain, undoesRemoval: boolean }} [offered] Another chain of this identity. It waits for the user.
 * @property {bigint[]} [ended] The devices and codes whose removal is only in chains that were replaced.
 * @property {{ view: View, to: string }} [mismatch] A view that differs from ours.
 * @property {boolean} [chainsDiffer] The user was warned, and has not agreed yet.
 * @property {Record<string, number>} [answeredAtMs] By device.
 * @property {number} [talkedAtMs]
 * @property {number} [removedAtMs] Since when a removed device is known whose keys are not forgotten yet.
 */

/**
 * @typedef {object} Group
 * @property {import("../encryption/members.js").Members} members
 * @property {import("../encryption/sender-key.js").OwnSenderKey} [ownKey]
 * @property {string[]} [strangers] People whom the server has added by itself.
 * @property {boolean} [hasLeft]
 * @property {import("../encryption/members.js").Members} [before] An earlier agreed list. It says whom to trust.
 * @property {{ known: Group["members"], version: number }} [repair] The list that a restore of the
 *     server has undone, and the version that replaced it.
 * @property {number} [removals] How many devices of the members were removed before `ownKey` was made.
 * @property {number} [announced] The length of the own chain that the group was told of.
 */

/** @typedef {import("../encryption/sender-key.js").SenderKey & { group: string, id: string }} GroupKey */

/** @typedef {{ user: string, startMs: number | bigint, endMs?: number | bigint }} Block By the nodes' clock. */

/**
 * This device's place in its account.
 *
 * @typedef {object} Self
 * @property {"starting" | "unlinked" | "forged" | "listed"} standing Only a listed device reads and writes.
 * @property {import("../encryption/prekey.js").OwnPrekey[]} prekeys
 * @property {{ code: string, endsAtMs: number, answer?: Uint8Array }} [linking]
 * @property {Uint8Array} [recovered] The identity that a recovery code has shown to be genuine.
 * @property {Record<string, string>} [proofs] That the nodes have accepted the own chain's entries, by verb and device.
 * @property {number} [unlistedAtMs] When it first connected, by its own clock. Messages wait for it from then on.
 * @property {number} [linkedByMs] The nodes' time of its first `sent`, or of the first message of its account to itself.
 * @property {string} [knownCode] The id of the recovery code that the person has made, used or confirmed here.
 * @property {string[]} newDevices Devices of the account that the person has not looked at.
 * @property {{ group: string, version: number, hash: Uint8Array }[]} lists Confirmed by other devices of the account.
 * @property {number[]} [lostMs] The time from the server's last restored backup to its restore.
 * @property {boolean} [isRestoreNew] A restore has lost something, and the person has not read of it yet.
 * @property {number} [lostSinceMs] The start of that loss.
 * @property {number[][]} [doubtedMs] The times that restores may have lost.
 * @property {{ device: string, sinceMs: number, untilMs: number }[]} [awaitedDevices] Silent since this lost time.
 * @property {{ id: string, atMs: number, edited?: string }[]} [receivedChanges] They have no entry in the history.
 * @property {string[]} [receivedElsewhere] Messages that its other devices got in a lost time.
 * @property {boolean} [owesReturn] Its other devices await it after a restore.
 * @property {string} [orphansMarkedFor]
 * @property {string[]} [judgedOrphans] Each lost time, removed device and chat whose two ticks cause no further line.
 * @property {{ restoredAtMs: number, generation?: number, notedAtMs?: number }[]} [restores] Those of any region that
 *     it has followed, and when.
 * @property {number} [changedAtMs] When this device last changed the account, its devices or its groups.
 * @property {Block[]} [blocks] Those of the account, oldest first. One without a length only ends others.
 * @property {{ user: string, firstSentAtMs: number }[]} [refusedCopies] Those that it has not opened for a block.
 * @property {boolean} [knowsGroups] It has asked which groups the account was in before.
 * @property {number} clockMs How far the nodes' clock is ahead of this one.
 */

/**
 * An HTTP request. The shell makes it after the transaction, and passes the outcome to `take` as an event.
 *
 * @typedef {{ type: "request", method: string, path: string, body?: object, take: Taker }} Request
 * @typedef {{ answer?: any, code?: string }} Outcome
 * @typedef {(outcome: Outcome) => unknown} Taker
 */

/**
 * Any rule may fetch keys or a group, and the answer may need any rule. So device.js, which knows them all, takes it.
 *
 * @typedef {object} Takers
 * @property {(state: State, user: string, outcome: Outcome) => Promise<void>} keys
 * @property {(state: State, name: string, asked: number | undefined, outcome: Outcome) => Promise<void>} group
 * @property {typeof import("../session/late.js").load} load Gets the rules that the first screen does not load.
 */

/** What holds for one connection. */
export class Link {
    isOnline = false;
    /** Whether the node divides messages, and answers requests for many accounts' keys. */
    hasLargeGroups = false;
    /** Whether everybody may write to this account. */
    isOpen = /** @type {boolean | undefined} */ (undefined);
    /** When the server was last restored, as its `welcome` says; 0 for never. */
    restoredAtMs = 0;
    /** Changes with each restore or loss of any region; 0 for none. */
    lossMark = 0;
    isUploadingChain = false;
    /** The contacts to ask for because of that, the most recent one last. */
    unchecked = /** @type {string[]} */ ([]);
    /** @type {number | undefined} */
    drainedAtMs;
    /** `drained` has come, but the chains of the backlog's authors may still be missing. */
    hasBacklog = false;
    /** The names whose next holder waits for the former one's messages, each with the test for the end of that. */
    deferred = /** @type {Map<string, () => boolean>} */ (new Map());
    /** By name, the devices for which the nodes have shown no former holder's chain that may be taken. */
    unexplained = /** @type {Map<string, bigint[]>} */ (new Map());
    /** Texts and files wait, and what is behind them: the backlog may change their lifetime. */
    awaitsBacklog = false;
    /** The accounts and groups that were requested, and whether the answer on its way may be too old. */
    fetching = /** @type {Map<string, boolean>} */ (new Map());
    /** The chains that are read again from their start, as far as they have arrived. */
    partial = /** @type {Map<string, Chain>} */ (new Map());
    /** Contacts of whom a device has written without knowing the end of its own chain. */
    lagging = /** @type {Set<string>} */ (new Set());
    /** The last answers, by account. */
    fetched = /** @type {Map<string, { atMs: number, prekeys: Map<bigint, Uint8Array> }>} */ (new Map());
    /** When to ask again, and how often that was necessary. */
    refetchAtMs = /** @type {Map<string, number>} */ (new Map());
    refetches = /** @type {Map<string, number>} */ (new Map());
    /** How often in a row the nodes have not answered about an account. */
    failed = /** @type {Map<string, number>} */ (new Map());
    /** People to whom nothing can be encrypted yet. */
    keyless = /** @type {Set<string>} */ (new Set());
    /** How many messages a device has asked for lately. */
    resent = /** @type {Map<string, number>} */ (new Map());
    /** Views in groups that were ahead of this device, by group and author. */
    doubts = /** @type {Map<string, { group: string, from: string, view: View, atMs: number }>} */ (new Map());
    /** The unopened messages that were reported, by the address under which they came. */
    reported = /** @type {Set<string>} */ (new Set());
    /** The receipts of blocked people, until their keys are fetched. */
    receipts = /** @type {Map<string, any[]>} */ (new Map());
    /** The latest report in each group, until it comes back. */
    echoes = /** @type {Map<string, { body: string, endMs: number }>} */ (new Map());
    /** What has come from groups since all streams were last acknowledged, in messages of 4 KiB. */
    groupLoad = 0;
    /** Recipients for whom the nodes take nothing. */
    full = /** @type {Set<string>} */ (new Set());
    /** When something last happened that must not be repeated soon, or is waited for. */
    times = /** @type {Map<string, number>} */ (new Map());
}

/** Everything that a device knows about keys and encrypted messages. The other files of this folder hold the rules. */
export class State {
    /** The time of the current step. */
    nowMs = 0;
    link = new Link();
    /** How many messages were refused for each reason. Without faults there are none. */
    failures = /** @type {Record<string, number>} */ ({});
    /** The output of the current step. */
    records = /** @type {Map<string, object | null>} */ (new Map());
    updates = /** @type {import("../history/changes.js").Update[]} */ ([]);
    actions = /** @type {(import("../protocol/actions.js").Action | Request)[]} */ ([]);
    /** Whether this account has written a message, or has read it on some device. The session knows. */
    isSeen = /** @type {(place: Place) => boolean} */ (() => false);
    #nextId;

    /**
     * @param {import("../encryption/device.js").OwnDevice} own
     * @param {ReadonlyMap<string, any>} records
     * @param {import("../encryption/randomness.js").Randomness} random
     * @param {Takers} takers
     */
    constructor(own, records, random, takers) {
        this.own = own;
        this.user = own.user;
        this.random = random;
        this.takers = takers;
        this.#nextId = records.get("ids")?.next ?? 1;
        /** @type {Self} */
        this.self = records.get("self") ?? { standing: "starting", prekeys: [], newDevices: [], lists: [], clockMs: 0 };
        // Release 0.7 has stored only the code for which it has saved.
        if (records.has("backup")) this.self.knownCode ??= records.get("backup").code;
        /** @type {(kind: string) => Table<any>} */
        const table = (kind) => new Table(kind, records, this.records);
        /** @type {Table<Contact>} */
        this.contacts = table("contact");
        /** @type {Table<Person>} */
        this.people = table("person");
        /** @type {Table<Group>} */
        this.groups = table("group");
        /** @type {Table<{ user: string, device: bigint, keys: GroupKey[] }>} By writer, oldest key first. */
        this.senderKeys = table("writer");
        /** @type {Table<Draft>} */
        this.drafts = table("draft");
        /** @type {Table<Copy>} */
        this.copies = table("copy");
        /** @type {Table<{ id: number, incoming: Incoming }>} Messages that wait for an answer of the nodes. */
        this.held = table("held");
        /** @type {Table<Unread>} */
        this.unread = table("unread");
    }

    get isListed() {
        return this.self.standing === "listed";
    }

    /** @param {Partial<Self>} fields */
    changeSelf(fields) {
        this.self = { ...this.self, ...fields };
        this.records.set("self", this.self);
    }

    /** Ids begin at the time, so they differ from those in a history that an earlier device has left here. */
    takeId() {
        const id = Math.max(this.#nextId, this.nowMs);
        this.#nextId = id + 1;
        this.records.set("ids", { next: this.#nextId });
        return id;
    }

    /** @param {string} user */
    async contact(user) {
        return this.contacts.get(user) ?? newContact(user);
    }

    /** @param {string} user */
    async chain(user) {
        return (await this.contact(user)).chain;
    }

    /** @param {...string} users Besides this account. */
    async contactsOf(...users) {
        /** @type {Map<string, Contact>} */
        const contacts = new Map();
        for (const user of [this.user, ...users]) contacts.set(user, await this.contact(user));
        return contacts;
    }

    /**
     * The listed devices of these accounts, without this one.
     *
     * @param {...string} users
     */
    readers(...users) {
        return [...new Set(users)]
            .flatMap((user) => [...(this.contacts.get(user)?.chain.devices.keys() ?? [])]
                .flatMap((device) => (isRecoveryCode(device) ? [] : { user, device })))
            .filter(({ user, device }) => user !== this.user || device !== this.own.device);
    }

    /** @param {string} user */
    isBlocked(user) {
        const person = this.people.get(user);
        return !!(person?.newIdentity || person?.offered || person?.chainsDiffer || person?.mismatch);
    }

    /** @param {string} what A key of `link.times`. @param {number} spanMs */
    isRecent(what, spanMs) {
        // The clock may have been set back.
        return Math.abs(this.nowMs - (this.link.times.get(what) ?? Infinity)) < spanMs;
    }

    /**
     * True at most once in this time.
     *
     * @param {string} what
     * @param {number} pauseMs
     */
    mayRepeat(what, pauseMs) {
        if (this.isRecent(what, pauseMs)) return false;
        this.link.times.set(what, this.nowMs);
        return true;
    }

    /** @param {string} method @param {string} path @param {object | undefined} body @param {Taker} take */
    request(method, path, body, take) {
        const { link } = this;
        // A new connection asks its own questions.
        this.actions.push({ type: "request", method, path, body, take: (given) => link === this.link && take(given) });
    }

    /** @param {Place} place @param {import("../encryption/content.js").Content} content @param {string} [message] */
    show(place, content, message) {
        this.updates.push({ type: "message", message: { ...place, content, message } });
    }

    /**
     * Adds a notice to a conversation.
     *
     * @param {string} chat
     * @param {string} author The person whom it concerns.
     * @param {object} event
     */
    tell(chat, author, event) {
        this.show({ chat, author, atMs: this.nowMs + this.self.clockMs }, { type: "event", event });
    }

    /** @param {unknown} error */
    count(error) {
        const code = codeOf(error);
        this.failures[code] = (this.failures[code] ?? 0) + 1;
    }
}

/**
 * Undefined if this account is not in the group, or this device has no list.
 *
 * @param {State} state
 * @param {string} name
 */
export function groupOf(state, name) {
    const group = state.groups.get(name);
    return group?.hasLeft ? undefined : group;
}

/** @param {State} state @param {string} user @param {bigint} device */
export function isKnown(state, user, device) {
    const chain = state.contacts.get(user)?.chain;
    return !!chain && (chain.devices.has(device) || chain.removed.has(device));
}

/**
 * Messages keep their order within a group, and otherwise for each author.
 *
 * @param {Incoming} incoming
 */
export const queueOf = ({ to, place }) => (isGroup(to) ? to : place.author);

/**
 * Why input was refused. Any other error is a fault of the program, and is thrown again.
 *
 * @param {unknown} error
 */
export function codeOf(error) {
    if (error instanceof Refused) return error.code;
    throw error;
}
