import { Api, Refusal } from "../../api/api.js";
import { make } from "../../elements/make.js";
import { t } from "../../languages/text.js";
import { readGroupLink } from "../../typing/own-links.js";
import { readName } from "../../typing/people.js";
import { linkValues, route } from "../../wording/route.js";
import { explain, reasonOf } from "../../wording/words.js";
import { lookBehind } from "../details/group-invitation.js";

/** Where the address leads after the login, and whether it lets a newcomer in. */
export class Destination {
    link = readGroupLink(location.hash);
    /** The code for a new account. After `check`, that of a group's link is gone unless it works. */
    invitation = linkValues().get("invite") ?? this.link?.invitation;
    #person = route()[0] === "chat" ? readName(route()[1] ?? "") : undefined;
    #title = "";
    /** Why the group's link does not work. */
    #ending = "";

    /** Whether the address names a group or a person. */
    get isNamed() {
        return !!(this.link || this.#person);
    }

    /** Returns the invitation's greeting. A group's link never rejects: members need no invitation. */
    async check() {
        const greet = () => this.invitation && new Api().post("sign-up/invitation", { code: this.invitation });
        if (!this.link) return greet();
        try {
            this.#title = (await lookBehind(this.link))?.name ?? "";
        } catch (error) {
            this.#ending = explain(error);
            this.link = this.invitation = undefined;
        }
        try {
            return await greet();
        } catch (error) {
            const hasEnded = error instanceof Refusal && ["BAD_INVITATION", "SIGN_UP_CLOSED"].includes(error.code);
            if (hasEnded) this.invitation = undefined;
        }
    }

    /** @param {boolean} isNew Whether the form makes an account, which then joins without a further question. */
    line(isNew) {
        const say = (/** @type {(string | false)[]} */ ...parts) =>
            make("p", { role: "status" }, parts.filter(Boolean).join(" "));
        if (this.#ending) return say(this.#ending);
        if (this.#person) return say(t("This link opens a chat with {user}.", { user: `@${this.#person}` }));
        const name = this.#title;
        return this.link && say(
            name ? t("You are invited to the group “{name}”.", { name }) : t("You are invited to a group."),
            isNew && t("Everybody in the group will see your name and what you write there."));
    }

    /** @param {{ mode: string, usersInvite: boolean }} rules What a person without an account has to ask for. */
    advice({ mode, usersInvite }) {
        if (mode === "closed") return reasonOf("SIGN_UP_CLOSED");
        if (this.isNamed && !usersInvite) {
            return t("This link gives no account. Ask its sender to get you an invitation from the people who run "
                + "this server. Then open this link again.");
        }
        return this.link ? t("This link gives no account. Ask an admin of the group for a new one.")
            : reasonOf("INVITATION_NEEDED");
    }
}
