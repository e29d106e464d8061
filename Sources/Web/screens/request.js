import { isGroup } from "./home.js";
import { egg, fill, follow, make, tool } from "./make.js";
import { drawItem, itemsOf } from "./message.js";
import { Pane } from "./pane.js";
import { goInstead } from "./route.js";
import { fileName } from "./words.js";

/** Somebody asks to write, or to bring the person into a group. Nobody learns that it was looked at. */
export class Request extends Pane {
    #messages = make("ol");
    #title = make("span", { class: "name cut", dir: "auto" });
    #egg = make("span");

    /**
     * @param {import("./home.js").Home} home
     * @param {string} name
     */
    constructor(home, name) {
        super(home);
        this.name = name;
    }

    begin() {
        const { name, home: { api, client } } = this;
        const isInvitation = isGroup(name);
        const kind = isInvitation ? "an invitation" : "wants to write to you";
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
        fill(this, { class: "pane room", role: "region", "aria-label": `Request from ${name}` },
            make("div", { class: "bar" }, tool("back", "Back to chats", { href: "#/", class: "back", flip: true }),
                make("h1", {}, make("span", { class: "row grow" }, this.#egg,
                    make("span", { class: "grow" }, this.#title, make("span", { class: "last" }, kind))))),
            make("div", { class: "scroll log", tabindex: 0, role: "region", "aria-label": "Messages" }, this.#messages),
            make("div", { class: "foot" }, make("section", { class: "ask", "aria-labelledby": "ask-title" },
                make("h2", { id: "ask-title" }, isInvitation ? "Do you want to come in?" : `Do you know ${name}?`),
                make("p", {}, isInvitation
                    ? "Everybody in the group will see your name and what you write there."
                    : `Until you accept, ${name} does not learn that you have read this.`),
                this.alert,
                make("div", { class: "btns" },
                    answer(isInvitation ? "Come in" : "Accept", "main", accept, "chat", name),
                    answer("Decline", "", () => api.delete(path), ""),
                    !isInvitation && answer("Block", "no", () => api.put(`blocks/${name}`), "")))));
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
        const items = itemsOf(home, entries, { fresh: null, find: () => undefined });
        follow(this.#messages, items, (item) => drawItem(item, drawFile));
    }
}

customElements.define("roost-request", Request);
