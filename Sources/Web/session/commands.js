import { logFailure, Refusal } from "../api/api.js";
import { fetchGroup, fetchKeys } from "../device/fetching.js";
import { agreeToGroup } from "../device/groups.js";
import { acceptHolder } from "../device/going-back.js";
import { agreeToPerson } from "../device/keys.js";
import { firstEntry } from "../device/own-keys.js";
import { reporting } from "../device/reports.js";
import { groupOf, isGroup } from "../device/state.js";
import { waitingKeys } from "../device/trust.js";
import { fromBase64, toBase64 } from "../encryption/bytes.js";
import { isRecoveryCode, isSameDevice, makeEntry } from "../encryption/chain.js";
import { load } from "./late.js";

/** @typedef {import("../device/state.js").State} State */
/** @typedef {import("../encryption/chain.js").Chain} Chain */

/**
 * What the commands use that the first screen does not load.
 *
 * @typedef {object} Means
 * @property {import("../api/api.js").Api} api
 * @property {<T>(act: (state: State) => T | Promise<T>) => Promise<T>} ask
 * @property {() => Promise<Chain>} ownChain
 * @property {(device: bigint, keys?: import("../encryption/device.js").DeviceKeys) => Promise<Chain>} changeChain
 * @property {(group: string, version: number) => Promise<import("../device/state.js").Group["members"]>} list
 * @property {typeof passOnUnlessChanged} passOnUnlessChanged
 */

/** How often a change is signed, if others change the same chain or group meanwhile. */
const triesMax = 5;

/** @param {unknown} error @param {number} attempt */
function passOnUnlessChanged(error, attempt) {
    if (!(error instanceof Refusal && error.code === "CHANGED_MEANWHILE" && attempt < triesMax)) throw error;
}

/**
 * What a person does with keys and waits for. It runs in the tab that has the connection. After an interruption the
 * person can do the same again.
 */
export class Commands {
    #connection;
    #api;
    /** The identities whose safety numbers were shown. The server could swap one while the person compares. */
    #shown = /** @type {Map<string, string>} */ (new Map());
    #history;
    #settling = Promise.resolve();

    /**
     * @param {import("./connection.js").Connection} connection
     * @param {import("../api/api.js").Api} api
     * @param {import("./claims.js").History} [history]
     */
    constructor(connection, api, history) {
        this.#history = history;
        this.#connection = connection;
        this.#api = api;
    }

    /** @returns {Means} */
    get #means() {
        return {
            api: this.#api, ask: (act) => this.#do(act), ownChain: () => this.ownChain(), passOnUnlessChanged,
            changeChain: (device, keys) => this.#changeChain(device, keys),
            list: (group, version) => this.#list(group, version),
        };
    }

    /** Resolves when the backlog is decrypted and saved. */
    async catchUp() {
        await this.#connection.until(({ link }) => link.drainedAtMs);
    }

    /** Resolves when texts and files no longer wait for the backlog, or no node can be reached. */
    async awaitBacklog() {
        const connection = this.#connection;
        await connection.until(({ link }) => connection.isOffline || (link.isOnline && !link.awaitsBacklog));
    }

    settleClaims() {
        return (this.#settling = this.#settling.then(async () => {
            if (!this.#history || !await this.#history.database.hasChores("claim")) return;
            await (await load("./claims.js")).settleClaims(this.#means, this.#history);
        }).catch((error) => logFailure("Some claims were not checked.", error)));
    }

    /** Resolves when no `ack` waits for a report. The nodes push again for what is not acknowledged. */
    async finishReports() {
        await this.#connection.until((state) => reporting(state).every((to) => state.link.full.has(to)));
    }

    /** Returns the code that this new device shows. */
    async startLinking() {
        return (await load("./linking.js")).startLinking(this.#means);
    }

    /** @param {string} typed The new device's code. Warn the person first: it will read all messages. */
    async addDevice(typed) {
        return (await load("./linking.js")).addDevice(this.#means, typed);
    }

    /** @param {string} device Of this account. @param {import("../encryption/content.js").Content} content */
    async tellDevice(device, content) {
        return (await load("./linking.js")).tellDevice(this.#means, device, content);
    }

    /** @param {string} id @param {string} password */
    async removeDevice(id, password) {
        const chain = await this.#changeChain(BigInt(id), undefined, password);
        // A device that was never linked is not in the chain.
        if (!chain.removed.has(BigInt(id))) await this.#api.delete(`devices/${id}`, { password });
    }

    /**
     * Begins a new chain on a device that cannot be linked. This removes all other devices.
     *
     * @param {string} password
     */
    async newIdentity(password) {
        if (await this.#do((state) => state.isListed)) throw new Refusal("BAD_KEYS", "this device is already linked");
        await this.#api.post("me/identity", { password, entry: toBase64(await this.#do(firstEntry)) });
        await this.ownChain();
    }

    /** The last device stays in the chain, so the next login needs a new identity. */
    async logOut() {
        const own = await this.#own();
        const chain = await this.#chain(own.user);
        if (chain.devices.size > 1 && chain.devices.has(own.device)) await this.#append(chain, own.device);
        else await this.#api.delete("sessions");
    }

    /** @param {string} [only] The person has looked at the new devices of the account, or at this one. */
    knowDevices(only) {
        const stays = (/** @type {string} */ id) => (only ? id !== only : isRecoveryCode(id));
        return this.#do((state) => state.changeSelf({ newDevices: state.self.newDevices.filter(stays) }));
    }

    /** @param {string} knownCode The person says that this recovery code is theirs. */
    knowCode(knownCode) {
        return this.#do((state) =>
            state.changeSelf({ knownCode, newDevices: state.self.newDevices.filter((id) => id !== knownCode) }));
    }

    /** The chain of this account after a new request. */
    async ownChain() {
        return this.#chain((await this.#own()).user);
    }

    async forBackup() {
        const { forBackup } = await load("../device/recovery.js");
        return this.#do(forBackup);
    }

    /** @param {Parameters<typeof import("../device/recovery.js").takeRecovery>[1]} recovery */
    async takeRecovery(recovery) {
        const { takeRecovery } = await load("../device/recovery.js");
        return this.#do((state) => takeRecovery(state, recovery));
    }

    /** @param {string} user */
    async safetyNumber(user) {
        // Two people can compare their numbers without a network.
        const isFetched = await this.#do(({ link, contacts }) => link.isOnline || !contacts.get(user));
        const other = await (isFetched ? this.#chain(user) : this.#do((state) => state.chain(user)));
        const own = await this.#do((state) => state.chain(state.user));
        const announced = await this.#do((state) => state.people.get(user)?.newIdentity);
        const identity = announced ? fromBase64(announced, 32) : other.heads[1];
        if (!own.heads[1] || !identity) throw new Refusal("NO_KEYS", `${user} has no keys yet`);
        const { safetyNumber } = await load("../encryption/safety-number.js");
        this.#shown.set(user, toBase64(identity));
        return safetyNumber(own.heads[1], identity);
    }

    /** @param {string} user The own chain and theirs, as the server shows them now. */
    async chainsWith(user) {
        return [await this.#chain((await this.#own()).user), await this.#chain(user)];
    }

    /**
     * The number that was shown last is the right one, or the person takes that back.
     *
     * @param {string} user
     */
    async verify(user, isVerified = true) {
        const verified = isVerified ? this.#shown.get(user) : undefined;
        const isDone = await this.#do(async (state) => {
            const { newIdentity } = state.people.get(user) ?? {};
            const known = (await state.chain(user)).heads[1];
            if (isVerified && (!verified || verified !== (newIdentity ?? (known ? toBase64(known) : verified)))) {
                return false;
            }
            if (isVerified) acceptHolder(state, user);
            if (newIdentity && isVerified) agreeToPerson(state, user);
            // A number that differs is no reason to send the messages that wait.
            if (isVerified || !newIdentity) state.people.change(user, { verified });
            return true;
        });
        if (!isDone) throw new Refusal("CHANGED_MEANWHILE", "the safety number may have changed: compare it again");
    }

    /**
     * The person wants to write in a conversation in spite of a warning.
     *
     * @param {string} chat
     * @param {string} [shown] The keys that waited when the person was asked, from `Trust.waiting`. For a group:
     *     the names of `Trust.unconfirmed`, with spaces between them.
     * @returns {Promise<boolean>} False if other keys or further members wait by now.
     */
    agree(chat, shown) {
        return this.#do((state) => {
            const waiting = waitingKeys(state.people.get(chat));
            if (shown !== undefined && waiting && waiting !== shown) return false;
            const names = shown?.split(" ");
            if (names && state.groups.get(chat)?.members.members.some((name) => !names.includes(name))) return false;
            (isGroup(chat) ? agreeToGroup : agreeToPerson)(state, chat);
            return true;
        });
    }

    /**
     * Takes a message back. False if it may have left this browser.
     *
     * @param {number} id
     */
    withdraw(id) {
        return this.#do((state) => {
            const draft = state.drafts.get(id);
            if (!draft || draft.posted || draft.turn) return false;
            state.drafts.delete(id);
            state.updates.push({ type: "withdrawn", id });
            return true;
        });
    }

    /** @param {string} name A person or a group. */
    async acceptRequest(name) {
        if (!isGroup(name)) await this.#do((state) => state.people.change(name, { isAccepted: true }));
        return this.#api.put(`requests/${name}`);
    }

    /** @param {string} from @returns {Promise<import("../history/entry.js").Entry[]>} */
    async previewRequest(from) {
        const [{ first }] = await Promise.all([this.#api.get(`requests/${from}`), this.#chain(from)]);
        const { preview } = await load("../device/preview.js");
        return this.#do((state) => preview(state, from, first));
    }

    /** @param {string} name @param {string[]} members */
    async createGroup(name, members) {
        return (await load("./new-members.js")).createGroup(this.#means, name, members);
    }

    /** @param {string} group @param {string[]} names */
    async addMembers(group, names) {
        return (await load("./new-members.js")).addMembers(this.#means, group, names);
    }

    /** @param {string} group */
    async openLink(group) {
        return (await load("./new-members.js")).openLink(this.#means, group);
    }

    /**
     * Resolves when this device encrypts without the member. The server's answer alone does not promise that.
     *
     * @param {string} group
     * @param {string} user Somebody else.
     */
    async removeMember(group, user) {
        const answer = await this.#api.delete(`groups/${group}/members/${user}`);
        await this.#connection.until((state) => !groupOf(state, group)?.members.members.includes(user));
        return answer;
    }

    /** @param {string} group @param {string} user Resolves when this device takes no older invitation of them. */
    async uninvite(group, user) {
        const answer = await this.#api.delete(`groups/${group}/invitations/${user}?announce=true`);
        if (!answer?.version) throw new Refusal("UNAVAILABLE", "the node is too old to tell the members");
        await this.#list(group, Number(answer.version));
    }

    /** @param {string} group */
    async closeLink(group) {
        await this.#api.delete(`groups/${group}/link`);
        await this.#connection.until((state) => !groupOf(state, group)?.members.openLink);
    }

    /** @param {string} group @param {string} secret */
    async joinGroup(group, secret) {
        const answer = await this.#api.post(`groups/${group}/join`, { secret });
        // The person has chosen to come back, so there is nothing to ask.
        await this.#list(group, Number(answer.version)).then(() => this.agree(group), () => {});
        return answer;
    }

    /** The person has read that the server was restored. */
    knowRestore() {
        return this.#do((state) => state.changeSelf({ isRestoreNew: false }));
    }

    /** As an admin, repeats the removals that a restore has undone. It adds nobody: a server can claim a restore. */
    async repairGroups() {
        for (const [group, { repair }] of await this.#do((state) => state.groups.entries)) {
            if (!repair) continue;
            await (await load("./group-repair.js")).repairGroup(this.#means, this, group, repair);
            await this.#do((state) => state.groups.change(group, { repair: undefined }));
        }
    }

    /** @template T @param {(state: State) => T | Promise<T>} act */
    #do(act) {
        return this.#connection.ask(({ state }) => act(state));
    }

    #own() {
        return this.#do(({ own }) => own);
    }

    /**
     * The chain of an account after a new request.
     *
     * @param {string} user
     */
    async #chain(user) {
        await this.#connection.until(({ link }) => link.isOnline);
        await this.#do((state) => fetchKeys(state, user));
        await this.#connection.until(({ link }) => !link.fetching.has(user));
        return this.#do((state) => state.chain(user));
    }

    /**
     * Adds a device if there are keys, else removes it. Returns the chain with the change.
     *
     * @param {bigint} device
     * @param {import("../encryption/device.js").DeviceKeys} [keys]
     * @param {string} [password]
     */
    async #changeChain(device, keys, password) {
        for (let attempt = 0; attempt <= triesMax; attempt++) {
            const chain = await this.ownChain();
            const listed = chain.devices.get(device);
            if (keys ? listed && isSameDevice(listed, keys) : !listed) return chain;
            await this.#append(chain, device, keys, password).catch((error) => passOnUnlessChanged(error, attempt));
        }
        throw new Refusal("UNAVAILABLE", "the server does not show the change: try again");
    }

    /**
     * @param {Chain} chain
     * @param {bigint} device
     * @param {import("../encryption/device.js").DeviceKeys} [keys]
     * @param {string} [password]
     */
    async #append(chain, device, keys, password) {
        const entry = await makeEntry(chain, await this.#own(), device, keys);
        await this.#api.put(`me/keys/${chain.entries.length}`, { entries: [toBase64(entry)], password });
    }

    /**
     * Waits until the member list has at least this version.
     *
     * @param {string} group
     * @param {number} version
     */
    async #list(group, version) {
        await this.catchUp();
        await this.#do((state) => groupOf(state, group) ?? fetchGroup(state, group));
        return this.#connection.until((state) => {
            const members = groupOf(state, group)?.members;
            return members && members.version >= version ? members : undefined;
        });
    }
}
