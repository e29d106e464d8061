import { Refusal } from "../api/api.js";
import { write } from "../device/drafts.js";
import { lostIdentities } from "../device/going-back.js";
import { groupKeysForNewDevice, verifiedMarks } from "../device/handover.js";
import { retire } from "../device/own-keys.js";
import { minute } from "../device/state.js";
import { fromBase64, isSame, join, toBase64 } from "../encryption/bytes.js";
import { headAfterAdding, isRecoveryCode, linkAnswer } from "../encryption/chain.js";
import { createLinkCode, linkRequest, readLinkCode } from "../encryption/linking.js";

// The commands that link a device, on the new one and on an old one.

/** @typedef {import("./commands.js").Means} Means */

const linkLifetimeMs = 10 * minute;

/**
 * The code is the same one as long as that is valid. A device can be added only once: if that was not confirmed with
 * its code, it logs out.
 *
 * @param {Means} means
 * @returns {Promise<{ code: string, endsAtMs: number }>}
 */
export async function startLinking({ api, ask, ownChain }) {
    const own = await ask((state) => state.own);
    const isAdded = (await ownChain()).devices.has(own.device);
    const isKept = isAdded && await hasRequest(api, own.device);
    const { code, endsAtMs } = await ask((state) => {
        const { linking: known, standing } = state.self;
        if (known && standing !== "forged" && (isKept || state.nowMs < known.endsAtMs)) return known;
        const linking = { code: createLinkCode(state.random), endsAtMs: state.nowMs + linkLifetimeMs };
        state.link.times.set("unanswered", state.nowMs);
        if (!isAdded) state.changeSelf({ linking });
        else if (!state.isListed) retire(state, "the linking has failed: log in again");
        return linking;
    });
    if (isAdded) return { code, endsAtMs };
    const request = toBase64(await linkRequest(code, own.user, own.device, own.keys));
    await api.put("me/link", { keys: toBase64(join(own.keys.sign, own.keys.agree)), request });
    return { code, endsAtMs };
}

/** @param {Means["api"]} api @param {bigint} device @returns {Promise<boolean>} */
function hasRequest(api, device) {
    return api.get("me/link").then((link) => link.device === `${device}`, (error) => {
        if (error instanceof Refusal && error.code === "NO_LINK") return false;
        throw error;
    });
}

/**
 * @param {Means} means
 * @param {string} typed
 * @returns {Promise<string>} The id of the device.
 */
export async function addDevice(means, typed) {
    const { api, ask, changeChain } = means;
    let code;
    try {
        code = readLinkCode(typed);
    } catch {
        throw new Refusal("BAD_CODE", "a code has 20 characters: letters, and the digits 2 to 7");
    }
    const link = await api.get("me/link");
    const [device, bytes] = [BigInt(link.device), fromBase64(link.keys, 64)];
    const keys = { sign: bytes.slice(0, 32), agree: bytes.slice(32) };
    const user = await ask((state) => state.own.user);
    if (!isSame(fromBase64(link.request), await linkRequest(code, user, device, keys))) {
        throw new Refusal("WRONG_CODE", "the new device shows another code: compare it again");
    }
    await removeLoggedOut(means);
    const groupKeys = await ask(groupKeysForNewDevice);
    const head = headAfterAdding(await changeChain(device, keys), device);
    await ask((state) => {
        state.changeSelf({ newDevices: state.self.newDevices.filter((other) => other !== link.device) });
        const contents = [...groupKeys, ...verifiedMarks(state), ...lostIdentities(state)];
        // Its first message tells the new device the nodes' time.
        if (contents.length === 0) writeToNew(state, device, { type: "answer" });
        for (const content of contents) writeToNew(state, device, content);
    });
    const answer = toBase64(await linkAnswer(code, /** @type {Uint8Array} */ (head)));
    await api.put("me/link", { device: link.device, answer });
    return link.device;
}

/**
 * @param {Means} means
 * @param {string} device
 * @param {import("../encryption/content.js").Content} content
 * @returns {Promise<void>}
 */
export function tellDevice({ ask }, device, content) {
    return ask((state) => writeToNew(state, BigInt(device), content));
}

/**
 * The nodes cannot sign, so a device that a login has replaced keeps its place in the chain until this runs.
 *
 * @param {Means} means
 * @returns {Promise<void>}
 */
async function removeLoggedOut({ api, ask, ownChain, changeChain }) {
    const own = await ask((state) => state.own);
    const chain = await ownChain();
    /** @type {{ devices: { device: string }[] }} */
    const { devices } = await api.get("devices");
    for (const id of chain.devices.keys()) {
        if (isRecoveryCode(id)) continue;
        if (id !== own.device && !devices.some(({ device }) => device === `${id}`)) await changeChain(id);
    }
}

/**
 * @param {import("../device/state.js").State} state
 * @param {bigint} device
 * @param {import("../encryption/content.js").Content} content
 * @returns {void}
 */
function writeToNew(state, device, content) {
    const { user, nowMs } = state;
    write(state, user, content, { only: [{ user, device }], waitsUntilMs: nowMs + linkLifetimeMs });
}
