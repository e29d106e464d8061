import { Api, Refusal } from "../../api/api.js";
import { ask, openDialog } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { withoutMarks } from "../../history/markup.js";
import { t, tCount } from "../../languages/text.js";
import { go, goInstead, route } from "../../wording/route.js";
import { explain } from "../../wording/words.js";

// What a person sees who follows the invite link of a group.

/**
 * Rejects if the link has ended. Undefined if the node cannot tell: the link may work all the same.
 *
 * @param {string} group
 * @param {string} secret
 * @returns {Promise<{ name: string, members: number, description: string } | undefined>}
 */
const lookBehind = (group, secret) =>
    new Api().post(`groups/${encodeURIComponent(group)}/preview`, { secret }).catch((error) => {
        if (!(error instanceof Refusal) || error.code === "BAD_LINK") throw error;
    });

/** A line for the forms of sign-up and login, if the address is such a link. */
export function groupInvitation() {
    const [place, group = "", secret = ""] = route();
    if (place !== "join" || !group.startsWith("~")) return false;
    const line = make("p", { role: "status" }, t("You are invited to a group."));
    lookBehind(group, secret).then((found) => {
        if (found) line.textContent = t("You are invited to the group “{name}”.", { name: found.name });
    }, (error) => line.replaceChildren(explain(error)));
    return line;
}

/** @param {import("../home/home.js").Home} home @param {string} group @param {string} secret */
export async function joinByLink(home, group, secret) {
    if (home.membersOf(group).length > 0) return goInstead("chat", group);
    goInstead("");
    try {
        const found = await lookBehind(group, secret);
        const answer = await ask({
            title: found ? t("Do you want to come into “{name}”?", { name: found.name })
                : t("Do you want to come into this group?"),
            more: found && [
                make("p", {}, tCount(found.members, "You are invited to a group with {count} member.",
                    "You are invited to a group with {count} members.")),
                found.description && make("p", { class: "about", dir: "auto" }, withoutMarks(found.description)),
            ],
            text: t("Everybody in the group will see your name and what you write there."),
            keep: t("Stay out"), choices: [{ value: "join", text: t("Come in") }],
        });
        if (!answer) return;
        home.learn(group, await home.client.joinGroup(group, secret));
        go("chat", group);
    } catch (error) {
        openDialog(t("Invite link"), make("p", { class: "hint no", role: "alert" }, explain(error)));
    }
}
