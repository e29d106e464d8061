import { Refusal } from "../api/api.js";
import { toBase64 } from "../encryption/bytes.js";
import { append, devicesMax, isRecoveryCode, makeEntry } from "../encryption/chain.js";
import { keysOf } from "./code.js";

// The changes of the device chain that concern a recovery code.

/** @typedef {import("../encryption/device.js").OwnDevice} OwnDevice */
/** @typedef {{ api: import("../api/api.js").Api, client: import("../session/client.js").Client }} Home */

/** @param {Home} home @param {string} device `trust` may not show one that was just added. */
export const isLinked = async ({ client }, device) =>
    client.trust.devices.includes(device) || (await client.ownChain()).devices.has(BigInt(device));

/**
 * Removes some devices and those that are logged out, and adds one, in one request. It can be repeated.
 *
 * @param {Home} home
 * @param {{ added: OwnDevice, signer: OwnDevice, removes: (device: bigint) => boolean, password?: string }} change
 */
export async function changeChain({ api, client }, { added, signer, removes, password }) {
    let chain = await client.ownChain();
    const { length } = chain.entries;
    const loggedIn = (await api.get("devices")).devices.map((/** @type {any} */ { device }) => BigInt(device));
    for (const id of chain.devices.keys()) {
        if (id === added.device || id === signer.device || (loggedIn.includes(id) && !removes(id))) continue;
        chain = await append(chain, await makeEntry(chain, signer, id));
    }
    if (!chain.devices.has(added.device)) {
        if (chain.devices.size === devicesMax) throw new Refusal("TOO_MANY_DEVICES", "the chain is full");
        chain = await append(chain, await makeEntry(chain, signer, added.device, added.keys));
    }
    const entries = chain.entries.slice(length).map(toBase64);
    if (entries.length > 0) await api.put(`me/keys/${length}`, { entries, password });
}

/** @param {Home} home @param {import("./code.js").RecoveryKeys} keys */
export const publishPrekey = ({ api }, { own, prekey }) =>
    api.put("me/prekey", { prekey: toBase64(prekey.published), code: `${own.device}` });

/**
 * Makes this the account's recovery code, in place of an earlier one.
 *
 * @param {Home} home
 * @param {string} code
 * @param {string} password
 */
export async function adoptCode(home, code, password) {
    const { own, chain } = await home.client.forBackup();
    const keys = await keysOf(code, own.user, chain.heads[1]);
    await changeChain(home, { added: keys.own, signer: own, removes: isRecoveryCode, password });
    await publishPrekey(home, keys);
    await home.client.ownChain();
    await home.client.knowCode(`${keys.own.device}`);
}
