import { appendAll, makeEntry } from "../../../Sources/Web/encryption/chain.js";
import { newContact, withoutRemoved } from "../../../Sources/Web/encryption/contact.js";
import { writeContent } from "../../../Sources/Web/encryption/content.js";
import { createDevice } from "../../../Sources/Web/encryption/device.js";
import { openMessage, sealMessage } from "../../../Sources/Web/encryption/message.js";
import { sessionToSend } from "../../../Sources/Web/encryption/sessions.js";
import { createPrekey, withoutOldPrekeys } from "../../../Sources/Web/encryption/prekey.js";
import { systemRandomness } from "../../../Sources/Web/encryption/randomness.js";

/** @typedef {import("../../../Sources/Web/encryption/contact.js").Contact} Contact */
/** @typedef {import("../../../Sources/Web/encryption/content.js").Content} Content */

/** What the server keeps: device chains and prekeys. Tests change it to let the server lie. */
export class Server {
    /** @type {Map<string, Uint8Array[]>} */
    chains = new Map();
    /** @type {Map<string, Map<bigint, Uint8Array>>} */
    prekeys = new Map();

    /** @param {string} user @param {bigint} device @param {Uint8Array} published */
    publish(user, device, published) {
        this.prekeys.set(user, new Map(this.prekeys.get(user)).set(device, published));
    }

    /** @param {Client} client @param {Uint8Array} entry */
    append({ own }, entry) {
        this.chains.set(own.user, [...(this.chains.get(own.user) ?? []), entry]);
    }
}

/** One device of a person, with its state in memory. */
export class Client {
    /** @type {Map<string, Contact>} */
    contacts = new Map();
    /** @type {import("../../../Sources/Web/encryption/prekey.js").OwnPrekey[]} */
    prekeys = [];
    nowMs = 0;

    /** @param {Server} server @param {import("../../../Sources/Web/encryption/device.js").OwnDevice} own */
    constructor(server, own) {
        this.server = server;
        this.own = own;
    }

    /**
     * The first device of a new account.
     *
     * @param {Server} server
     * @param {string} user
     * @param {bigint} device
     */
    static async register(server, user, device) {
        const client = new Client(server, await createDevice(user, device, systemRandomness));
        const { chain } = await newContact(user);
        server.append(client, await makeEntry(chain, client.own, device, client.own.keys));
        await client.replacePrekey();
        return client;
    }

    /**
     * Adds another device to this account.
     *
     * @param {bigint} device
     */
    async link(device) {
        const linked = new Client(this.server, await createDevice(this.own.user, device, systemRandomness));
        const { chain } = await this.contact(this.own.user);
        this.server.append(this, await makeEntry(chain, this.own, device, linked.own.keys));
        linked.nowMs = this.nowMs;
        await linked.replacePrekey();
        return linked;
    }

    /** @param {bigint} device */
    async remove(device) {
        const { chain } = await this.contact(this.own.user);
        this.server.append(this, await makeEntry(chain, this.own, device));
    }

    async replacePrekey() {
        const prekey = await createPrekey(this.prekeys, this.own, systemRandomness);
        this.prekeys = [...this.prekeys, { ...prekey, uploadedAtMs: this.nowMs }];
        this.server.publish(this.own.user, this.own.device, prekey.published);
    }

    /** Everything that was sent before has arrived. */
    drained() {
        this.prekeys = withoutOldPrekeys(this.prekeys, this.nowMs);
        for (const [user, contact] of this.contacts) this.contacts.set(user, withoutRemoved(contact));
    }

    /**
     * The contact, with what the server has of its chain since the last time.
     *
     * @param {string} user
     */
    async contact(user) {
        const known = this.contacts.get(user) ?? (await newContact(user));
        const entries = (this.server.chains.get(user) ?? []).slice(known.chain.entries.length);
        const contact = entries.length > 0 ? { ...known, chain: await appendAll(known.chain, entries) } : known;
        this.contacts.set(user, contact);
        return contact;
    }

    /** @param {string} to @param {Content} content @param {{ only?: any[], renew?: boolean }} [options] */
    async send(to, content, options) {
        const contacts = [await this.contact(to), await this.contact(this.own.user)];
        const isKeyNeeded = options?.renew || contacts.some(({ chain, sessions }) => [...chain.devices.keys()].some(
            (device) => device !== this.own.device && !sessionToSend(sessions.get(device) ?? [], this.nowMs)));
        const sealed = await sealMessage({
            own: this.own,
            to,
            contacts: this.contacts,
            prekeys: isKeyNeeded ? this.server.prekeys : undefined,
            content: writeContent(content),
            nowMs: this.nowMs,
            random: systemRandomness,
            ...options,
        });
        sealed.contacts.forEach((contact, user) => this.contacts.set(user, contact));
        return { from: this.own.user, device: this.own.device, to, body: sealed.body, id: sealed.id };
    }

    /** @param {{ from: string, device: bigint, to: string, body: Uint8Array, lifetimeS?: number }} message */
    async read(message) {
        for (const user of new Set([message.from, message.to, this.own.user])) await this.contact(user);
        const { own, contacts, prekeys, nowMs } = this;
        const opened = await openMessage({ own, contacts, prekeys, nowMs, ...message });
        opened.contacts.forEach((contact, user) => this.contacts.set(user, contact));
        this.prekeys = opened.prekeys;
        return opened;
    }

    /** Everything that must stay the same when a message is refused. */
    get state() {
        return { contacts: this.contacts, prekeys: this.prekeys };
    }
}

/** Two people with one device each. */
export async function twoPeople() {
    const server = new Server();
    const [alice, bob] = [await Client.register(server, "alice", 1n), await Client.register(server, "bob", 11n)];
    return { server, alice, bob };
}

/** @param {string} text */
export const say = (text) => ({ type: "text", text });

/**
 * A repeatable stream of numbers below `limit`.
 *
 * @param {number} seed
 */
export function dice(seed) {
    let state = seed * 2654435761 + 1;
    return (/** @type {number} */ limit) => {
        state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
        return Math.floor((state / 2 ** 32) * limit);
    };
}
