import { Refusal } from "../../api/api.js";

// What follows from a group's link without a step by the person.

/** @typedef {import("../home/home.js").Home} Home */

/** When to ask again for a newcomer's name: the nodes let a new account in before it can set one. */
const namePausesMs = [2000, 30_000];
/** After this time a newcomer has set the name from the form. */
const newForMs = 60_000;

/** @param {Home} home @param {string} id Of an invitation. */
export const withdraw = (home, id) => home.api.delete(`invitations/${id}`).catch((error) => {
    if (!(error instanceof Refusal) || error.code !== "UNKNOWN_INVITATION") throw error;
});

/**
 * The invitation of an ended link still takes one of its maker's places, and that of a former admin still works.
 *
 * @param {Home} home
 * @param {string} group
 */
async function withdrawOutdated(home, group) {
    const { invitation, secret = "", version = 0 } = home.chats.get(group)?.link ?? {};
    if (!invitation) return;
    await home.refresh(group);
    const isLatest = version >= (home.chats.get(group)?.linkVersion ?? 0);
    if (isLatest && home.known.get(group)?.hasLink && home.isAdmin(group)) return;
    await withdraw(home, invitation.id);
    if (home.chats.get(group)?.link?.secret === secret) await home.client.keep(group, { link: { secret, version } });
}

/** @param {Home} home @param {string} user */
async function learnName(home, user) {
    for (const pauseMs of namePausesMs) {
        await new Promise((resolve) => setTimeout(resolve, pauseMs));
        if (home.isClosed || home.known.get(user)?.displayName) return;
        await home.refresh(user);
    }
}

/** @param {Home} home @param {string} group @param {import("../../history/entry.js").Entry} [entry] An event in it. */
export async function followLink(home, group, entry) {
    if (entry?.event.event !== "joined") return withdrawOutdated(home, group);
    if (home.client.now() - entry.atMs < newForMs) await learnName(home, entry.event.by ?? entry.author);
}
