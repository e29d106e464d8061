import { make } from "../../elements/make.js";
import { divide, mentionsIn, spansOf } from "../../history/markup.js";
import { linksIn } from "../../typing/links.js";

/** @typedef {{ user: string, title: string, isMe: boolean }} Mention */

/**
 * A text with its emphasis, code, links and mentions. Addresses are shown as they were written.
 *
 * @param {string} whole
 * @param {Mention[]} [mentions]
 */
export const richText = (whole, mentions = []) => spansOf(whole).flatMap(({ style, text }) => {
    if (style === "code") return [make("code", { dir: "ltr" }, text)];
    if (style === "block") return [make("code", { class: "block", dir: "ltr" }, text)];
    const links = linksIn(text).map(({ index, text: address, href }) => ({ index, 0: address, href }));
    const parts = divide(text, links, drawLink, (rest) => withMentions(rest, mentions));
    return style === "plain" ? parts : [make(style === "bold" ? "strong" : "em", {}, parts)];
});

/** @param {{ 0: string, href: string }} link @returns {string | HTMLElement} */
function drawLink({ 0: address, href }) {
    return make("a", { href, target: "_blank", rel: "noopener noreferrer" }, address);
}

/** @param {string} text @param {Mention[]} mentions @returns {(string | HTMLElement)[]} */
const withMentions = (text, mentions) => divide(text, mentionsIn(text), ([typed, name]) => {
    const found = mentions.find(({ user }) => user === name.toLowerCase());
    if (!found) return typed;
    return make("bdi", { class: found.isMe ? "mention me" : "mention", title: typed }, `@${found.title}`);
}, (rest) => [rest]);
