import { openDialog } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { person } from "../../elements/parts.js";
import { number, t } from "../../languages/text.js";
import { untilClosed, whileThere } from "./ended.js";
import { pollOf } from "./polls.js";

// Who has voted for what, and who has reacted with what.

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("../../history/entry.js").Entry} Entry */
/** @typedef {{ text: string, users: string[] }} Answer */

/** @param {Entry} entry @param {string[]} [voters] Their reactions are votes. @returns {Answer[]} */
export function reactionsOf({ reactions = {} }, voters = []) {
    /** @type {Map<string, string[]>} */
    const people = new Map();
    for (const [user, text] of Object.entries(reactions)) {
        if (!voters.includes(user)) people.set(text, [...(people.get(text) ?? []), user]);
    }
    return [...people].map(([text, users]) => ({ text, users }));
}

/** @param {Home} home @param {Entry} entry */
export const answersTitle = (home, entry) => (pollOf(home, entry) ? t("Who has voted") : t("Who has reacted"));

/** @param {Home} home @param {Entry} entry */
export function showAnswers(home, entry) {
    const poll = pollOf(home, entry);
    const answers = [...(poll?.options ?? []), ...reactionsOf(entry, poll?.voters)];
    const dialog = openDialog(answersTitle(home, entry), make("div", { class: "rows", tabindex: 0 },
        answers.map(({ text, users }) => users.length > 0 && make("div", {},
            make("h3", { class: "over" }, make("bdi", {}, text), " · ", number(users.length)),
            make("ul", {}, users.map((user) => make("li", { class: "row" }, person(home, user))))))));
    void whileThere(home, [entry], (signal) => untilClosed(dialog, signal));
}
