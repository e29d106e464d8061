import { ask, toast } from "../../elements/dialogs.js";
import { t } from "../../languages/text.js";
import { go, route } from "../../wording/route.js";
import { explain, list } from "../../wording/words.js";
import { enterGroup, tellFailure } from "../details/group-invitation.js";

// Leads a new account to the people who have invited it.

/** @typedef {import("../home/home.js").Home} Home */

/** Marks the wave with which a newcomer tells the inviter. It needs no translation, and any client shows it. */
const note = "invited";

/**
 * @param {Home} home
 * @param {{ inviter?: string, groupsNotJoined?: string[] }} welcome What the nodes have said of the invitation.
 * @param {import("../../typing/own-links.js").GroupLink} [link] The person has agreed to join with the form.
 */
export async function arrive(home, { inviter, groupsNotJoined = [] }, link) {
    try {
        if (link) return await enterGroup(home, link);
        const groups = list(groupsNotJoined);
        if (groups) toast(t("Ask an admin to add you to {groups}", { groups }));
        const [first] = (await home.api.get("groups")).groups;
        if (first) return go("chat", first.group);
        if (!inviter) return;
        await home.refresh(inviter);
        go("chat", inviter);
        await home.send({ to: inviter, note, body: { text: "👋" } });
        await offerContact(home, inviter);
    } catch (error) {
        if (!home.isClosed) tellFailure(error);
    }
}

/** @param {Home} home @param {import("../../history/entry.js").Entry} wave Unread, in the chat that was just opened. */
export async function meetNewcomer(home, { chat, author: user }) {
    if (chat !== user || (await home.api.get("contacts")).contacts.includes(user)) return;
    await home.refresh(user);
    if (route()[1] === user) await offerContact(home, user);
}

/** @param {Home} home @param {string} user */
async function offerContact(home, user) {
    const answer = await ask({
        title: t("Add {name} to your contacts?", { name: home.titleOf(user) }),
        text: t("The user name is {user}. Contacts learn your IP address in a call, and your privacy settings can "
            + "allow them more.", { user: `@${user}` }),
        keep: t("Not now"), choices: [{ value: "add", text: t("Add to contacts") }],
    });
    if (answer) toast(await home.api.put(`contacts/${user}`).then(() => t("Added to your contacts"), explain));
}
