import { isIos } from "../platform.js";

/** Time for a message that was just written to reach the outbox. */
const hiddenMs = 1000;

/**
 * Gives up the connection and the database before the browser stops this page. The nodes send no push while a device
 * seems connected.
 *
 * @param {import("../../session/client.js").Client} client
 * @param {AbortSignal} signal
 */
export function restWhenFrozen({ rest, wake, interrupt, isSending }, signal) {
    document.addEventListener("freeze", () => {
        rest();
        interrupt(new Promise((resolve) => document.addEventListener("resume", resolve, { once: true })));
    }, { signal });
    document.addEventListener("resume", wake, { signal });
    addEventListener("pagehide", rest, { signal });
    addEventListener("pageshow", wake, { signal });
    /** @type {ReturnType<typeof setInterval> | undefined} */
    let timer;
    document.addEventListener("visibilitychange", () => {
        clearInterval(timer);
        if (document.visibilityState === "visible") wake();
        // iOS stops a hidden page without an event.
        else if (isIos) timer = setInterval(() => isSending() || rest(), hiddenMs);
    }, { signal });
    signal.addEventListener("abort", () => clearInterval(timer));
}
