import { make } from "../../elements/make.js";
import { person } from "../../elements/parts.js";
import { t } from "../../languages/text.js";
import { fold, matcher } from "../../typing/search.js";

const offeredMax = 5;
const begunMention = /(?<=^|[\s(])@([^\s@]{0,64})$/u;

/**
 * Offers the members of a group after an @ in the field.
 *
 * @param {import("../home/home.js").Home} home
 * @param {string} chat
 * @param {HTMLTextAreaElement} field
 */
export function mentionPicker(home, chat, field) {
    const list = make("div", { id: "mentions", role: "listbox", "aria-label": t("Members"), hidden: true });
    /** @type {string[]} */
    let users = [];
    let chosen = 0;
    const typed = () => begunMention.exec(field.value.slice(0, field.selectionStart));
    const show = (/** @type {string[]} */ offered, at = 0) => {
        [users, chosen] = [offered, at];
        list.hidden = users.length === 0;
        list.replaceChildren(...users.map((user, i) => make("div", {
            class: "row", id: `mention-${i}`, role: "option", "aria-selected": i === at, click: () => pick(user),
        }, person(home, user), make("span", { class: "val", dir: "ltr" }, `@${user}`))));
        for (const [name, value] of [["aria-controls", list.id], ["aria-activedescendant", `mention-${at}`]]) {
            if (list.hidden) field.removeAttribute(name);
            else field.setAttribute(name, value);
        }
    };
    const pick = (/** @type {string} */ user) => {
        const match = typed();
        if (match) field.setRangeText(`@${user} `, match.index, field.selectionStart, "end");
        field.dispatchEvent(new Event("input"));
    };
    const offer = () => {
        const start = typed()?.[1].toLowerCase();
        show(start === undefined ? [] : membersMatching(home, chat, start));
    };
    field.addEventListener("input", offer);
    field.addEventListener("blur", () => show([]));
    queueMicrotask(() => field.form?.addEventListener("submit", () => show([])));
    list.addEventListener("mousedown", (event) => event.preventDefault());
    field.addEventListener("keydown", (event) => {
        if (!typed()) show([]);
        if (list.hidden || event.isComposing || event.shiftKey || event.altKey) return;
        if (event.key === "ArrowDown") show(users, (chosen + 1) % users.length);
        else if (event.key === "ArrowUp") show(users, (chosen || users.length) - 1);
        else if (event.key === "Enter" || event.key === "Tab") pick(users[chosen]);
        else if (event.key === "Escape") show([]);
        else return;
        event.preventDefault();
        event.stopImmediatePropagation();
    }, { capture: true });
    return list;
}

/**
 * Uses only names that are known: a large group would cost a request for each member.
 *
 * @param {import("../home/home.js").Home} home
 * @param {string} chat
 * @param {string} start
 */
function membersMatching(home, chat, start) {
    const matches = matcher(start);
    const namesOf = (/** @type {string} */ user) => ` ${user} ${home.known.get(user)?.displayName ?? ""}`;
    const rank = (/** @type {string} */ user) =>
        Number(user === start) + Number(fold(namesOf(user)).includes(fold(` ${start}`)));
    return home.membersOf(chat).map(({ user }) => user)
        .filter((user) => user !== home.user && matches(namesOf(user)))
        .sort((a, b) => rank(b) - rank(a)).slice(0, offeredMax);
}
