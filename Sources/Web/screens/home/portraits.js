import { fromBase64 } from "../../encryption/bytes.js";

/** The nodes also take other texts as `avatar`, which only other apps understand. */
const idPattern = /^[\w-]{43}$/;
const keptMax = 1000;

/**
 * Paints the pictures of people and groups over their eggs, wherever these appear.
 *
 * @param {import("./home.js").Home} home
 */
export function showPortraits(home) {
    /** The address of each picture; empty while it loads, and if that has failed. */
    const addresses = /** @type {Map<string, string>} */ (new Map());
    let loading = Promise.resolve();
    let frame = 0;

    /** @param {string} id */
    async function load(id) {
        if (home.isClosed || addresses.get(id) !== "") return;
        const [{ loadPortrait }, { checkPicture }] =
            await Promise.all([import("../../files/portrait.js"), import("../media/file-loading.js")]);
        const bytes = fromBase64(`${id.replaceAll("-", "+").replaceAll("_", "/")}=`);
        addresses.set(id, URL.createObjectURL(await checkPicture(await loadPortrait(home.api, bytes))));
        schedule();
    }

    function paint() {
        frame = 0;
        const shown = new Set();
        const eggs = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(".egg[data-of]"));
        for (const egg of home.isClosed ? [] : eggs) {
            const id = home.known.get(egg.dataset.of ?? "")?.avatar ?? "";
            shown.add(id);
            if (idPattern.test(id) && !addresses.has(id)) {
                addresses.set(id, "");
                // Without the picture, the initials stay.
                loading = loading.then(() => load(id)).catch(() => {});
            }
            const address = addresses.get(id);
            egg.classList.toggle("portrait", !!address);
            egg.style.backgroundImage = address ? `url("${address}")` : "";
        }
        if (home.isClosed) observer.disconnect();
        if (home.isClosed || addresses.size > keptMax) forget((id) => !shown.has(id));
    }

    /** @param {(id: string) => boolean} isUnwanted */
    function forget(isUnwanted) {
        for (const [id, address] of addresses) {
            if (!isUnwanted(id)) continue;
            URL.revokeObjectURL(address);
            addresses.delete(id);
        }
    }

    function schedule() {
        if (!frame) frame = requestAnimationFrame(paint);
    }

    const observer = new MutationObserver(schedule);
    observer.observe(document.body, { childList: true, subtree: true });
    home.addEventListener("change", schedule);
    home.addEventListener("online", () => forget((id) => !addresses.get(id)));
    schedule();
}
