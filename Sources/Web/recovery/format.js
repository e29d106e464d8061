import { fromBase64, isSame, join, Reader, text, u8, u64, utf8 } from "../encryption/bytes.js";
import { readPrekey } from "../encryption/prekey.js";
import { agreementPublic, checkSignature, dh, hkdf, seal, sign, unseal } from "../encryption/primitives.js";
import { decapsulate, systemRandomness } from "../encryption/randomness.js";
import { Refused } from "../encryption/refused.js";

// The files of a backup: one head, and parts with records.

/** @typedef {import("../history/transfer.js").Saved} Saved */
/** @typedef {{ id: string, key: string }} Part */
/**
 * @typedef {object} Head
 * @property {number} savedAtMs
 * @property {Part[]} parts
 * @property {string[]} contents Payloads of the types `verified`, `group keys`, `blocks` and `lifetimes`.
 * @property {string[]} accepted
 * @property {Record<string, string>} [identities] By user. Release 0.7 has saved none.
 * @property {number} [unsavedFiles] How many files of its messages the backup lacks.
 * @property {import("./unmet.js").Unmet[]} [deletions]
 * @property {Record<string, string>} apps What only one kind of app understands.
 */

const format = 1;
const label = "Roost 1 backup";
/** Proxies often refuse a request of more than 1 MiB. */
const partBytesMax = 800_000;

/** @param {string} json Its exact length is hidden. */
export function padded(json) {
    const bytes = utf8(json);
    return join(bytes, utf8(" ".repeat(-bytes.length & 4095)));
}

/** @param {Uint8Array} bytes */
export const parse = (bytes) => JSON.parse(new TextDecoder().decode(bytes));

/** @param {Uint8Array} secrets @param {string} user @param {bigint} writer */
const headKey = (secrets, user, writer) =>
    hkdf(secrets, new Uint8Array(), join(text(label), text(user), u64(writer)), 32);

/**
 * @param {Head} head
 * @param {import("../encryption/device.js").OwnDevice} own
 * @param {{ device: bigint, keys: import("../encryption/device.js").DeviceKeys }} code
 * @param {Uint8Array} published The code's prekey.
 */
export async function sealHead(head, own, code, published) {
    const prekey = await readPrekey(published, own.user, code.device, code.keys);
    const ephemeral = systemRandomness.bytes(32);
    const { secret, ciphertext } = await systemRandomness.encapsulate(prekey.kem);
    const start = join(u8(format), await agreementPublic(ephemeral), ciphertext);
    const key = await headKey(join(await dh(ephemeral, prekey.agree), secret), own.user, own.device);
    const body = join(start, await seal(key, padded(JSON.stringify(head)), start));
    return join(body, await sign(own.signingKey, label, body));
}

/**
 * @param {Uint8Array} bytes
 * @param {bigint} writer It is or was in the chain.
 * @param {import("../encryption/chain.js").Chain} chain
 * @param {import("./code.js").RecoveryKeys} keys
 * @returns {Promise<Head>}
 */
export async function openHead(bytes, writer, chain, keys) {
    const entry = chain.entries.find((one) => isSame(one.subarray(33, 41), u64(writer)));
    if (!entry) throw new Refused("device", "its writer is not in the chain");
    return await openHeadBy(bytes, [entry], keys);
}

/** @param {Uint8Array} entry Of a chain. */
export const deviceOf = (entry) => new Reader(entry.subarray(33)).u64();

/**
 * @param {Uint8Array} bytes
 * @param {Uint8Array[]} entries The first is trusted. Each adds the device that signs the next, the last the writer.
 * @param {import("./code.js").RecoveryKeys} keys
 * @returns {Promise<Head>}
 */
export async function openHeadBy(bytes, entries, { own, prekey }) {
    let [entry] = entries;
    for (const next of entries.slice(1)) {
        if (next[32] !== 1) throw new Refused("chain", "an entry adds no device");
        await checkSignature(entry.slice(41, 73), next.slice(-64), "Roost 1 entry", next.slice(0, -64));
        entry = next;
    }
    const body = bytes.slice(0, -64);
    await checkSignature(entry.slice(41, 73), bytes.slice(-64), label, body);
    const start = body.slice(0, 1121);
    const reader = new Reader(start);
    if (reader.u8() !== format) throw new Refused("format", "a newer app has written it");
    const secrets = join(await dh(prekey.agree, reader.take(32)), await decapsulate(prekey.kem, reader.take(1088)));
    const key = await headKey(secrets, own.user, deviceOf(entry));
    return parse(await unseal(key, body.subarray(start.length), start));
}

/** @param {string} _ @param {unknown} value Other clients would refuse a whole part for half of a surrogate pair. */
const wellFormed = (_, value) => (typeof value === "string" ? value.replace(/\p{Surrogate}/gu, "\ufffd") : value);

/** Collects records for a part. It ends at a place that depends on their ids, so a change leaves other parts alone. */
export class Cutter {
    /** @type {{ json: string, place: number }[]} */
    #held = [];
    #bytes = 0;

    /** @param {Saved} record @returns {boolean} Whether it ends the part. */
    add(record) {
        const id = record.id ?? record.had;
        const [high, low] = id ? fromBase64(id).subarray(-2) : [0, 1];
        const [json, place] = [JSON.stringify(record, wellFormed), high * 256 + low];
        this.#held.push({ json, place });
        this.#bytes += json.length;
        return this.#bytes > partBytesMax || (this.#held.length >= 256 && place % 2048 === 0);
    }

    /** @param {boolean} [isOpen] The last parts are small, because each new message changes one. */
    take(isOpen) {
        const [held, parts] = [this.#held, /** @type {Uint8Array[]} */ ([])];
        while (held.length > 0) {
            const end = isOpen ? held.findIndex(({ place }, i) => i >= 63 && place % 64 === 0) + 1 : 0;
            parts.push(padded(`[${held.splice(0, end || held.length).map(({ json }) => json)}]`));
        }
        this.#bytes = 0;
        return parts;
    }
}

/** @param {Saved[]} records @returns {Generator<Uint8Array>} */
export function* cut(records) {
    const cutter = new Cutter();
    for (const record of records) if (cutter.add(record)) yield* cutter.take();
    yield* cutter.take(true);
}

/**
 * A deletion for everyone in any backup wins, and so does an edit.
 *
 * @param {Saved[][]} backups The latest first.
 */
export function merge(backups) {
    /** @type {Saved[]} */
    const merged = [];
    const [ids, places, writers] = [new Set(backups.flat().map(({ id }) => id)), new Map(), new Map()];
    for (const [number, backup] of backups.entries()) {
        for (const record of backup.filter(({ had }) => !(had && ids.has(had)))) {
            const place = places.get(record.id);
            if (place !== undefined) merged[place] = joined(merged[place], record);
            else if (record.id) places.set(record.id, merged.push(record) - 1);
            else {
                // One backup can have several lines of the same time.
                const name = record.had ?? `${record.chat} ${record.atMs}`;
                if (!writers.has(name)) writers.set(name, number);
                if (writers.get(name) === number) merged.push(record);
            }
        }
    }
    return backups.length > 1 ? merged.sort((a, b) => (a.atMs ?? 0) - (b.atMs ?? 0)) : merged;
}

/** @param {Saved[][]} versions The oldest first. @returns {Saved[]} Each message's first record, and no deletion. */
export function mergeOldest(versions) {
    const seen = new Set();
    return merge(versions.map((records) =>
        records.filter(({ chat, id, deleted }) => chat && !deleted && !(id && seen.has(id)) && seen.add(id))));
}

/** @param {Saved} later @param {Saved} earlier @returns {Saved} */
function joined(later, earlier) {
    if (!later.chat || !earlier.chat) return { id: later.id };
    const record = earlier.edited && !later.edited ? earlier : later;
    const marked = [later, earlier].find(({ mark, loss }) => mark || loss);
    return marked ? { ...record, mark: marked.mark, loss: marked.loss } : record;
}
