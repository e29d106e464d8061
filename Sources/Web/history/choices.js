import { fromBase64, toBase64 } from "../encryption/bytes.js";
import { wake } from "./entry.js";
import { sendClaim } from "./outgoing.js";
import { collect, result } from "./transaction.js";
import { goneKey } from "./witness.js";

// What people switch on and off, for a chat or one of its messages: see "Choices" on the page about conversations.

/** @typedef {import("./store.js").Chat} Chat */
/** @typedef {import("./entry.js").Entry} Entry */
/** @typedef {import("./changes.js").Changes} Changes */
/** @typedef {keyof typeof flags | "star" | "pin"} Kind */
/** @typedef {{ chat: string, kind: string, about?: string, isOn: boolean, atMs: number }} Choice */

/** The fields of a chat that show the choices without a message. */
export const flags = /** @type {const} */ ({ mute: "isMuted", top: "isPinned", archive: "isArchived" });
export const pinsMax = 3;
/** Of those that are on, and as many that are off. Anybody in a chat can write them. */
const keptPinsMax = 50;
const choicesInMessageMax = 200;
/** The error of a sender's clock. A later time would outlast other changes. */
const slackMs = 60_000;

/** @param {{ kind: string, about?: string }} choice */
const keyOf = ({ kind, about }) => (about ? `${kind} ${about}` : kind);

/** @param {Choice} choice @returns {boolean} Whether this release knows it, and it is whole. */
const isKnown = ({ kind, about, isOn, atMs }) => typeof isOn === "boolean" && Number.isSafeInteger(atMs) && atMs >= 0
    && (about ? kind === "star" || kind === "pin" : Object.hasOwn(flags, kind));

/** @param {Chat | undefined} chat @param {Kind} kind @param {string} [about] */
export const isChosen = (chat, kind, about) => chat?.choices?.[keyOf({ kind, about })]?.isOn ?? false;

/**
 * All of a chat, the latest first. A flag of release 0.7 has the time 0.
 *
 * @param {Chat} chat Of this device, or as a backup has it.
 * @returns {Choice[]}
 */
export function choicesIn(chat) {
    const all = { ...chat.choices };
    for (const [kind, field] of Object.entries(flags)) {
        if (chat[field] || all[kind]) all[kind] = { isOn: !!chat[field], atMs: all[kind]?.atMs ?? 0 };
    }
    return Object.entries(all).sort(([a, one], [b, other]) => other?.atMs - one?.atMs || (a < b ? -1 : 1))
        .map(([key, state]) => ({ ...state, chat: chat.name, kind: key.split(" ")[0], about: key.split(" ")[1] }))
        .filter(isKnown);
}

/** @param {Choice[]} choices @returns {import("../encryption/content.js").Content[]} */
export function tellChoices(choices) {
    const all = choices.map(({ chat, kind, about, isOn: on, atMs }) =>
        ({ chat, kind, about: about ? fromBase64(about) : undefined, on, changedAtMs: BigInt(atMs) }));
    return Array.from({ length: Math.ceil(all.length / choicesInMessageMax) }, (_, i) =>
        ({ type: "choices", choices: all.slice(i * choicesInMessageMax, (i + 1) * choicesInMessageMax) }));
}

/**
 * Only a message from this account to itself can speak of more than the pins of its own conversation.
 *
 * @param {import("./entry.js").Message} message
 * @param {string} user
 * @returns {Choice[]}
 */
export function readChoices({ chat, author, atMs, content }, user) {
    const isPrivate = chat === user && author === user;
    return /** @type {any[]} */ (content.choices).map((one) => ({
        chat: isPrivate ? one.chat : chat, kind: one.kind, about: one.about && toBase64(one.about), isOn: one.on,
        atMs: Math.min(Number(one.changedAtMs), Math.round(atMs) + slackMs),
    })).filter((choice) => isKnown(choice) && (isPrivate || choice.kind === "pin"));
}

/** The choices during one transaction. */
export class Choices {
    #store;
    #entries;
    #payloads;

    /** @param {Changes} changes @param {IDBTransaction} transaction */
    constructor({ store }, transaction) {
        this.#store = store;
        this.#entries = transaction.objectStore("entries");
        this.#payloads = transaction.objectStore("payloads");
    }

    /**
     * Gives a choice of this person its time. That outdates all that is known here, whatever the clock says.
     *
     * @param {Omit<Choice, "atMs">} wish
     * @param {number} nowMs
     * @returns {Promise<Choice>}
     */
    async date(wish, nowMs) {
        const chat = await this.#store.chat(wish.chat);
        const times = choicesIn(chat).map(({ atMs }) => atMs + 1);
        return { ...wish, atMs: Math.ceil(Math.max(nowMs, times[0] ?? 0, chat.last?.atMs ?? 0)) };
    }

    /** @param {Choice} choice The latest counts. Of two at the same time, that which switches off. */
    async take(choice) {
        const { kind, about, isOn, atMs } = choice;
        if (about && await this.#isGone(choice.chat, about)) return;
        const chat = await this.#store.chat(choice.chat);
        const known = chat.choices?.[keyOf(choice)];
        if (known && (known.atMs > atMs || (known.atMs === atMs && isOn))) return;
        chat.choices ??= {};
        const all = chat.choices;
        all[keyOf(choice)] = { isOn, atMs };
        if (kind === "pin") {
            const alike = choicesIn(chat).filter((one) => one.kind === kind && one.isOn === isOn);
            for (const old of alike.slice(keptPinsMax)) delete all[keyOf(old)];
        }
        if (about) return;
        chat[flags[/** @type {keyof typeof flags} */ (kind)]] = isOn;
        const isOvertaken = kind !== "top" && atMs > 0 && atMs < (chat.last?.atMs ?? 0);
        if (!isOvertaken || !all.archive?.isOn) return;
        // The message that has brought the chat back may be gone, so its time decides.
        if (kind === "mute" && isOn && atMs < (chat.wokenAtMs ?? 0)) chat.isArchived = true;
        if (chat.isArchived) await this.#wakeAfter(chat, Math.max(atMs, all.archive.atMs));
    }

    /** @param {Chat} saved From a backup or a transfer, whose messages are here by now. */
    async takeSaved(saved) {
        for (const choice of choicesIn(saved)) {
            const { about, chat } = choice;
            if (!about || (await this.#store.named(about, chat)).length > 0) await this.take(choice);
        }
    }

    /** @param {string} chat @param {string} message If it has not come yet, its choices wait for it. */
    async #isGone(chat, message) {
        const named = await this.#store.named(message, chat);
        if (named.length > 0) return named.every(({ type }) => type === "gone");
        const read = IDBKeyRange.bound(`${chat} ${message} `, `${chat} ${message}!`);
        return await result(this.#payloads.count(read)) + await result(this.#payloads.count(goneKey(message))) > 0;
    }

    /** @param {Chat} chat @param {number} atMs The messages after this time have come ahead of a choice. */
    async #wakeAfter(chat, atMs) {
        const range = IDBKeyRange.bound([chat.name, 0], [chat.name, Infinity]);
        for (let count = 100; ; count *= 4) {
            /** @type {Entry[]} */
            const latest = (await collect(this.#entries.index("chat").openCursor(range, "prev"), count)).reverse();
            if (latest.length === count && latest[0].atMs > atMs) continue;
            for (const entry of latest) if (entry.type !== "event" && entry.atMs > atMs) wake(chat, entry);
            return;
        }
    }
}

/**
 * Makes choices of this person, and tells those whom they concern, in one transaction. A pin for others can be refused,
 * so it counts here when it is sent.
 *
 * @param {import("./database.js").Database} database
 * @param {Omit<Choice, "atMs">[]} wishes Of one chat and one kind.
 * @param {number} nowMs
 */
export const choose = (database, wishes, nowMs) => database.change(async (changes, transaction) => {
    const choices = new Choices(changes, transaction);
    const to = wishes[0].kind === "pin" ? wishes[0].chat : database.user;
    const made = [];
    for (const wish of wishes) {
        const choice = await choices.date(wish, nowMs);
        if (to === database.user) await choices.take(choice);
        made.push(choice);
    }
    for (const content of tellChoices(made)) sendClaim(changes.store, to, content);
}, "strict");

/**
 * The messages of some chats that have a star or a pin, the latest choice first.
 *
 * @param {import("./database.js").Database} database
 * @param {Chat[]} chats
 * @param {"star" | "pin"} kind
 * @returns {Promise<Entry[]>}
 */
export async function chosenEntries(database, chats, kind) {
    const chosen = chats.flatMap(choicesIn).filter((choice) => choice.kind === kind && choice.isOn);
    /** @type {Entry[][]} */
    const named = await database.read("entries", (entries) =>
        Promise.all(chosen.map(({ about }) => result(entries.index("message").getAll(about)))));
    const found = chosen
        .flatMap((choice, i) => named[i].find(({ chat, type }) => chat === choice.chat && type === "text") ?? []);
    return kind === "pin" ? found.slice(0, pinsMax) : found;
}
