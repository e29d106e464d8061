import { toast } from "../../elements/dialogs.js";
import { t } from "../../languages/text.js";

// A call has the microphone and the speaker alone, from its ring to its end.

/** @type {AbortSignal | undefined} */
let latestCall;

export const isInCall = () => latestCall?.aborted === false;
export const notInCall = () => t("This has to wait until the call is over.");

/** @param {EventTarget | null} player Returns whether it has stopped one. */
function silence(player) {
    if (!(player instanceof HTMLMediaElement) || player.closest(".call")) return false;
    if (player.paused || player.muted) return false;
    player.pause();
    return true;
}

/** @param {AbortSignal} signal Ends with the call. */
export function giveWayToCall(signal) {
    latestCall = signal;
    document.querySelectorAll("audio, video").forEach(silence);
    for (const type of ["play", "volumechange"]) {
        const refuse = (/** @type {Event} */ { target }) => silence(target) && toast(notInCall());
        document.addEventListener(type, refuse, { capture: true, signal });
    }
}
