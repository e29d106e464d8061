// A poll is a text of a fixed form, and a vote is a reaction. So every release shows it and can take part.

/** @typedef {{ question: string, options: string[], allowsSeveral: boolean }} Poll */

const numbers = [...[..."123456789"].map((digit) => `${digit}\ufe0f\u20e3`), "🔟"];
const signOf = (/** @type {boolean} */ allowsSeveral) => (allowsSeveral ? "📊\u2611\ufe0f" : "📊");
export const optionsMax = numbers.length;

/** @param {string} reaction An empty one counts too. */
export const isVote = (reaction) => numbers.filter((number) => reaction.includes(number)).join("") === reaction;

/** @param {Poll} poll */
export const writePoll = ({ question, options, allowsSeveral }) =>
    [`${signOf(allowsSeveral)} ${question}`, ...options.map((text, i) => `${numbers[i]} ${text}`)].join("\n");

/** @param {string} text @returns {Poll | undefined} */
export function readPoll(text) {
    if (!text.startsWith(signOf(false))) return undefined;
    const allowsSeveral = text.startsWith(signOf(true));
    const signs = [signOf(allowsSeveral), ...numbers];
    const [question, ...options] = text.split("\n")
        .map((line, i) => (signs[i] && line.startsWith(`${signs[i]} `) ? line.slice(signs[i].length + 1) : ""));
    return question && options.length >= 2 && options.every(Boolean) ? { question, options, allowsSeveral } : undefined;
}

/**
 * The indices of the options that a reaction chooses.
 *
 * @param {Poll} poll
 */
export function chosenBy({ options, allowsSeveral }, reaction = "") {
    return [...options.keys()].filter((i) => reaction.includes(numbers[i])).slice(0, allowsSeveral ? optionsMax : 1);
}

/**
 * The reaction after a press on an option.
 *
 * @param {Poll} poll
 * @param {number} option
 */
export function toggleVote(poll, option, reaction = "") {
    const before = chosenBy(poll, reaction);
    const isKept = (/** @type {number} */ i) => poll.allowsSeveral && before.includes(i);
    return numbers.filter((_, i) => (i === option ? !before.includes(i) : isKept(i))).join("");
}
