import { openAlert } from "../../elements/alert.js";
import { safeName } from "../../files/file-name.js";
import { number, t } from "../../languages/text.js";
import { go, goInstead, route } from "../../wording/route.js";
import { size } from "../../wording/words.js";
import { forgetShared, readShared, sharedBytesMax, sharedFilesMax } from "../../worker/shared.js";
import { draftFilesOf } from "../home/draft-files.js";
import { loadPanes } from "../panes.js";
import { chooseChats } from "./chat-choice.js";
import { joined } from "./draft.js";
import { untilClosed } from "./ended.js";
import { isLong, textFile } from "./long-text.js";

/** @typedef {import("../home/home.js").Home} Home */

/** The dialog shows one line. */
const shownLengthMax = 300;

/**
 * Says why the worker has refused a share, if the address does. Then offers the one that waits.
 *
 * @param {Home} home
 */
export async function offerShared(home) {
    const [place, refusal] = route();
    if (place) goInstead("");
    // The dialog needs the style sheets of a chat.
    const [shared] = await Promise.all([readShared().catch(() => undefined), loadPanes(["chat"])]);
    if (home.isClosed) return;
    if (place === "share" || !shared) await untilClosed(openAlert(t("Share"), reasonFor(refusal)));
    if (!shared || home.isClosed) return;
    // Another tab may be asking already.
    await navigator.locks.request(`roost: shared ${shared.id}`, { ifAvailable: true },
        (lock) => lock && makeDraft(home, shared));
}

/** @param {string} [refusal] */
const reasonFor = (refusal) => (refusal === "large"
    ? t("That is too much at once. Share up to {files} files and {size}, or attach them in the chat.",
        { files: number(sharedFilesMax), size: size(sharedBytesMax) })
    : t("Nothing has arrived. Share it again, or attach it in the chat."));

/**
 * Asks in which chat it becomes a draft. Any web page can share, so this never sends.
 *
 * @param {Home} home
 * @param {import("../../worker/shared.js").Shared} shared
 */
async function makeDraft(home, { id, text, files }) {
    let isAnswered = false;
    await chooseChats(home, {
        title: t("Choose a chat"), deed: t("Add to the draft"), isSingle: true,
        about: [...files.map(({ name }) => safeName(name)), text.slice(0, shownLengthMax)].filter(Boolean).join(", "),
        async take(chat) {
            isAnswered = true;
            const attached = await draftFilesOf(home).of(chat);
            const draft = joined(home.chats.get(chat)?.draft ?? "", text);
            const added = isLong(draft) ? [...files, textFile(text)] : files;
            if (!isLong(draft)) await home.client.keep(chat, { draft });
            const isStored = added.length === 0 || await draftFilesOf(home).keep(chat, [...attached, ...added]);
            if (isStored) await forgetShared(id);
            go("chat", chat);
        },
    });
    // After a failure it waits for the next start.
    if (!isAnswered) await forgetShared(id);
}
