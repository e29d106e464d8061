import { toast } from "../../elements/dialogs.js";
import { tool } from "../../elements/make.js";
import { isRinging, ringMs } from "../../history/calls.js";
import { t } from "../../languages/text.js";

// Notices calls and offers them. All the rest loads with the first call.

/** @typedef {import("../home/home.js").Home} Home */

const canCall = () => "RTCPeerConnection" in window && "mediaDevices" in navigator;

/** @param {(desk: typeof import("./call-desk.js")) => unknown} act */
const atDesk = (act) => import("./call-desk.js").then(act, () => toast(t("A part of Roost could not be loaded.")));

/** @param {Home} home */
export function watchCalls(home) {
    if (!canCall()) return;
    /** @param {import("../../history/entry.js").Entry[]} entries */
    const look = (entries) => {
        for (const entry of entries) {
            if (entry.author === home.user || !isRinging(entry, home.client.now())) continue;
            void atDesk(({ ring }) => ring(home, entry));
        }
    };
    home.addEventListener("entries", (/** @type {any} */ { detail }) => look(detail.entries));
    // After a push, the worker has stored the ring before this page was opened.
    for (const { name, last } of home.chats.values()) {
        if (last && home.client.now() - last.atMs < ringMs) void home.client.entries(name).then(look);
    }
}

/** @param {Home} home @param {string} name */
export function callButtons(home, name) {
    if (!canCall() || name.startsWith("~") || name === home.user) return [];
    const start = (/** @type {boolean} */ isVideo) => () => atDesk(({ dial }) => dial(home, name, isVideo));
    return [
        tool("call", t("Voice call"), { id: "voice-call", click: start(false) }),
        tool("call-video", t("Video call"), { id: "video-call", click: start(true) }),
    ];
}
