import { openAlert } from "../../elements/alert.js";
import { ask, copy, toast } from "../../elements/dialogs.js";
import { albumOf } from "../../history/album.js";
import { deleteAsAdmin } from "../../history/outgoing.js";
import { t, tCount } from "../../languages/text.js";
import { explain } from "../../wording/words.js";
import { canShare, saveFiles, share } from "../media/handing-out.js";
import { whileThere } from "./ended.js";
import { forward } from "./forward.js";
import { isSent } from "./message.js";
import { areStarred, star } from "./stars.js";

// What one can do alike with one message, an album, or several chosen messages.

/** @typedef {import("../../history/entry.js").Entry} Entry */
/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {{ symbol: string, label: string, isPossible: boolean, act: () => void }} Deed */
/** @typedef {(signal: AbortSignal) => Promise<boolean>} Act Resolves with whether it has worked. */

/** Nodes take a deletion for 48 hours. */
const deletableForMs = 48 * 3600_000;

/** @param {Entry[]} entries */
const isFileWithCaption = ([first, second, ...more]) =>
    more.length === 0 && !!first.album && albumOf(first) === albumOf(second) && !first.file !== !second.file;

/** @param {Entry[]} entries Among several, a message that disappears would get a lasting copy without a thought. */
export const hidesDisappearing = (entries) =>
    entries.length > 1 && entries.some(({ lifetimeS }) => lifetimeS) && !isFileWithCaption(entries);

/**
 * @param {Home} home
 * @param {Entry[]} entries Of one chat, oldest first.
 * @param {() => void} [done] Called when a deed has worked.
 * @returns {{ uses: Deed[], deletion: Deed }}
 */
export function deedsFor(home, entries, done) {
    /** @type {(symbol: string, label: string, fits: boolean, act: Act) => Deed} */
    const deed = (symbol, label, fits, act) => ({
        symbol, label, isPossible: fits && entries.length > 0,
        act: () => whileThere(home, entries, act)
            .then((hasWorked) => hasWorked && done?.(), (error) => openAlert(label, explain(error))),
    });
    const areWhole = entries.every(({ type }) => type === "text");
    const texts = entries.filter(({ type, file }) => type === "text" && !file);
    const files = entries.filter(({ file }) => file);
    const text = () => textOf(home, texts);
    const [mayCopy, mayLeave] = [!hidesDisappearing(entries), !entries.some(({ lifetimeS }) => lifetimeS)];
    const isStarred = areStarred(home, entries);
    const areNamed = areWhole && entries.every((entry) => entry.message && isSent(home, entry));
    return {
        uses: [
            deed("forward", t("Forward"), mayCopy && areWhole, (signal) => forward(home, entries, signal)),
            deed("copy", t("Copy text"), texts.length > 0 && !hidesDisappearing(texts), () => copyText(text())),
            deed("star", isStarred ? t("Remove the star") : t("Star"), areNamed, () => star(home, entries, !isStarred)),
            deed("download", t("Save"), mayCopy && files.length > 0, (signal) => saveFiles(home, files, signal)),
            ...("share" in navigator ? [deed("share", t("Share"), mayLeave && areWhole && canShare(files),
                (signal) => share(home, files, text(), signal))] : []),
        ],
        deletion: deed("trash", t("Delete"), entries.every((entry) => isSent(home, entry) || entry.refused),
            () => remove(home, entries)),
    };
}

/** @param {string} text */
const copyText = (text) => copy(text).then(() => true, () => {
    openAlert(t("Copy text"), t("This browser does not let Roost copy. Mark the text, and copy it yourself."));
    return false;
});

/** @param {Home} home @param {Entry[]} entries The words of several people get their names. */
function textOf(home, entries) {
    const isTalk = entries.some(({ author }) => author !== entries[0].author);
    return entries.map(({ author, atMs, text }) => (isTalk ? `${home.titleOf(author, atMs)}: ${text}` : text))
        .join("\n");
}

/**
 * The nodes may have dropped a deletion, so the person can repeat it.
 *
 * @param {Home} home
 * @param {Entry} entry
 */
const isDeletableForAll = (home, { author, refused, type, message, chat, atMs }) =>
    (author === home.user || home.isAdmin(chat)) && !refused
    && (type === "text" || (type === "gone" && !!message))
    && home.reaches(chat) && home.client.now() - atMs < deletableForMs;

/** @param {Home} home @param {Entry[]} entries */
async function remove(home, entries) {
    const forAll = entries.every((entry) => isDeletableForAll(home, entry));
    const isOne = entries.length === 1;
    const words = isOne ? {
        title: t("Delete this message?"), keep: t("Keep it"),
        text: forAll ? t("For everyone works for 48 hours. Somebody may have read it already.")
            : t("It stays on your other devices, and with others."),
    } : {
        title: tCount(entries.length, "Delete {count} message?", "Delete {count} messages?"), keep: t("Keep them"),
        text: forAll ? t("For everyone works for 48 hours. Somebody may have read them already.")
            : t("They stay on your other devices, and with others."),
    };
    const asAdmin = forAll && entries.some(({ author }) => author !== home.user);
    if (asAdmin) words.text += ` ${t("Members see that an admin did this. Older apps keep showing what was deleted.")}`;
    const answer = await ask({
        ...words,
        choices: [
            { value: "me", text: forAll ? t("For me") : t("Delete for me"), isBad: !forAll },
            ...(forAll ? [{ value: "all", text: t("For everyone"), isBad: true }] : []),
        ],
    });
    if (!answer) return false;
    for (const entry of entries) {
        const { chat: to, message: about } = entry;
        if (answer === "me") await home.client.remove(entry);
        else if (entry.author !== home.user) await home.client.share(deleteAsAdmin(home.client.database, entry));
        else await home.client.send({ to, kind: "DELETION", about, body: { text: "" } });
    }
    if (asAdmin && answer === "all" && home.isAway) toast(t("The deletion goes out when you are connected."));
    return true;
}
