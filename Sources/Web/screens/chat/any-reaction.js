import { openForm } from "../../elements/dialogs.js";
import { make, refill } from "../../elements/make.js";
import { field } from "../../elements/parts.js";
import { selection } from "../../elements/selection.js";
import { isOneEmoji } from "../../history/writers.js";
import { t } from "../../languages/text.js";
import { emojiButtons, mostUsed } from "./emoji.js";

/**
 * The browser knows which characters of these ranges are emoji.
 *
 * @param {...[number, number]} ranges
 */
const emojiIn = (...ranges) => ranges
    .flatMap(([first, last]) => Array.from({ length: last - first + 1 }, (_, i) => String.fromCodePoint(first + i)))
    .filter((text) => /\p{Emoji}/u.test(text) && !/\p{Emoji_Component}/u.test(text))
    .map((text) => (/\p{Emoji_Presentation}/u.test(text) ? text : `${text}\ufe0f`));

const sets = [
    { text: t("Most used"), emoji: mostUsed },
    {
        text: t("Faces and people"),
        emoji: emojiIn([0x1f600, 0x1f64f], [0x1f90c, 0x1f93e], [0x1f970, 0x1f97a], [0x1f440, 0x1f49f]),
    },
    { text: t("Animals and nature"), emoji: emojiIn([0x1f400, 0x1f43f], [0x1f980, 0x1f9ae], [0x1f300, 0x1f343]) },
    { text: t("Food and drink"), emoji: emojiIn([0x1f344, 0x1f37f], [0x1f950, 0x1f96f], [0x1f9c0, 0x1f9cb]) },
    { text: t("Leisure and travel"), emoji: emojiIn([0x1f380, 0x1f3fa], [0x1f93f, 0x1f94f], [0x1f680, 0x1f6c5]) },
    { text: t("Things and signs"), emoji: emojiIn([0x1f4a0, 0x1f53d], [0x1f9e0, 0x1f9ff], [0x2600, 0x2b55]) },
];

/** @param {(emoji: string) => Promise<unknown>} react */
export function chooseReaction(react) {
    const input = make("input", { id: "reaction", maxlength: 64, required: true, autocomplete: "off" });
    const check = () => input.setCustomValidity(isOneEmoji(input.value.trim()) ? "" : t("A reaction is one emoji."));
    input.addEventListener("input", check);
    const grid = make("div", { class: "picker" });
    const show = (/** @type {number} */ set) => refill(grid, [emojiButtons(sets[set].emoji, (emoji) => {
        input.value = emoji;
        check();
        input.form?.requestSubmit();
    })]);
    show(0);
    const options = sets.map(({ text }, value) => ({ text, value }));
    const kinds = selection({ text: t("Emoji"), value: 0, options, change: show });
    openForm({
        title: t("Choose a reaction"), deed: t("React"), save: () => react(input.value.trim()),
        content: [field(t("Type or paste any emoji"), input), kinds, grid],
    });
}
