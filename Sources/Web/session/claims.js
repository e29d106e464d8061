import { logFailure, Refusal } from "../api/api.js";
import { compose } from "../device/sending.js";
import { toBase64 } from "../encryption/bytes.js";
import { mayChange } from "../encryption/content.js";
import { Choices, choicesIn, readChoices, tellChoices } from "../history/choices.js";
import { Chores } from "../history/chores.js";
import { sendClaim } from "../history/outgoing.js";
import { wasAdmin } from "../history/roles.js";
import { answerRequests } from "../history/witness-answers.js";

// Messages that count only if their sender had the right: choices, and deletions of other people's messages.
// Requests to a witness are stored among them, because they too wait for the backlog.

/** @typedef {import("../history/entry.js").Message} Message */
/** @typedef {import("../history/changes.js").Changes} Changes */
/** @typedef {import("../history/database.js").Database} Database */
/** @typedef {{ database: Database, report: (changed: import("../history/store.js").Changed) => void }} History */
/** @typedef {import("./commands.js").Means} Means */
/** @typedef {{ members?: { user: string, admin: boolean }[], writers?: { sinceMs: number } }} Group */
/** @typedef {Message & Pick<Group, "writers"> & { key: any[] }} Claim It has the `writers` of its arrival. */

/**
 * Those of a group stay stored while the nodes do not answer for it.
 *
 * @param {Means} means
 * @param {History} history
 * @returns {Promise<void>}
 */
export async function settleClaims(means, history) {
    const { database } = history;
    const chores = await new Chores(database, "claim").all();
    for (const { key, to, content } of chores.filter(({ to }) => to)) {
        const times = await database.times(to, content.about);
        await means.ask((state) => {
            compose(state, to, content, times);
            state.updates.push({ type: "settled", key });
        });
    }
    const isAsked = chores.some((chore) => "beforeMs" in chore);
    if (isAsked && await means.ask(({ link }) => link.drainedAtMs !== undefined)) {
        history.report(await answerRequests(database));
    }
    const all = /** @type {(import("../history/chores.js").Chore & Claim)[]} */ (
        chores.filter((chore) => !chore.to && !("beforeMs" in chore)));
    const groups = new Set(all.map(({ chat }) => chat).filter((chat) => chat.startsWith("~")));
    for (const claim of all.filter(({ chat }) => !groups.has(chat))) await settle(means, history, claim, {});
    for (const name of groups) {
        const group = await lookAt(means, name).catch((error) => logFailure("A group was not shown.", error));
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

/** @param {Means} means @param {History} history @param {Claim} claim @param {Group} group */
async function settle(means, { database, report }, claim, group) {
    const { user } = database;
    const isAllowed = !claim.content || await hasRight(means, database, claim, group);
    report(await database.change(async (changes, transaction) => {
        transaction.objectStore("payloads").delete(claim.key);
        if (!claim.content) await tellOwnDevices(changes, user);
        else if (!isAllowed) await tellRefusal(changes, claim, "NOT_AN_ADMIN");
        else if (claim.content.type === "deletion") await takeDeletion(changes, claim, user);
        else {
            for (const choice of readChoices(claim, user)) await new Choices(changes, transaction).take(choice);
        }
    }));
}

/** @param {Means} means @param {Database} database @param {Claim} claim @param {Group} group */
async function hasRight({ ask }, database, claim, { members, writers }) {
    const { chat, atMs, origin, content } = claim;
    if (content.type === "deletion") return chat.startsWith("~") && wasAdmin(database, claim, members);
    // The rule may have ended since, and a device that was away learns of it only now.
    const isOpen = [claim.writers, writers].every((rule) => !rule || atMs <= rule.sinceMs);
    if (chat !== database.user) return isOpen || wasAdmin(database, claim, members);
    // The thief of a removed device must not silence a chat.
    return ask(async (state) => (await state.chain(chat)).devices.has(BigInt(origin?.[0] ?? 0)));
}

/**
 * For a new device, and after release 0.7. Stars and pins go with their messages, in the transfer.
 *
 * @param {Changes} changes
 * @param {string} to
 */
async function tellOwnDevices({ store }, to) {
    const settings = (await store.chats()).flatMap(choicesIn).filter(({ about }) => !about);
    for (const content of tellChoices(settings)) sendClaim(store, to, content);
}

/** @param {Changes} changes @param {Claim} claim @param {string} user */
async function takeDeletion(changes, claim, user) {
    const { chat, atMs, content, content: { author: from, about } } = claim;
    const isByAdmin = claim.author === user ? "doubtful" : true;
    await changes.messages.change({ chat, author: from, atMs, content, isByAdmin });
    const isLate = (await changes.store.named(toBase64(about), chat))
        .some((entry) => !mayChange("deletion", { from, sentAtMs: atMs }, { from, sentAtMs: entry.atMs }));
    if (isLate) await tellRefusal(changes, claim, "TOO_LATE");
}

/** @param {Changes} changes @param {Claim} claim @param {string} code Only the sending device shows it. */
async function tellRefusal({ own }, { chat, id }, code) {
    if (id !== undefined) await own.note(chat, { event: "unchanged", code });
}
