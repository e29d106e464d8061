import { drawGroups, drawQrCode, scanner } from "../../elements/codes.js";
import { openDialog, toast } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { button } from "../../elements/parts.js";
import { toBase64 } from "../../encryption/bytes.js";
import { encodeView } from "../../encryption/payload.js";
import { viewOfChains } from "../../encryption/views.js";
import { t } from "../../languages/text.js";
import { pathTo } from "../../wording/route.js";
import { explain, fullDate } from "../../wording/words.js";

// What only the person can decide about encryption.

/** @typedef {import("../home/home.js").Home} Home */

/**
 * The keys or members of the first unanswered question, by chat. The server could send others just before the click.
 *
 * @type {Map<string, string>}
 */
const asked = new Map();

/** @param {Home} home @param {string} chat */
const waitingIn = (home, chat) => home.client.trust.unconfirmed.get(chat)?.join(" ")
    ?? home.client.trust.waiting?.find(([user]) => user === chat)?.[1] ?? "";

/** @param {Home} home @param {string} chat */
async function agreeAsAsked(home, chat) {
    if (await home.client.agree(chat, asked.get(chat) ?? "")) return void asked.delete(chat);
    asked.set(chat, waitingIn(home, chat));
    return toast(chat.startsWith("~") ? t("The members have changed. Look at them again.")
        : t("The keys have changed since the warning. Check again before you go on."));
}

/** @param {Home} home @param {string} user @returns {Promise<void>} */
export async function compareSafetyNumber(home, user) {
    const { client } = home;
    const name = home.titleOf(user);
    const title = t("Safety number with {name}", { name });
    const problem = make("p", { class: "hint no", role: "alert" });
    const read = async () => (await client.safetyNumber(user)).replaceAll(" ", "");
    const digits = await read().catch((error) => void (problem.textContent = explain(error)));
    if (!digits) return void openDialog(title, problem);
    const decide = async (/** @type {boolean} */ isSame) => {
        // The mark must not go to an identity that has arrived while the dialog was open.
        const isVerified = isSame && await read() === digits;
        await client.verify(user, isVerified);
        if (!isVerified) {
            problem.textContent = t("The numbers differ, so somebody may be pretending to be {name}. Write nothing "
                + "here that others must not read.", { name });
            return;
        }
        asked.delete(user);
        dialog.close();
        toast(t("Compared with {name}", { name }));
    };
    const fail = (/** @type {unknown} */ error) => (problem.textContent = explain(error));
    const answer = (/** @type {boolean} */ isSame) => decide(isSame).catch(fail);
    const withView = async (/** @type {boolean} */ isTheirs) => {
        const [own, other] = await client.chainsWith(user);
        const view = await (isTheirs ? viewOfChains(other, own) : viewOfChains(own, other));
        return `${digits} ${toBase64(encodeView(view))}`;
    };
    const compare = async (/** @type {string} */ text) => {
        if (!text.startsWith(`${digits} `)) return decide(text === digits);
        if (text === await withView(true)) return decide(true);
        problem.textContent = t("You and {name} see different devices", { name });
    };
    const camera = scanner((text) => compare(text).catch(fail));
    let code = drawQrCode(digits, t("Safety number as a code, the same as the digits below"));
    const status = make("p", { class: "hint", role: "status" });
    // A scanner of release 0.7 takes a longer code for another number, so the first one has only the digits.
    const addView = () => withView(false).then((text) => {
        const before = code;
        code = drawQrCode(text, t("Also compare devices"));
        before.replaceWith(code);
        status.textContent = t("The code now includes the devices. Let {name} scan it.", { name });
    }, fail);
    const dialog = openDialog(title,
        make("p", { class: "soft" },
            t("Call {name} or sit down together. If you both see the same, nobody is listening in.", { name })),
        camera?.view, code, drawGroups(digits, 5), button(t("Also compare devices"), addView), status, problem,
        make("div", { class: "btns" }, camera?.button, button(t("They differ"), () => answer(false)),
            button(t("They are the same"), () => answer(true), "btn main")));
}

/** @param {Home} home @param {string} chat A group leaves it out if the former holder was verified. */
export const newHolderIn = (home, chat) => home.membersOf(chat)
    .find(({ user }) => home.client.trust.held.get(user) === "newHolder" && waitingIn(home, user))?.user;

/** @param {Home} home @param {string} chat */
export const holdOf = (home, chat) =>
    (home.known.get(chat)?.hasNewHolder ? "newHolder" : home.client.trust.held.get(chat) ?? "");

/** @param {Home} home @param {string} user @returns {number} */
const releaseOf = (home, user) =>
    home.client.trust.waiting?.find(([name]) => name === user)?.[2] || home.known.get(user)?.releasedAtMs;

/** @param {Home} home @param {string} member The person decides in that chat, where the waiting messages show. */
export const drawNewHolder = (home, member) => make("div", { class: "ask barrier" },
    make("span", { role: "status" }, t("The name {name} was given out again on {date}. This may be another person",
        { name: member, date: fullDate(releaseOf(home, member)) })),
    make("a", { class: "btn", href: pathTo("chat", member) }, home.titleOf(member)));

/** @param {Home} home @param {string} user The page may have heard of the release before the device. */
async function agreeToHolder(home, user) {
    // This fetches the keys. If it fails, the device asks when it has them.
    if (!waitingIn(home, user)) await home.client.safetyNumber(user).catch(() => {});
    const releasedAtMs = releaseOf(home, user);
    if (home.client.trust.held.get(user) === "newHolder") {
        if (!asked.get(user)) asked.set(user, waitingIn(home, user));
        await agreeAsAsked(home, user);
    }
    home.learn(user, { ...home.known.get(user), releasedAtMs, hasNewHolder: false });
}

/**
 * The question that takes the composer's place while messages to a chat are held; undefined if there is none.
 *
 * @param {Home} home
 * @param {string} chat
 * @returns {HTMLElement | undefined}
 */
export function drawHold(home, chat) {
    const name = home.titleOf(chat);
    const hold = holdOf(home, chat);
    const isAboutKeys = hold === "newHolder" ? waitingIn(home, chat) : !["", "noKeys"].includes(hold);
    if (!hold && chat.startsWith("~")) asked.delete(chat);
    if (isAboutKeys && !asked.has(chat)) asked.set(chat, waitingIn(home, chat));
    const agree = () => (hold === "newHolder" ? agreeToHolder : agreeAsAsked)(home, chat);
    /** @param {string} title @param {string} text @param {...HTMLElement} buttons */
    const question = (title, text, ...buttons) => make("section", { class: "ask", "aria-labelledby": "hold-title" },
        make("h2", { id: "hold-title" }, title), make("p", {}, text),
        make("div", { class: "btns" }, buttons, button(t("Go on anyway"), agree)));
    switch (hold) {
        case "newHolder":
            return question(t("This may be another person"), t("The account {name} was deleted, and its name was given "
                + "out again on {date}.", { name: chat, date: fullDate(releaseOf(home, chat)) }));
        case "newIdentity":
            return question(t("Is this still {name}?", { name }),
                t("Your safety number has changed. That "
                + "happens when somebody loses all devices. It also happens when somebody pretends. Call or meet, and "
                + "compare again. Messages wait until you decide."),
            button(t("Compare"), () => compareSafetyNumber(home, chat), "btn main"));
        case "goneBack":
            return question(t("This may be another person"),
                t("The server has gone back, and shows another identity of {name}. This may be the name's former or "
                + "next holder, or an identity that was ended. Call or meet, and compare your safety number. Until you "
                + "decide, messages wait and groups leave {name} out.", { name }),
            button(t("Compare"), () => compareSafetyNumber(home, chat), "btn main"));
        case "forked":
        case "removalUndone":
            return question(t("The server has gone back, and shows other devices of {name}", { name }), [
                hold === "forked" ? []
                    : t("A removed device or an old recovery code is back, or has changed the list."),
                chat !== home.user
                    ? t("Ask outside this chat whether these devices are right. Messages wait until you decide.")
                    : t("Go on, then remove the devices that are not yours, and make a new recovery code."),
            ].flat().join(" "));
        case "chainsDiffer":
            return question(t("You and {name} see different devices", { name }),
                t("The server hides a change, or has lost one. A "
                + "device that was removed might read what you write. Your messages wait until you see the same."));
        case "membersUnconfirmed":
            return question(t("Are these the right people?"), t("No member has confirmed who is in this group yet. "
                + "Everybody in the list will read what you write."),
            make("a", { class: "btn main", href: pathTo("chat", chat, "details") }, t("See the members")));
        default: return undefined;
    }
}
