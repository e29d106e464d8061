import { Call } from "../../calls/call.js";
import { isContact } from "../../calls/path.js";
import { isRinging } from "../../history/calls.js";
import { giveWayToCall } from "../media/call-priority.js";
import { CallScreen } from "./call-screen.js";

// Keeps a tab to one call at a time.

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("../../history/entry.js").Entry} Entry */

/** @type {CallScreen | undefined} */
let screen;
/** The key of the latest ring of each person that this tab has dealt with. */
const handled = /** @type {Map<string, number>} */ (new Map());
/** The latest ring of each person that has come during another call. */
const waiting = /** @type {Map<string, Entry>} */ (new Map());

/** @param {Home} home @param {string} chat @param {boolean} isVideo */
export function dial(home, chat, isVideo) {
    if (screen && !screen.call.isOver) screen.resize(false);
    else show(home, new Call(home, chat, isVideo));
}

/** @param {Home} home @param {Entry} entry */
export async function ring(home, { chat, key }) {
    // The call may have ended while this module loaded.
    const entries = await home.client.entries(chat, 200);
    const entry = entries.find((entry) => entry.key === key);
    if (!entry?.call || !isRinging(entry, home.client.now()) || key <= (handled.get(chat) ?? 0)) return;
    const { id, video = false } = entry.call;
    const current = screen?.call;
    if (current?.chat === chat && !current.isOver) {
        // If both call at once, the lower id stays. At any other time, the other side has lost the earlier call.
        if (current.phase === "calling" && current.id < id) return;
        current.leave();
    }
    if (!current || current.isOver) {
        handled.set(chat, key);
        return show(home, new Call(home, chat, video, entry));
    }
    if (waiting.get(chat)?.key === key) return;
    waiting.set(chat, entry);
    if (current.phase === "ringing") return;
    // A stranger must not learn that the person is in a call. Any message would also accept that stranger.
    const hasWritten = entries.some(({ author, type }) => author === home.user && type === "text");
    if (hasWritten || await isContact(home, chat).catch(() => false)) {
        await home.client.signal(chat, { type: "call", id, step: "end", reason: "busy" });
    }
}

/** @param {Home} home @param {Call} call */
function show(home, call) {
    screen?.remove();
    screen = new CallScreen(home, call);
    const ended = new AbortController();
    giveWayToCall(ended.signal);
    const options = { signal: ended.signal };
    home.addEventListener("entries", (/** @type {any} */ { detail }) => call.take(detail), options);
    addEventListener("pagehide", () => call.leave(), options);
    addEventListener("beforeunload", (event) => call.peer && event.preventDefault(), options);
    call.addEventListener("change", () => {
        if (!call.isOver) return;
        ended.abort();
        const next = [...waiting.values()];
        waiting.clear();
        if (home.isClosed) return;
        home.note();
        for (const entry of next) void ring(home, entry);
    }, options);
}
