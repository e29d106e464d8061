import { createDevice } from "../encryption/device.js";
import { withoutOldPrekeys } from "../encryption/prekey.js";
import { ticks } from "../history/ticks.js";
import { ClientSession } from "../protocol/client-session.js";
import { checkReceipt } from "./blocks.js";
import { forgetOldCopies, incomplete } from "./copies.js";
import { refuse, write } from "./drafts.js";
import { fetchAll, fetchGroup, fetchKeys } from "./fetching.js";
import { beginChecks, continueChecks, lossMark } from "./going-back.js";
import { announceDevices, takeFetchedGroup } from "./groups.js";
import { forgetRemovedDevices, takeFetchedKeys } from "./keys.js";
import { endSessions, pollLink, renewPrekey } from "./own-keys.js";
import { openHeld, receive } from "./receiving.js";
import { sendToLeftOut } from "./repair.js";
import { reporting, reportUnopened } from "./reports.js";
import { settleDoubts } from "./sender-keys.js";
import { sealAgain, sealDrafts, sent } from "./sending.js";
import { day, isGroup, Link, minute, queueOf, second, State } from "./state.js";
import { trustOf } from "./trust.js";

/** @typedef {import("../protocol/actions.js").Action} Action */

/** @type {Omit<import("./state.js").Takers, "load">} */
const takers = {
    async keys(state, user, outcome) {
        const { answer, code } = outcome;
        state.link.deferred.delete(user);
        if (answer?.releasedAtMs > (state.people.get(user)?.releasedAtMs ?? 0)
            || state.unread.size > 0 || ((code || answer?.deleted) && state.held.size > 0)) {
            const rules = await state.takers.load("../device/former-holders.js").catch(() => {});
            if (rules) return rules.takeAnswer(state, user, outcome);
            outcome = {};
        }
        if (await takeFetchedKeys(state, user, outcome)) await openHeld(state, user);
    },
    async group(state, name, asked, outcome) {
        const fetched = await takeFetchedGroup(state, name, asked, outcome);
        if (fetched !== undefined) await openHeld(state, fetched);
    },
};

/**
 * The session with a node and the encryption as one machine, without clock, socket and database.
 *
 * A step is `begin`, any number of events, and `end`. WebCrypto is asynchronous, so each call must have ended before
 * the next one begins.
 */
export class Device {
    #trust = "";
    #hasDrained = false;

    /** @param {ClientSession} session @param {State} state */
    constructor(session, state) {
        this.session = session;
        this.state = state;
        state.isSeen = (place) => place.author === state.user || this.#isWithin("readUpTo", place);
    }

    /**
     * @param {import("../account/account.js").Account} account
     * @param {ReadonlyMap<string, any>} saved
     * @param {import("../encryption/randomness.js").Randomness} random
     * @param {import("./state.js").Takers["load"]} load
     */
    static async open({ user, device, token }, saved, random, load = (path) => import(path)) {
        // Keys and numbers of an earlier device in this browser must never be used.
        const isOther = saved.has("own") && saved.get("own")?.device !== BigInt(device);
        const records = isOther ? new Map() : saved;
        const own = records.get("own") ?? (await createDevice(user, BigInt(device), random));
        const state = new State(own, records, random, { ...takers, load });
        if (isOther) for (const key of saved.keys()) state.records.set(key, null);
        if (!records.has("own")) state.records.set("own", own);
        const fraction = () => random.bytes(6).reduce((sum, byte) => (sum + byte) / 256, 0);
        return new Device(new ClientSession({ records, random: fraction, token }), state);
    }

    /** When to call `wake`. */
    get nextDeadlineMs() {
        const { link, drafts, unread, self, nowMs } = this.state;
        const isWaiting = link.refetchAtMs.size + link.unchecked.length + drafts.size + unread.size > 0
            || !self.prekeys.at(-1)?.uploadedAtMs || incomplete(this.state).length > 0;
        const nextSecondMs = nowMs - (nowMs % second) + second;
        return Math.min(this.session.nextDeadlineMs, link.isOnline && isWaiting ? nextSecondMs : Infinity);
    }

    /** @param {number} nowMs */
    begin(nowMs) {
        this.state.nowMs = nowMs;
        forgetRemovedDevices(this.state, false);
    }

    /**
     * Tells the session of an event.
     *
     * @param {(session: ClientSession, nowMs: number) => Action[]} event
     */
    async tell(event) {
        for (const action of event(this.session, this.state.nowMs)) await this.#follow(action);
    }

    /** Does what is due. */
    async wake() {
        const { state, state: { link, nowMs } } = this;
        this.session.heldReaders = new Set(link.receipts.keys());
        await this.tell((session) => session.wake(nowMs));
        if (!link.isOnline) return;
        const due = [...link.refetchAtMs].flatMap(([name, atMs]) => (nowMs < atMs ? [] : name));
        for (const name of due) link.refetchAtMs.delete(name);
        // A draft asks again by itself. Without one, nobody needs these keys.
        const needed = due.filter((name) => !link.keyless.has(name) || state.held.size > 0 || link.receipts.has(name));
        for (const name of needed.filter(isGroup)) fetchGroup(state, name);
        fetchAll(state, needed.filter((name) => !isGroup(name)));
        if (nowMs >= (link.drainedAtMs ?? Infinity) + day) this.#forgetOld();
        continueChecks(state);
        pollLink(state);
        if (state.unread.size > 0) (await state.takers.load("../device/asking.js").catch(() => {}))?.askAuthors(state);
        sendToLeftOut(state);
        await settleDoubts(state);
        await renewPrekey(state);
    }

    /**
     * Save `records` and `updates` in one transaction, and carry out the actions when it is on disk. Otherwise a
     * restart could use a key twice or lose a message.
     */
    async end() {
        const { state, session } = this;
        for (const [user, isOver] of state.link.deferred) {
            if (isOver() && !state.link.fetching.has(user)) fetchKeys(state, user);
        }
        // The backlog is complete when the chains of its authors are here.
        if (this.#hasDrained && state.link.fetching.size === 0) {
            this.#hasDrained = false;
            this.#forgetOld();
            beginChecks(state);
            state.actions.push({ type: "drained" });
        }
        // An empty list tells the other devices not to await this one's copies any more.
        if (state.self.owesReturn && !state.drafts.all.some(({ turn }) => turn === "again")) {
            state.changeSelf({ owesReturn: undefined });
            const isAwaited = state.isListed && state.readers(state.user).length > 0;
            if (isAwaited) write(state, state.user, { type: "blocks", blocks: [] });
        }
        await announceDevices(state);
        /** @type {Action[]} */
        const posted = [];
        // Without `ack` the backlog waits on the nodes, until the keys for its beginning are here.
        const { fetching, refetchAtMs } = state.link;
        const isFull = state.held.size >= 100
            && (fetching.size > 0 || state.held.all.some(({ incoming }) => refetchAtMs.has(queueOf(incoming))));
        // A device that is not linked can open nothing, so its `ack` would be a false `delivered`.
        const mayAcknowledge = state.isListed && state.link.isOnline && !isFull;
        if (mayAcknowledge) session.hold(await reportUnopened(state, (place) => this.#isWithin("ackDue", place)));
        const recipients = new Set(state.drafts.all.flatMap((draft) => (draft.posted ? [] : draft.to)));
        for (const to of recipients) posted.push(...session.askPosition(to, state.nowMs));
        await sealDrafts(state, (to) => session.isPaused(to),
            ({ id, to }, content) => posted.push(...session.post(id, to, content, state.nowMs)));
        await this.tell(() => [...posted, ...(mayAcknowledge ? session.readCycleEnded() : []), session.save()]);
        const trust = trustOf(state);
        const text = JSON.stringify([trust, ...trust.held, ...trust.strangers, ...trust.unconfirmed]);
        if (text !== this.#trust) {
            this.#trust = text;
            state.records.set("trust", trust);
            state.actions.unshift({ type: "trust", trust });
        }
        // A search for orphans reads the saved history, so even one in this step has missed such a message.
        if (state.updates.some((update) => update.type === "message" && this.#isDoubted(update.message))) {
            state.changeSelf({ orphansMarkedFor: undefined });
            state.actions.push({ type: "doubted" });
        } else if (state.self.receivedElsewhere && state.isListed && state.held.size === 0) {
            state.actions.push({ type: "doubted" });
        }
        const records = new Map(state.records);
        state.records.clear();
        return { records, updates: state.updates.splice(0), actions: state.actions.splice(0) };
    }

    /** @param {import("./state.js").Place} place */
    #isDoubted({ author, atMs }) {
        const { user, self } = this.state;
        return author === user && self.doubtedMs?.some(([from, to]) => from <= atMs && atMs <= to);
    }

    /** @param {"readUpTo" | "ackDue"} position @param {import("./state.js").Place} place */
    #isWithin(position, { chat: from, received }) {
        if (!received) return false;
        const [device, stream, n] = received;
        return n <= this.session.positionIn({ from, device, stream })[position];
    }

    /** @param {Action} action @returns {Promise<unknown>} */
    async #follow(action) {
        const { state } = this;
        switch (action.type) {
            case "save": return action.records.forEach((record, key) => state.records.set(key, record));
            case "show": return receive(state, action.message);
            case "stale": return sealAgain(state, action);
            case "reused": return endSessions(state);
            case "drained":
                state.link.hasBacklog = true;
                return (this.#hasDrained = true);
            case "tick": return state.updates.push({ type: "progress", id: action.id, fields: { tick: action.tick } });
            case "sent":
                sent(state, action.id, action.sentAtMs);
                if (action.sentAtMs) this.#setClock(action.sentAtMs);
                return state.updates.push(action, { type: "progress", id: action.id, fields: { tick: ticks.sent } });
            case "refused": return refuse(state, action.id, action.code);
            case "told": {
                const { receipt, groupReceipt, read, error } = action.frame;
                if (["MAILBOX_FULL", "DISK_FULL"].includes(error?.code)) state.link.full.add(error.to);
                if (groupReceipt) state.updates.push({ type: "groupReceipt", receipt: groupReceipt });
                if (receipt) return state.updates.push({ type: "receipt", receipt: checkReceipt(state, receipt) });
                if (read) return state.updates.push({ type: "read", read });
                break;
            }
            case "online":
                state.link.isOnline = true;
                state.link.hasLargeGroups = !!action.welcome.largeGroups;
                state.link.restoredAtMs = action.welcome.restoredAtMs ?? 0;
                state.link.lossMark = lossMark(action.welcome);
                this.session.hold(new Set(reporting(state)));
                this.#takeRestore(action.welcome);
                this.#askAgain();
                break;
            case "reconnect":
            case "stop":
                state.link = new Link();
                this.#hasDrained = false;
        }
        return state.actions.push(action);
    }

    /** @param {any} welcome */
    #takeRestore({ backupAtMs = 0, restoredAtMs }) {
        if (!restoredAtMs || restoredAtMs === this.state.self.lostMs?.[1]) return;
        this.state.changeSelf({ lostMs: [backupAtMs, restoredAtMs] });
        this.session.repeatReads();
    }

    /** Repeats the questions of the last connection. Held messages ask theirs when the own chain is here. */
    #askAgain() {
        const { state } = this;
        const doubted = state.people.entries
            .filter(([user, person]) => state.isBlocked(user) || person.hasGoneBack)
            .flatMap(([user, { mismatch }]) => [user, mismatch?.to ?? user]);
        for (const user of new Set([state.user, ...doubted])) fetchKeys(state, user);
    }

    /** @param {number} nodesMs */
    #setClock(nodesMs) {
        if (!this.state.self.linkedByMs) this.state.changeSelf({ linkedByMs: nodesMs });
        const clockMs = nodesMs - this.state.nowMs;
        if (Math.abs(clockMs - this.state.self.clockMs) > minute) this.state.changeSelf({ clockMs });
    }

    #forgetOld() {
        const { state } = this;
        state.link.drainedAtMs = state.nowMs;
        if (state.held.size === 0) state.changeSelf({ prekeys: withoutOldPrekeys(state.self.prekeys, state.nowMs) });
        forgetRemovedDevices(state, true);
        forgetOldCopies(state);
    }
}
