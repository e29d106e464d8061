import { Api, Refusal } from "../../api/api.js";
import { openAlert } from "../../elements/alert.js";
import { ask } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { withoutMarks } from "../../history/markup.js";
import { t, tCount } from "../../languages/text.js";
import { readGroupLink } from "../../typing/own-links.js";
import { go, goInstead } from "../../wording/route.js";
import { explain } from "../../wording/words.js";

// What a person sees who follows the invite link of a group.

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("../../typing/own-links.js").GroupLink} GroupLink */

/**
 * Rejects if the link has ended. Undefined if the node cannot tell: the link may work all the same.
 *
 * @param {GroupLink} link
 * @returns {Promise<{ name: string, members: number, description: string } | undefined>}
 */
export const lookBehind = ({ group, secret }) =>
    new Api().post(`groups/${encodeURIComponent(group)}/preview`, { secret }).catch((error) => {
        if (!(error instanceof Refusal) || error.code === "BAD_LINK") throw error;
    });

/** @param {unknown} error */
export const tellFailure = (error) => openAlert(t("Invite link"), explain(error));

/** @param {Home} home @param {GroupLink} link Joins, unless an invitation or another device has done so. */
export async function enterGroup(home, { group, secret }) {
    try {
        home.learn(group, await home.client.joinGroup(group, secret));
    } catch (error) {
        if (!(error instanceof Refusal) || error.code !== "ALREADY_IN_GROUP") throw error;
        await home.refresh(group);
    }
    go("chat", group);
}

/**
 * @param {Home} home
 * @param {string} group
 * @param {string} address A part of it may be missing.
 * @param {string} [warning]
 */
export async function joinByLink(home, group, address, warning) {
    const link = readGroupLink(address) ?? { group, secret: "" };
    if (home.membersOf(group).length > 0) return goInstead("chat", group);
    goInstead("");
    try {
        const found = await lookBehind(link);
        const answer = await ask({
            title: found ? t("Do you want to come into “{name}”?", { name: found.name })
                : t("Do you want to come into this group?"),
            more: [
                warning && make("p", { class: "hint no" }, warning),
                found && make("p", {}, tCount(found.members, "You are invited to a group with {count} member.",
                    "You are invited to a group with {count} members.")),
                found?.description && make("p", { class: "about", dir: "auto" }, withoutMarks(found.description)),
            ],
            text: t("Everybody in the group will see your name and what you write there."),
            keep: t("Stay out"), choices: [{ value: "join", text: t("Come in") }],
        });
        if (answer) await enterGroup(home, link);
    } catch (error) {
        tellFailure(error);
    }
}
