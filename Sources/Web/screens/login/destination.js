import { Api, Refusal } from "../../api/api.js";
import { toast } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { t, tParts } from "../../languages/text.js";
import { groupPath, readGroupLink } from "../../typing/own-links.js";
import { readName } from "../../typing/people.js";
import { dropLink, go, linkValues, route } from "../../wording/route.js";
import { explain, list, reasonOf } from "../../wording/words.js";
import { enterGroup, joinByLink, lookBehind, tellFailure } from "../details/group-invitation.js";
import { heading } from "../doorstep.js";
import { meetInviter } from "./first-meeting.js";

/** Where a link leads after the login, and whether it lets a newcomer in. A new account does what its form has said. */
export class Destination {
    #link = readGroupLink(location.hash);
    /** The code for a new account. After `check`, that of a group's link is gone unless it works. */
    invitation = linkValues().get("invite") ?? this.#link?.invitation;
    #person = route()[0] === "chat" ? readName(route()[1] ?? "") : undefined;
    /** @type {{ inviter?: string, inviterName?: string, groups: string[] }} */
    #greeting = { groups: [] };
    #title = "";
    /** Why the group's link does not work. */
    #ending = "";

    /** Rejects if an invitation has ended, unless it is part of a group's link: members need none. */
    async check() {
        if (!this.#link) return this.#greet();
        try {
            this.#title = (await lookBehind(this.#link))?.name ?? "";
        } catch (error) {
            this.#ending = explain(error);
            this.#link = this.invitation = undefined;
        }
        await this.#greet().catch((error) => {
            if (!(error instanceof Refusal) || !["BAD_INVITATION", "SIGN_UP_CLOSED"].includes(error.code)) throw error;
            this.invitation = undefined;
        });
    }

    async #greet() {
        if (this.invitation) this.#greeting = await new Api().post("sign-up/invitation", { code: this.invitation });
    }

    /** The author of an invitation that leads to no group. */
    get #host() {
        return this.#link || this.#greeting.groups.length > 0 ? undefined : this.#greeting.inviter;
    }

    /** @param {HTMLElement} host The server's name. */
    heading(host) {
        if (!this.invitation) return undefined;
        const { inviter, inviterName } = this.#greeting;
        // Anybody can choose any display name.
        const user = inviter && inviter !== inviterName && t("The invitation is from {user}.", { user: `@${inviter}` });
        return heading(inviterName ? t("{name} invites you", { name: inviterName }) : t("You are invited"),
            user, user && " ", ...tParts("Make your account at {host}.", { host }));
    }

    /** @param {boolean} isNew Whether the form makes an account. */
    line(isNew) {
        const name = this.#title;
        // Anybody can put a link together, so its invitation may be for other groups.
        const { groups } = this.#greeting;
        const hasMore = groups.length > 1 || groups.some((group) => group !== name);
        const sentences = [
            this.#ending,
            this.#person && t("This link opens a chat with {user}.", { user: `@${this.#person}` }),
            this.#link
                && (name ? t("You are invited to the group “{name}”.", { name }) : t("You are invited to a group.")),
            isNew && hasMore && t("You will be in {groups}.", { groups: list(groups.map((group) => `“${group}”`)) }),
            isNew && (this.#link || hasMore)
                && t("Everybody in the group will see your name and what you write there."),
            isNew && this.#host && t("Roost then sends {user} a 👋 from you.", { user: `@${this.#host}` }),
        ].filter(Boolean);
        return sentences.length > 0 && make("p", { role: "status" }, sentences.join(" "));
    }

    /** @param {{ mode: string, usersInvite: boolean }} rules What a person without an account has to ask for. */
    advice({ mode, usersInvite }) {
        if (mode === "closed") return reasonOf("SIGN_UP_CLOSED");
        if (!usersInvite && this.#ending) {
            return t("A group’s link gives no account here. Ask its sender to get you an invitation from the people "
                + "who run this server.");
        }
        if (!usersInvite && (this.#link || this.#person)) {
            return t("This link gives no account. Ask its sender to get you an invitation from the people who run "
                + "this server. Then open this link again.");
        }
        return this.#link || this.#ending ? t("This link gives no account. Ask an admin of the group for a new one.")
            : reasonOf("INVITATION_NEEDED");
    }

    /**
     * Leads a new account to its first chat.
     *
     * @param {() => Promise<import("../home/home.js").Home | void>} enter Shows the conversations.
     * @param {string[]} [groupsNotJoined]
     */
    async arrive(enter, groupsNotJoined = []) {
        if (!this.#person) dropLink();
        const home = await enter();
        if (!home) return;
        try {
            if (this.#link) return await this.#reachGroup(home, this.#link);
            const groups = list(groupsNotJoined);
            if (groups) toast(t("Ask an admin to add you to {groups}", { groups }));
            if (this.#host) return await meetInviter(home, this.#host);
            const [first] = (await home.api.get("groups")).groups;
            if (first) go("chat", first.group);
        } catch (error) {
            if (!home.isClosed) tellFailure(error);
        }
    }

    /**
     * The form has named the invitation's author, who vouches only for its own groups. Names do not tell groups apart.
     *
     * @param {import("../home/home.js").Home} home
     * @param {import("../../typing/own-links.js").GroupLink} link
     */
    async #reachGroup(home, link) {
        if (!this.invitation) return enterGroup(home, link);
        /** @type {{ groups: { group: string }[] }} */
        const { groups } = await home.api.get("groups").catch(() => ({ groups: [] }));
        if (groups.some(({ group }) => group === link.group)) return enterGroup(home, link);
        await joinByLink(home, link.group, groupPath(link),
            t("Your invitation may not be for this group. Somebody else may have put the link together."));
    }
}
