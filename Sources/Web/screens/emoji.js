import { make, tool } from "./make.js";

/** The most used ones. The system's own picker has the rest. */
const emoji = ("😂 ❤️ 👍 🙏 😊 😍 🥰 😘 😉 😁 😅 🤣 🙂 🙃 😎 🤔 🙄 😬 😮 😳 🥺 😢 😭 😡 😴 🤒 🥳 🤗 🤷 🤦 🙈 👀 👋 👌 👏 🙌 💪 🤞 "
    + "👎 🔥 ✨ 🎉 🎂 🎁 💐 ☀️ 🌙 ☕ 🍻 🍲 🥚 🐣 🐓 🏠 ✅ ❌ 💯").split(" ");

/**
 * A list of emoji, and the button that opens it.
 *
 * @param {(emoji: string) => void} pick
 */
export function emojiPicker(pick) {
    const element = make("div", { class: "picker", hidden: true }, make("ul", { "aria-label": "Emoji" },
        emoji.map((text) => make("li", {}, make("button", { type: "button", click: () => pick(text) }, text)))));
    const show = (/** @type {boolean} */ isOpen) => {
        element.hidden = !isOpen;
        button.setAttribute("aria-expanded", `${isOpen}`);
    };
    // The keyboard of a phone has its own.
    const button = tool("smile", "Emoji", { class: "keys", "aria-expanded": false, click: () => show(element.hidden) });
    return { element, button, close: () => show(false) };
}
