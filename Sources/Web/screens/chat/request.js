import { egg, fill, follow, make, tool } from "../../elements/make.js";
import { t } from "../../languages/text.js";
import { goInstead } from "../../wording/route.js";
import { fileName } from "../../wording/words.js";
import { isGroup } from "../home/home.js";
import { Pane } from "../pane.js";
import { drawItem, itemsOf } from "./message.js";

/** Somebody asks to write, or to bring the person into a group. Nobody learns that it was looked at. */
export class Request extends Pane {
    #messages = make("ol");
    #title = make("span", { class: "name cut", dir: "auto" });
    #egg = make("span");

    begin() {
        const { name, home: { api, client } } = this;
        const isInvitation = isGroup(name);
        const kind = isInvitation ? t("an invitation") : t("wants to write to you");
        const path = `requests/${name}`;
        const accept = () => client.acceptRequest(name);
        /**
         * @param {string} text
         * @param {string} classes
         * @param {() => Promise<unknown>} act
         * @param {...string} next Where to go afterwards.
         */
        const answer = (text, classes, act, ...next) => {
            const click = async () => {
                if (await this.attempt(act)) goInstead(...next);
                await this.attempt(() => this.home.refreshRequests());
            };
            return make("button", { class: `btn ${classes}`, type: "button", click }, text);
        };
        fill(this, { class: "pane room", role: "region", "aria-label": t("Request from {name}", { name }) },
            make("div", { class: "bar" }, tool("back", t("Back to chats"), { href: "#/", class: "back", flip: true }),
                make("h1", {}, make("span", { class: "row grow" }, this.#egg,
                    make("span", { class: "grow" }, this.#title, make("span", { class: "last" }, kind))))),
            make("div", { class: "scroll log", tabindex: 0, role: "region", "aria-label": t("Messages") },
                this.#messages),
            make("div", { class: "foot" }, make("section", { class: "ask", "aria-labelledby": "ask-title" },
                make("h2", { id: "ask-title" },
                    isInvitation ? t("Do you want to come in?") : t("Do you know {name}?", { name })),
                make("p", {}, isInvitation
                    ? t("Everybody in the group will see your name and what you write there.")
                    : t("Until you accept, {name} does not learn that you have read this.", { name })),
                this.alert,
                make("div", { class: "btns" },
                    answer(isInvitation ? t("Come in") : t("Accept"), "main", accept, "chat", name),
                    answer(t("Decline"), "", () => api.delete(path), ""),
                    !isInvitation && answer(t("Block"), "no", () => this.home.setBlocked(name, true), "")))));
        if (!isInvitation) void this.attempt(() => this.#load());
    }

    draw() {
        const invitation = this.home.requests.invitations.find(({ group }) => group === this.name);
        const title = invitation?.name ?? (this.#title.textContent || this.name);
        if (this.#title.textContent === title) return;
        this.#title.textContent = title;
        this.#egg.replaceChildren(egg(this.name, title, "s"));
    }

    async #load() {
        const { home } = this;
        const entries = await home.client.previewRequest(this.name);
        // A file is not loaded: that would tell that somebody has looked.
        const drawFile = (/** @type {import("./message.js").Item} */ { file }) => make("p", {}, fileName(file));
        const items = itemsOf(home, entries, { fresh: null, find: () => undefined, isPreview: true });
        follow(this.#messages, items, (item) => drawItem(item, drawFile));
    }
}

customElements.define("roost-request", Request);
