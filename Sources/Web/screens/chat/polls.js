import { openForm } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { choice, field } from "../../elements/parts.js";
import { chosenBy, optionsMax, readPoll, writePoll } from "../../history/poll.js";
import { isolate, number, t, tCount } from "../../languages/text.js";
import { list } from "../../wording/words.js";

/** @typedef {import("../home/home.js").Home} Home */

/** More voters of an option are named only in the list of all. */
const namedMax = 8;

/**
 * A poll with its votes, if the entry is one.
 *
 * @param {Home} home
 * @param {import("../../history/entry.js").Entry} entry
 */
export function pollOf(home, { text, reactions = {} }) {
    const poll = readPoll(text);
    if (!poll) return undefined;
    const votes = Object.entries(reactions).map(([user, reaction]) => ({ user, chosen: chosenBy(poll, reaction) }));
    const options = poll.options.map((option, i) => {
        const users = votes.filter(({ chosen }) => chosen.includes(i)).map(({ user }) => user);
        const names = users.length > namedMax ? [] : users.map((user) => isolate(home.titleOf(user)));
        return { text: option, users, count: users.length, isMine: users.includes(home.user), names: list(names) };
    });
    return { ...poll, options, voters: votes.filter(({ chosen }) => chosen.length > 0).map(({ user }) => user) };
}

/** @param {NonNullable<ReturnType<typeof pollOf>>} poll @param {boolean} canVote */
export const drawPoll = ({ question, options, allowsSeveral, voters }, canVote) =>
    make("div", { class: allowsSeveral ? "poll several" : "poll", role: "group", "aria-label": question },
        make("strong", {}, question),
        make("span", { class: "soft small" }, make("bdi", {},
            allowsSeveral ? t("Choose one or more") : t("Choose one"), " · ",
            tCount(voters.length, "{count} vote", "{count} votes"))),
        options.map(({ text, count, isMine, names }, i) =>
            make("button", { type: "button", "data-vote": i, "aria-pressed": isMine, disabled: !canVote },
                make("span", {}, make("bdi", {}, text)), make("b", {}, number(count)),
                make("progress", { value: count, max: voters.length || 1, "aria-hidden": true }),
                names && make("span", { class: "soft small" }, make("bdi", {}, names)))));

/** @param {Home} home @param {string} to */
export function makePoll(home, to) {
    const input = (/** @type {string} */ id) => make("input", { id, maxlength: 200, autocomplete: "off", dir: "auto" });
    const question = input("question");
    const inputs = Array.from({ length: optionsMax }, (_, i) => input(`option-${i}`));
    const rows = inputs.map((option, i) => field(t("Option {number}", { number: i + 1 }), option));
    const options = () => [...new Set(inputs.map(({ value }) => value.trim()).filter(Boolean))];
    const check = () => {
        const last = inputs.map(({ value }) => value !== "").lastIndexOf(true);
        for (const [i, row] of rows.entries()) row.hidden = i > Math.max(1, last + 1) && !row.matches(":focus-within");
        question.setCustomValidity(question.value.trim() ? "" : t("Write a question."));
        inputs[1].setCustomValidity(options().length >= 2 ? "" : t("A poll needs two different options."));
    };
    for (const each of [question, ...inputs]) each.addEventListener("input", check);
    check();
    const kind = { allowsSeveral: false };
    const several = choice({
        text: t("Allow several answers"), isOn: false, hint: t("Everybody here sees who has voted for what."),
        change: (allowsSeveral) => Object.assign(kind, { allowsSeveral }),
    });
    const text = () => writePoll({ ...kind, question: question.value.trim(), options: options() });
    openForm({
        title: t("New poll"), deed: t("Send the poll"), content: [field(t("Question"), question), ...rows, several],
        save: () => home.write({ to, body: { text: text() } }),
    });
}
