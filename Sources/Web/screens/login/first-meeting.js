import { ask, toast } from "../../elements/dialogs.js";
import { t } from "../../languages/text.js";
import { go, route } from "../../wording/route.js";
import { explain } from "../../wording/words.js";

// Connects a new account and the author of its invitation.

/** @typedef {import("../home/home.js").Home} Home */

/** @param {Home} home @param {string} inviter A wave needs no translation, and any client shows it. */
export async function meetInviter(home, inviter) {
    await home.refresh(inviter);
    go("chat", inviter);
    await home.send({ to: inviter, note: "invited", body: { text: "👋" } });
    await offerContact(home, inviter);
}

/** @param {Home} home @param {import("../../history/entry.js").Entry} wave Unread, in the chat that was just opened. */
export async function meetNewcomer(home, { chat, author: user }) {
    if (chat !== user) return;
    /** @type {[{ contacts: string[] }, { invitations: { used: number, groups: string[] }[] }, void]} */
    const [{ contacts }, { invitations }] =
        await Promise.all([home.api.get("contacts"), home.api.get("invitations"), home.refresh(user)]);
    // Anybody can send such a wave, and the nodes do not tell who has used an invitation. One to a
    // group leads to no wave.
    const hasInvited = invitations.some(({ used, groups }) => used > 0 && groups.length === 0);
    if (hasInvited && !contacts.includes(user) && route()[1] === user) await offerContact(home, user);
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
