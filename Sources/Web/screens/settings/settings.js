import { fill, icon, make } from "../../elements/make.js";
import { head } from "../../elements/parts.js";
import { t } from "../../languages/text.js";
import { pathTo, route } from "../../wording/route.js";
import { Pane } from "../pane.js";
import { chooseLanguage } from "./language.js";

/** The pages of settings. `settings-page.js` has their content. */
export const pages = [
    { name: "profile", title: t("Profile"), symbol: "user" },
    { name: "link", title: t("My link"), symbol: "qr" },
    { name: "privacy", title: t("Privacy"), symbol: "eye" },
    { name: "devices", title: t("Devices"), symbol: "laptop" },
    { name: "recovery", title: t("Recovery"), symbol: "key" },
    { name: "notifications", title: t("Notifications"), symbol: "bell" },
    { name: "storage", title: t("Storage"), symbol: "store" },
    { name: "blocked", title: t("Blocked people"), symbol: "block" },
    { name: "invite", title: t("Invite somebody"), symbol: "invite" },
    { name: "theft", title: t("Somebody else has my account"), symbol: "shield" },
];

/** The list of settings. */
export class Settings extends Pane {
    #links = pages.map(({ name, title, symbol }) => make("a", { class: "row", href: pathTo("settings", name) },
        icon(symbol), make("span", { class: "grow" }, title)));

    begin() {
        const language = make("button", { class: "row", type: "button", click: chooseLanguage },
            icon("globe"), make("span", { class: "grow" }, t("Language")));
        const showStarred = () => this.attempt(async () => (await import("../chat/stars.js")).showStarred(this.home));
        const starred = make("button", { class: "row", type: "button", click: showStarred },
            icon("star"), make("span", { class: "grow" }, t("Starred messages")));
        const click = () => this.attempt(async () => (await import("./logout.js")).askToLogOut(this.home));
        const leave = make("button", { class: "row", type: "button", click },
            icon("leave", "flip"), make("span", { class: "grow" }, t("Log out")));
        fill(this, { class: "pane list", role: "navigation", "aria-label": t("Settings") },
            head(t("Settings"), { href: "#/", label: t("Back to chats") }), this.alert,
            make("div", { class: "scroll", tabindex: -1 },
                make("ul", { class: "rows" },
                    [...this.#links, starred, language, leave].map((row) => make("li", {}, row)))),
            make("p", { class: "hint foot-note" },
                t("You are {user} at {server}.", { user: this.home.user, server: location.host })));
        this.listen(window, "hashchange", () => this.draw());
    }

    draw() {
        const [, open = "profile"] = route();
        for (const link of this.#links) {
            link.parentElement?.toggleAttribute("hidden", link.hash === "#/settings/invite" && !this.home.mayInvite);
            if (link.hash === pathTo("settings", open)) link.setAttribute("aria-current", "page");
            else link.removeAttribute("aria-current");
        }
    }
}

customElements.define("roost-settings", Settings);
