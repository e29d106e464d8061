import { make, tool } from "../../elements/make.js";
import { t } from "../../languages/text.js";

/** The most used ones. The system's own picker has the rest. */
export const mostUsed = ("😂 ❤️ 👍 🙏 "
    + "😊 😍 🥰 😘 😉 😁 😅 🤣 🙂 🙃 😎 🤔 🙄 😬 😮 😳 🥺 😢 😭 😡 😴 🤒 🥳 🤗 🤷 🤦 🙈 👀 👋 👌 👏 🙌 💪 🤞 "
    + "👎 🔥 ✨ 🎉 🎂 🎁 💐 ☀️ 🌙 ☕ 🍻 🍲 🥚 🐣 🐓 🏠 ✅ ❌ 💯").split(" ");

/** @param {string[]} emoji @param {(emoji: string) => void} pick */
export const emojiButtons = (emoji, pick) => make("ul", { "aria-label": t("Emoji") },
    emoji.map((text) => make("li", {}, make("button", { type: "button", click: () => pick(text) }, text))));

/**
 * A list of emoji, and the button that opens it.
 *
 * @param {(emoji: string) => void} pick
 */
export function emojiPicker(pick) {
    const element = make("div", { class: "picker", hidden: true }, emojiButtons(mostUsed, pick));
    const show = (/** @type {boolean} */ isOpen) => {
        element.hidden = !isOpen;
        button.setAttribute("aria-expanded", `${isOpen}`);
    };
    // The keyboard of a phone has its own.
    const button = tool("smile", t("Emoji"),
        { class: "keys", "aria-expanded": false, click: () => show(element.hidden) });
    return { element, button, close: () => show(false) };
}
