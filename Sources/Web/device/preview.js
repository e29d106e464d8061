import { openMessage } from "../encryption/message.js";
import { entryOf } from "../history/entry.js";
import { readFrame } from "../protocol/frames.js";
import { wasBlocked } from "./blocks.js";
import { incomingOf } from "./receiving.js";
import { codeOf } from "./state.js";

/**
 * Decrypts the messages of a request and changes nothing: they arrive again when the person accepts.
 *
 * @param {import("./state.js").State} state
 * @param {string} from
 * @param {object[]} first The frames in the nodes' answer.
 * @returns {Promise<import("../history/entry.js").Entry[]>}
 */
export async function preview(state, from, first) {
    const frames = first.map((frame) => readFrame(JSON.stringify(frame)).message);
    const { own, nowMs, self: { prekeys } } = state;
    let contacts = await state.contactsOf(from);
    const messages = [];
    for (const incoming of frames.map((frame) => incomingOf(state, frame))) {
        if (wasBlocked(state, incoming)) continue;
        try {
            const opened = await openMessage({ ...incoming, own, from, to: own.user, contacts, prekeys, nowMs });
            contacts = new Map([...contacts, ...opened.contacts]);
            messages.push({ ...incoming.place, content: opened.content });
        } catch (error) {
            if (codeOf(error) && !incoming.kind) messages.push({ ...incoming.place, content: { type: "waiting" } });
        }
    }
    return messages.filter(({ content }) => ["text", "file", "waiting", "unknown"].includes(content.type))
        .map((message, key) => ({ ...entryOf(message, state.user, state.nowMs), key }));
}
