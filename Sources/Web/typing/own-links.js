// The links that lead into Roost: to a group, to a person, to an invitation or to a new password.

/**
 * Stands between a group's secret and the invitation for newcomers. So the terminal of release 0.7 reads both: it ends
 * the secret at the next `#/join/`, and the nodes take what follows the last `=` as the invitation.
 */
const joint = "%23/join/invite=";
const groupPattern = /#\/join\/((?:~|%7e)\w+)\/([\w-]+)(?:(?:%23|#)\/join\/invite=(\w+))?/i;
const otherPattern = /#(?:(?:invite|reset)=|\/chat\/)[\w.-]*[\w-]/;

/** @typedef {{ group: string, secret: string, invitation?: string }} GroupLink */

/** @param {GroupLink} link The end of its address. */
export const groupPath = ({ group, secret, invitation }) =>
    `#/join/${group}/${secret}${invitation ? joint + invitation : ""}`;

/** @param {string} text @returns {GroupLink | undefined} */
export function readGroupLink(text) {
    const [, group, secret, invitation] = groupPattern.exec(text) ?? [];
    return group ? { group: decodeURIComponent(group), secret, invitation } : undefined;
}

/** @param {string} text The end of the address of any such link in it. */
export const pathIn = (text) => (groupPattern.exec(text) ?? otherPattern.exec(text))?.[0];
