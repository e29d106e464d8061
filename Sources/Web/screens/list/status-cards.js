import { t, tCount } from "../../languages/text.js";
import { go } from "../../wording/route.js";
import { clock, explain, fullDate } from "../../wording/words.js";

// The cards that tell how far a transfer is, and that files find no room.

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("../home/upkeep.js").Upkeep} Upkeep */
/** @typedef {import("./cards.js").Card} Card */
/** @typedef {{ messages: number, files: number }} Counts */

/** The list shows the keeper's work only if there is much of it. */
const shownFilesMin = 20;

/** @param {Counts} counts @returns {string} */
export const totals = ({ messages, files }) => t("Messages: {messages}. Files: {files}.", { messages, files });

/** @param {{ deleted?: number }} confirmation @returns {string | false} */
export const deletedThere = ({ deleted = 0 }) => deleted > 0 && tCount(deleted,
    "It has not taken {count} message that was deleted there.",
    "It has not taken {count} messages that were deleted there.");

/** @param {Home} home @param {{ atMs: number }} confirmation @returns {string | false} */
export const cameLater = ({ chats }, { atMs }) => [...chats.values()].some(({ last }) => last && last.atMs > atMs)
    && t("It may lack what came after {date}, {time}. To be sure, copy your chats again.",
        { date: fullDate(atMs), time: clock(atMs) });

/** @param {Counts} done @param {Counts} all @returns {string} */
export const shares = (done, all) => t("Messages: {messages} of {allMessages}. Files: {files} of {allFiles}.",
    { messages: done.messages, allMessages: all.messages, files: done.files, allFiles: all.files });

/** @param {Counts} done @param {Counts} all A file takes about as long as this many messages. */
const partOf = (done, all) => (done.messages + 100 * done.files) / (all.messages + 100 * all.files || 1);

/** @param {(string | false)[]} sentences */
const joined = (...sentences) => sentences.filter(Boolean).join(" ");

/** @param {import("../home/lane.js").Lane[]} lanes @returns {string | false} */
function troubleOf(...lanes) {
    const error = lanes.find((lane) => lane.error)?.error;
    return !!error && `${explain(error)} ${t("It goes on by itself where it has stopped.")}`;
}

/** @param {Home} home @param {Upkeep} upkeep @returns {Generator<Card>} The most urgent first. */
export function* statusCards(home, upkeep) {
    const { keeper: { unkept, left }, lanes } = upkeep;
    if (unkept.size > upkeep.knownUnkept) {
        const know = () => {
            upkeep.knownUnkept = unkept.size;
            home.note();
        };
        yield {
            key: t("This device has no room for more files"),
            text: tCount(unkept.size, "{count} file is not kept here. The server deletes it after some time.",
                "{count} files are not kept here. The server deletes them after some time."),
            yes: [t("Make room"), () => go("settings", "storage")], no: [t("Not now"), know],
        };
    }
    for (const transfer of upkeep.outgoing) yield outgoingCard(upkeep, transfer);
    for (const transfer of upkeep.incoming) yield incomingCard(home, upkeep, transfer);
    // A page that is away would not hear of a logout.
    const logins = home.isAway ? [] : home.watch.present;
    for (const confirmation of upkeep.confirmations) {
        if (confirmation.isSeen || !logins.includes(confirmation.device)) continue;
        const close = () => upkeep.handingOver.confirm({ ...confirmation, isSeen: true }).then(() => upkeep.show());
        yield {
            key: confirmation.deleted ? t("Your other device has your chats, but not all messages")
                : t("Your other device has all your chats"),
            text: joined(deletedThere(confirmation) || totals(confirmation), cameLater(home, confirmation)),
            no: [t("Close"), close],
        };
    }
    if (left >= shownFilesMin) {
        const text = tCount(left, "{count} file is still to come.", "{count} files are still to come.");
        yield { key: t("Loading photos and files"), text: joined(text, troubleOf(lanes.files)) };
    }
}

/** @param {Home} home @param {Upkeep} upkeep @param {Upkeep["incoming"][0]} transfer @returns {Card} */
function incomingCard({ client }, upkeep, transfer) {
    const { device, state, all } = transfer;
    /** @type {import("./cards.js").Answer} */
    const close = [t("Close"), () => upkeep.takingOver.end(device).then(() => upkeep.wake())];
    if (state === "done" && transfer.messages === all.messages) {
        const { deleted = 0 } = transfer;
        const text = joined(totals({ ...all, messages: all.messages - deleted }), deleted > 0 && tCount(deleted,
            "{count} message that you have deleted here stays deleted.",
            "{count} messages that you have deleted here stay deleted."));
        return { key: t("All your chats have arrived"), text, no: close };
    }
    const isGone = !client.trust.devices.includes(device);
    if (state === "done" || state === "expired" || (isGone && state !== "messages" && upkeep.keeper.left === 0)) {
        const advice = isGone ? t("The other device was logged out before it had sent them.")
            : t("On the other device, choose “Copy my chats” in Settings, Devices.");
        const text = joined(!!state && shares(transfer, all), advice);
        return { key: t("Not all your chats have arrived"), text, no: close };
    }
    return {
        key: t("Your chats are on their way"), part: partOf(transfer, all), no: [t("Stop"), close[1]],
        text: joined(!!state && shares(transfer, all),
            troubleOf(upkeep.lanes.in, upkeep.lanes.files) || t("Keep Roost open on both devices.")),
    };
}

/** @param {Upkeep} upkeep @param {Upkeep["outgoing"][0]} transfer @returns {Card} */
function outgoingCard(upkeep, transfer) {
    const { device, isUploaded, report = { messages: 0, files: 0, state: "" } } = transfer;
    const end = () => upkeep.handingOver.end(device).catch(console.info).then(() => upkeep.show());
    if (["done", "expired", "stopped"].includes(report.state)) {
        return {
            key: t("Not all your chats have arrived"), text: shares(report, transfer),
            yes: [t("Try again"), () => upkeep.handOver(device)], no: [t("Close"), end],
        };
    }
    const counts = isUploaded ? shares(report, transfer)
        : tCount(transfer.messages, "{count} message is uploaded.", "{count} messages are uploaded.");
    const advice = report.state === "full" ? t("The other device is full. Make room there.")
        : isUploaded && !transfer.report ? t("The other device has not answered. It may be closed. An older app gets "
            + "only the latest messages, or none.")
        : t("Keep Roost open on both devices.");
    return {
        key: t("Your chats are on their way"), part: isUploaded ? partOf(report, transfer) : 0, no: [t("Stop"), end],
        yes: report.state === "files" ? [t("Start again"), () => upkeep.handOver(device)] : undefined,
        text: joined(counts, troubleOf(upkeep.lanes.out, upkeep.lanes.supply) || advice),
    };
}
