import { Refusal } from "../api/api.js";
import { toBase64 } from "../encryption/bytes.js";
import { signInvitation, signMembers } from "../encryption/members.js";

// The commands that let people into a group. Each signs the member list.

/** @typedef {import("./commands.js").Means} Means */

const addedMax = 32;

/** @param {Means} means @param {string} name @param {string[]} members @returns {Promise<any>} */
export async function createGroup(means, name, members) {
    const created = await means.api.post("groups", { name, members: [] });
    try {
        return { ...created, ...(await addMembers(means, created.group, members)) };
    } catch (error) {
        // The person corrects the names and tries again: no empty group must be left.
        const isMistyped = error instanceof Refusal && ["UNKNOWN_USER", "BAD_USER_NAME"].includes(error.code);
        if (isMistyped) await means.api.post(`groups/${created.group}/dissolve`);
        throw error;
    }
}

/**
 * @param {Means} means
 * @param {string} group
 * @param {string[]} names
 * @returns {Promise<any>} The group, with everybody `invited`.
 */
export async function addMembers(means, group, names) {
    const rest = new Set(names);
    const invited = [];
    let answer;
    while (rest.size > 0) {
        const added = [...rest].slice(0, addedMax);
        answer = await changeGroup(means, group, "members", added);
        // If some were invited, nobody was added.
        const invitedNow = new Set(answer.invited);
        const asked = added.filter((user) => invitedNow.has(user));
        invited.push(...asked);
        for (const user of asked.length > 0 ? asked : added) rest.delete(user);
    }
    // The next message is for the new members too.
    if (answer) await means.list(group, Number(answer.version));
    return { ...answer, invited };
}

/** @param {Means} means @param {string} group @returns {Promise<{ secret: string, version: number }>} */
export function openLink(means, group) {
    return changeGroup(means, group, "link", []);
}

/**
 * @param {Means} means
 * @param {string} group
 * @param {"members" | "link"} resource
 * @param {string[]} added
 * @returns {Promise<any>}
 */
async function changeGroup(means, group, resource, added) {
    const own = await means.ask((state) => state.own);
    for (let attempt = 0, version = 0; ; attempt++) {
        const { members, openLink, agreed, ...list } = await means.list(group, version);
        if (!agreed) throw new Refusal("MEMBERS_UNCONFIRMED", "look at the members and agree to them first");
        version = list.version + 1;
        const isLink = resource === "link";
        const signature = await signMembers(own, group, version, openLink || isLink, [...members, ...added]);
        const invitations = await Promise.all(added.map((user) => signInvitation(own, group, version, user)));
        const people = isLink ? {} : { members: added, invitations: invitations.map(toBase64) };
        const change = { version: `${version}`, signature: toBase64(signature), ...people };
        try {
            return { version, ...await means.api.post(`groups/${group}/${resource}`, change) };
        } catch (error) {
            means.passOnUnlessChanged(error, attempt);
        }
    }
}
