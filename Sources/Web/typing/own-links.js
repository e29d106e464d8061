// The links that lead into Roost: to a group, to a person, to an invitation or to a new password.

/**
 * Stands between a group's secret and the invitation for newcomers. So the terminal of release 0.7 reads both: it ends
 * the secret at the next `#/join/`, and the nodes take what follows the last `=` as the invitation.
 */
const joint = "%23/join/invite=";
const groupPattern = /#\/join\/((?:~|%7e)\w+)\/([\w-]+)(?:(?:%23|#)\/join\/invite=(\w+))?/i;
const otherPattern = /#(?:(?:invite|reset)=|\/chat\/)(?:[\w.-]|%2[de]|%5f)+/i;

/** @typedef {{ group: string, secret: string, invitation?: string }} GroupLink */

/** @param {GroupLink} link The end of its address. */
export const groupPath = ({ group, secret, invitation }) =>
    `#/join/${group}/${secret}${invitation ? joint + invitation : ""}`;

/** @param {string} user Messengers take a mark at the end of a link for a part of the sentence, so it is escaped. */
export const personPath = (user) =>
    `#/chat/${user.replace(/[._-]$/, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`)}`;

/** @param {string} text @returns {GroupLink | undefined} */
export function readGroupLink(text) {
    const [, group, secret, invitation] = groupPattern.exec(text) ?? [];
    return group ? { group: decodeURIComponent(group), secret, invitation } : undefined;
}

/** @param {string} word Ends before the `#` of a link. What is no address stays, and so equals no host. */
function hostOf(word) {
    const address = /https?:\/\/.*/i.exec(word)?.[0] ?? `https://${word.replace(/^[^\p{L}\p{N}[]+/u, "")}`;
    try {
        return new URL(address).host;
    } catch {
        return address === "https://" ? "" : word;
    }
}

/**
 * Finds any such link in a text. `path` begins with the `#`, and `host` is empty if the link does too.
 *
 * @param {string} text
 */
export function linkIn(text) {
    const found = groupPattern.exec(text) ?? otherPattern.exec(text);
    if (!found) return undefined;
    const word = text.slice(0, found.index).split(/\s/).at(-1) ?? "";
    // A user name can end in a dot, but so does a sentence.
    const keepsDots = found[0].startsWith("#/chat/") && text.trim() === word + found[0];
    return { host: hostOf(word), path: keepsDots ? found[0] : found[0].replace(/\.+$/, "") };
}
