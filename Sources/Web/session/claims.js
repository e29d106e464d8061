import { Refusal } from "../api/api.js";
import { toBase64 } from "../encryption/bytes.js";
import { mayChange } from "../encryption/content.js";
import { Choices, choicesIn, readChoices, tellChoices } from "../history/choices.js";
import { Chores } from "../history/chores.js";
import { wasAdmin } from "../history/roles.js";

// Messages that count only if their sender had the right: choices, and deletions of other people's messages.

/** @typedef {import("../history/entry.js").Message} Message */
/** @typedef {import("../history/database.js").Database} Database */
/** @typedef {{ database: Database, report: (changed: import("../history/store.js").Changed) => void }} History */
/** @typedef {import("./commands.js").Means} Means */
/** @typedef {{ members?: { user: string, admin: boolean }[], writers?: { sinceMs: number } }} Group */

/**
 * Those of a group stay stored while the nodes do not answer for it.
 *
 * @param {Means} means
 * @param {History} history
 * @returns {Promise<void>}
 */
export async function settleClaims(means, history) {
    const all = /** @type {(import("../history/chores.js").Chore & Message)[]} */ (
        await new Chores(history.database, "claim").all());
    const groups = new Set(all.map(({ chat }) => chat).filter((chat) => chat.startsWith("~")));
    for (const claim of all.filter(({ chat }) => !groups.has(chat))) await settle(means, history, claim, {});
    for (const name of groups) {
        const group = await lookAt(means, name).catch((error) => console.info("A group was not shown.", error));
        for (const claim of all) if (group && claim.chat === name) await settle(means, history, claim, group);
    }
}

/** @param {Means} means @param {string} name @returns {Promise<Group>} When the history has its events. */
async function lookAt({ api, ask, list }, name) {
    const demandBacklog = async () => {
        const isIn = await ask(({ link, held }) =>
            link.drainedAtMs !== undefined && held.all.every(({ incoming }) => incoming.to !== name));
        if (!isIn) throw new Refusal("OFFLINE", "events are still on their way");
    };
    await demandBacklog();
    try {
        const group = await api.get(`groups/${name}`);
        // The latest events may have expired.
        await list(name, Number(group.version)).catch(demandBacklog);
        return group;
    } catch (error) {
        if (error instanceof Refusal && error.code === "UNKNOWN_GROUP") return {};
        throw error;
    }
}

/** @param {Means} means @param {History} history @param {Message & { key: any[] }} claim @param {Group} group */
async function settle(means, { database, report }, claim, group) {
    const { user } = database;
    const isAllowed = !claim.content || await hasRight(means, database, claim, group);
    report(await database.change(async (changes, transaction) => {
        transaction.objectStore("payloads").delete(claim.key);
        if (!claim.content) await tellNewDevice(changes, user);
        else if (claim.content.type === "deletion") await takeDeletion(changes, claim, isAllowed);
        else if (isAllowed) {
            for (const choice of readChoices(claim, user)) await new Choices(changes, transaction).take(choice);
        }
    }));
}

/** @param {Means} means @param {Database} database @param {Message} claim @param {Group} group */
async function hasRight({ ask }, database, claim, { members, writers }) {
    const { chat, atMs, origin, content } = claim;
    if (content.type === "deletion") return chat.startsWith("~") && wasAdmin(database, claim, members);
    if (chat !== database.user) return !writers || atMs <= writers.sinceMs || wasAdmin(database, claim, members);
    // The thief of a removed device must not silence a chat.
    return ask(async (state) => (await state.chain(chat)).devices.has(BigInt(origin?.[0] ?? 0)));
}

/**
 * Stars and pins go with their messages, in the transfer.
 *
 * @param {import("../history/changes.js").Changes} changes
 * @param {string} to
 */
async function tellNewDevice({ store }, to) {
    const settings = (await store.chats()).flatMap(choicesIn).filter(({ about }) => !about);
    for (const content of tellChoices(settings)) store.addTask({ to, content });
}

/** @param {import("../history/changes.js").Changes} changes @param {Message} claim @param {boolean} isAllowed */
async function takeDeletion({ store, messages, own }, { chat, atMs, id, content }, isAllowed) {
    const { author: from, about } = content;
    if (isAllowed) await messages.change({ chat, author: from, atMs, content, isByAdmin: true });
    if (id === undefined) return;
    const isLate = (await store.named(toBase64(about), chat))
        .some((entry) => !mayChange("deletion", { from, sentAtMs: atMs }, { from, sentAtMs: entry.atMs }));
    const code = isAllowed ? isLate && "TOO_LATE" : "NOT_AN_ADMIN";
    if (code) await own.note(chat, { event: "unchanged", code });
}
