import { fromBase64 } from "../encryption/bytes.js";
import { Refused } from "../encryption/refused.js";
import { parse } from "./format.js";

// A stolen device can write anything into its backup. That must count as damage, and not stop the whole recovery.

/** @typedef {(value: any) => unknown} Shape Something false or an error, unless the value has this shape. */

/** @type {Shape} */
const isText = (value) => typeof value === "string";
/** @type {Shape} */
const isBytes = (value) => fromBase64(value);
/** @type {Shape} */
const isTime = (value) => typeof value === "number" && new Date(value).toJSON();
/** @param {Shape} shape @returns {Shape} */
const listOf = (shape) => (list) => list.every(shape);
/** @param {Shape} shape @returns {Shape} */
const jsonOf = (shape) => (value) => shape(parse(fromBase64(value)));
/** @param {Record<string, Shape>} needed @param {Record<string, Shape>} optional @returns {Shape} */
function objectOf(needed, optional = {}) {
    const fields = Object.entries({ ...needed, ...optional });
    return (value) => typeof value === "object"
        && fields.every(([name, shape]) => (value[name] === undefined ? name in optional : shape(value[name])));
}

const isRecord = objectOf({}, {
    id: isBytes, had: isBytes, deleted: isBytes, chat: isText, author: isText, atMs: isTime, content: isBytes,
    event: jsonOf(objectOf({ event: isText }, { members: (all) => (all ?? []).every(isText) })),
    loss: objectOf({ reason: isText, readers: listOf(isText) }), reactions: (all) => Object.values(all).every(isText),
});

/** @param {Shape} shape */
const checking = (shape) => (/** @type {any} */ value) => {
    if (!shape(value)) throw new Refused("format", "this is no part of a backup");
    return value;
};

/** @type {(value: unknown) => import("./format.js").Saved[]} */
export const checkPart = checking(
    listOf((one) => isRecord(one) && (!one.chat || ("atMs" in one && (one.event || one.content)))));

/** @type {(value: unknown) => import("./format.js").Head} */
export const checkHead = checking(objectOf({
    savedAtMs: isTime, parts: listOf(objectOf({ id: isText })), contents: listOf(isBytes), accepted: listOf(isText),
    apps: objectOf({}, { browser: jsonOf(objectOf({}, {
        chats: listOf(objectOf({ name: isText })), omits: objectOf({}, { chats: listOf(isText) }),
    })) }),
}, {
    identities: (all) => Object.values(all).every(isBytes), unsavedFiles: Number.isSafeInteger,
    deletions: listOf(objectOf({ id: isBytes, chat: isText, author: isText, atMs: isTime })),
}));
