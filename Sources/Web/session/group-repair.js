import { Refusal } from "../api/api.js";
import { write } from "../device/drafts.js";
import { agreeToGroup } from "../device/groups.js";
import { groupOf } from "../device/state.js";

// An admin's device repeats the removals that a restore has undone.

/** @param {unknown} error Only a failure that may pass is worth another attempt. */
function passOnUnlessFinal(error) {
    const passing = ["OFFLINE", "UNAVAILABLE", "OVERLOADED", "RATE_LIMITED"];
    if (!(error instanceof Refusal) || passing.includes(error.code)) throw error;
}

/** @param {Parameters<typeof repair>} options @returns {Promise<void>} */
export const repairGroup = (...options) => repair(...options).catch(passOnUnlessFinal);

/**
 * @param {import("./commands.js").Means} means
 * @param {import("./commands.js").Commands} commands
 * @param {string} group
 * @param {NonNullable<import("../device/state.js").Group["repair"]>} before
 * @returns {Promise<void>}
 */
async function repair({ api, ask, list: listOf }, commands, group, { known, version }) {
    const own = await ask((state) => state.own);
    /** @type {{ members: { user: string, admin: boolean, since: string }[], version: string, hasLink: boolean }} */
    const shown = await api.get(`groups/${group}`);
    const isAdmin = shown.members.some(({ user, admin }) => admin && user === own.user);
    if (!isAdmin) return;
    // In a later version the link may be a new one.
    if (Number(shown.version) === version && shown.hasLink && !known.openLink) await commands.closeLink(group);
    for (const { user, since } of shown.members) {
        if (Number(since) === version && !known.members.includes(user)) {
            await commands.removeMember(group, user).catch(passOnUnlessFinal);
        }
    }
    await listOf(group, Number((await api.get(`groups/${group}`)).version));
    await ask((state) => {
        const list = groupOf(state, group)?.members;
        const letsNobodyIn = list?.members.every((user) => known.members.includes(user));
        if (!letsNobodyIn || list?.returned?.length || (list?.openLink && !known.openLink)) return;
        agreeToGroup(state, group);
        // The view in this message confirms the list to the others.
        write(state, group, { type: "answer" });
    });
}
