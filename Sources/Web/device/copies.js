import { isControl, readContent } from "../encryption/content.js";
import { refuse } from "./drafts.js";
import { day, groupOf, isGroup, second } from "./state.js";

// Sent messages, kept for readers who could not decrypt them.

/** @typedef {import("./state.js").State} State */

export const copyLifetimeMs = 14 * day;
export const copiesMax = 2000;

/** @param {State} state @param {Omit<import("./state.js").Copy, "atMs">} copy */
export function keepCopy(state, copy) {
    state.copies.set(copy.id, { ...copy, atMs: state.nowMs });
    for (const { id } of state.copies.all.slice(0, -copiesMax)) if (!state.drafts.get(id)) state.copies.delete(id);
}

/**
 * Those to whom a message was written, and who are no longer in its group.
 *
 * @param {State} state
 * @param {import("./state.js").Copy} copy
 */
export function formerMembers(state, { to, readers, latecomers = [] }) {
    const present = new Set([...(groupOf(state, to)?.members.members ?? readers), ...latecomers]);
    return readers.filter((user) => !present.has(user));
}

/**
 * A copy leaves only under its id, and only if all who would get it were meant to. Otherwise its draft is refused.
 *
 * @param {State} state
 * @param {import("./state.js").Draft} draft
 * @param {string[]} users
 * @param {(view: import("./state.js").View) => Promise<string>} compare Readers would warn of a view that differs.
 * @returns {Promise<{ seed?: import("./state.js").Seed } | undefined>} The seed to use again, if the draft may leave.
 */
export async function admit(state, { id, to, json, turn, seed, aheadOf }, users, compare) {
    // A server can answer `STALE_KEYS` and still deliver, so what people see keeps its id then too.
    const fits = seed && (turn || !isControl(readContent(json).type))
        && (!seed.view || ["same", "older"].includes(await compare(seed.view)));
    if (turn !== "again") return fits ? { seed } : {};
    const copy = state.copies.get(id);
    for (const user of copy ? formerMembers(state, copy) : []) {
        if (state.mayRepeat(`left ${to} ${user}`, Infinity)) state.tell(to, user, { event: "readerLeft" });
    }
    const isForAll = (aheadOf ?? [id]).map((one) => state.copies.get(one)).some((one) => {
        const readers = new Set(one?.readers.filter((user) => !one.latecomers?.includes(user)));
        // A name that was released since has another holder.
        return users.every((user) => readers.has(user)
            && (state.people.get(user)?.releasedAtMs ?? 0) <= (one?.storedAtMs ?? 0));
    });
    if (aheadOf && isForAll) return {};
    if (fits && isForAll) return { seed };
    if (!isGroup(to) || readContent(json).type !== "deletion") return refuse(state, id);
    // A deletion shows a later member nothing, so it can go as a new message.
    state.drafts.change(id, { turn: undefined, seed: undefined });
    return {};
}

/**
 * A message can pass the check for `STALE_KEYS` and still be ordered behind an event. So new members may ask for the
 * messages of the last seconds.
 *
 * @param {State} state
 * @param {string} group
 * @param {string[]} added
 */
export function addReaders(state, group, added) {
    // A name that comes back may have another holder.
    for (const { id, to } of incomplete(state)) takeLeftOut(state, id, (user) => to === group && added.includes(user));
    for (const { id, to, posted } of state.drafts.all) {
        const leftOut = posted?.leftOut?.filter((user) => !added.includes(user));
        if (posted && to === group) state.drafts.change(id, { posted: { ...posted, leftOut } });
    }
    changeReaders(state, ({ to, readers, atMs }) =>
        (to === group && Math.abs(state.nowMs - atMs) < 10 * second ? [...readers, ...added] : readers));
}

/** @param {State} state */
export const incomplete = (state) => state.copies.all.filter(({ leftOut }) => leftOut?.length);

/** @param {State} state @param {number} id @param {(user: string) => boolean} isTaken */
export function takeLeftOut({ copies }, id, isTaken) {
    const all = copies.get(id)?.leftOut ?? [];
    const taken = all.filter(isTaken);
    if (taken.length > 0) copies.change(id, { leftOut: all.filter((user) => !isTaken(user)) });
    return taken;
}

/** @param {State} state @param {(sent: { to: string, readers: string[], atMs: number }) => string[]} change */
export function changeReaders({ drafts, copies, nowMs }, change) {
    /** @param {Parameters<typeof change>[0] & { latecomers?: string[] }} copy */
    const changed = (copy) => {
        const readers = change(copy);
        // They may ask for it, but it was not written to them.
        const latecomers = [...(copy.latecomers ?? []), ...readers.filter((user) => !copy.readers.includes(user))];
        return { readers, latecomers };
    };
    for (const { id, to, posted } of drafts.all) {
        if (posted) drafts.change(id, { posted: { ...posted, ...changed({ ...posted, to, atMs: nowMs }) } });
    }
    for (const copy of copies.all) {
        if (change(copy).length !== copy.readers.length) copies.change(copy.id, changed(copy));
    }
}

/** @param {State} state */
export function forgetOldCopies(state) {
    for (const { id, atMs } of state.copies.all) {
        if (state.nowMs >= atMs + copyLifetimeMs && !state.drafts.get(id)) state.copies.delete(id);
    }
}
