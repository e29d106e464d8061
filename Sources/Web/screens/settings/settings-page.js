import { fillIn } from "../../elements/fill-in.js";
import { egg, fill, make, picture, refill } from "../../elements/make.js";
import { action, choice, head, person, section } from "../../elements/parts.js";
import { selection } from "../../elements/selection.js";
import { t } from "../../languages/text.js";
import { typedEmail, typedMobile } from "../list/finding.js";
import { askPassword, changePassword, connectProvider, signOnOf } from "../login/proof.js";
import { Pane } from "../pane.js";
import { deleteAccount } from "./account-deletion.js";
import { notificationsPage } from "./browser-settings.js";
import { devicesPage } from "./devices.js";
import { invitationsPage } from "./invitations.js";
import { ownLinkPage } from "./own-link.js";
import { portraitButtons } from "./portrait-choice.js";
import { pages } from "./settings.js";

const audiences = [
    { value: "everyone", text: t("Everyone") },
    { value: "contacts", text: t("Contacts") },
    { value: "nobody", text: t("Nobody") },
];

/** One page of settings. */
export class SettingsPage extends Pane {
    #page = make("div");
    #state = "";

    begin() {
        const title = pages.find(({ name }) => name === this.name)?.title ?? t("Settings");
        fill(this, { class: "pane room", role: "region", "aria-label": title },
            head(title, { href: "#/settings", label: t("Back to settings"), isOnlyOnPhones: true }),
            make("div", { class: "scroll" }, make("div", { class: "page" }, this.alert, this.#page)));
    }

    draw() {
        const { notifier, client: { trust }, isAway, watch } = this.home;
        const state = JSON.stringify(
            [notifier.state, notifier.hasPush, trust.devices, trust.newDevices, trust.code, trust.isCodeUnknown,
                isAway, this.name === "theft" && [watch.mark, watch.known.logins]]);
        if (state === this.#state) return;
        this.#state = state;
        void this.attempt(() => this.#show());
    }

    async #show() {
        const state = this.#state;
        const content = await this.#content();
        if (state === this.#state) refill(this.#page, content);
    }

    /** @returns {Promise<import("../../elements/make.js").Child[]>} */
    async #content() {
        const { api, notifier } = this.home;
        const reload = () => this.attempt(() => this.#show());
        switch (this.name) {
            case "profile": return this.#profile(await api.get("me"), await signOnOf(api));
            case "link": return ownLinkPage(this.home);
            case "invite": return invitationsPage(this.home, (act) => this.attempt(() => this.#change(act)));
            case "privacy": return this.#privacy(await api.get("me"));
            case "devices": return devicesPage(this.home, reload);
            case "recovery": return (await import("./recovery.js")).recoveryPage(this.home, reload);
            case "theft": return (await import("../theft/guide.js")).theftPage(this.home, reload);
            case "notifications": return notificationsPage(notifier, reload);
            case "storage": return (await import("./storage.js")).storagePage(this.home, reload);
            case "blocked": return [this.#blocked((await api.get("blocks")).blocked)];
            default: return [];
        }
    }

    /**
     * Changes something on the server, then shows what it has become.
     *
     * @param {() => Promise<unknown>} act
     */
    async #change(act) {
        await act();
        await this.#show();
    }

    /** @param {any} me @param {import("../login/proof.js").SignOn} signOn */
    #profile({ user, displayName, avatar, email, mobile, privacy }, signOn) {
        const reload = () => this.attempt(() => this.#show());
        const { api } = this.home;
        this.home.learn(user, { displayName, avatar });
        /**
         * @param {string} label
         * @param {string} value
         * @param {string} hint
         * @param {(value: string) => Promise<unknown>} save
         */
        const line = (label, value, hint, save, type = "text") => action({
            text: label, value: value || t("Add"),
            act: () => fillIn({
                title: label, fields: [{ label, value, type }], hint, deed: t("Save"),
                save: ([text]) => this.#change(() => save(text)),
            }),
        });
        return [
            make("div", { class: "hero" }, egg(user, displayName || user, "l"), portraitButtons(this.home, user)),
            section(t("How others see you"), [
                line(t("Name"), displayName, t("Two people may have the same name, never the same user name."),
                    (text) => api.patch("me", { displayName: text })),
                make("div", { class: "row" }, make("span", { class: "grow" }, t("User name")),
                    make("span", { class: "val" }, user)),
            ], t("The user name is yours for good.")),
            section(t("So that friends find you"), [
                line(t("E-mail"), email ?? "", t("After saving, choose who can find you by it."),
                    (text) => text ? api.put("me/email", { email: typedEmail(text) }) : api.delete("me/email")),
                email && this.#audience(privacy, t("Who finds you by e-mail"), "findableByEmail"),
                line(t("Mobile"), mobile ?? "", t("With the country, such as +49 30 12345678."),
                    (text) => text ? api.put("me/mobile", { mobile: typedMobile(text) }) : api.delete("me/mobile"),
                    "tel"),
                mobile && this.#audience(privacy, t("Who finds you by number"), "findableByMobile"),
            ]),
            section(t("Your account"), [
                action({
                    symbol: "key", text: signOn.hasPassword ? t("Change password") : t("Add a password"),
                    act: () => changePassword(api, signOn, reload),
                }),
                signOn.label && !signOn.connected && action({
                    symbol: "link", text: t("Connect {provider}", { provider: signOn.label }),
                    act: () => connectProvider(api, signOn, reload),
                }),
                action({ symbol: "trash", text: t("Delete account"), isBad: true, act: () => this.#deleteAccount() }),
            ], signOn.connected ? t("You can log in with {provider}.", { provider: signOn.label }) : ""),
        ];
    }

    #deleteAccount() {
        void askPassword(this.home.api, {
            title: t("Delete your account?"), deed: t("Delete it for good"),
            text: t("Your chats in this browser are deleted too. Only the people who run the server can give your user "
                + "name out again. What others have received stays with them."),
            more: [make("p", { class: "hint" },
                t("The server keeps encrypted backups of your chats for 14 more days, in case of a theft."))],
            act: (password) => deleteAccount(this.home, password),
        });
    }

    /** @param {string} field @param {unknown} value */
    #setPrivacy(field, value) {
        void this.attempt(() => this.#change(() => this.home.api.patch("me", { privacy: { [field]: value } })));
    }

    /** @param {any} privacy @param {string} text @param {string} field */
    #audience(privacy, text, field) {
        const change = (/** @type {string} */ value) => this.#setPrivacy(field, value);
        return selection({ text, value: privacy[field], options: audiences, change });
    }

    /** @param {any} me */
    #privacy({ privacy }) {
        const audience = this.#audience.bind(this, privacy);
        return [
            section(t("Who may"), [
                audience(t("Write to you without asking"), "firstMessages"), audience(t("Add you to groups"), "groups"),
                audience(t("See when you are online"), "presence"),
                audience(t("Find you by e-mail"), "findableByEmail"),
                audience(t("Find you by number"), "findableByMobile"),
            ]),
            section(t("In chats"), [choice({
                text: t("Say what I have read"), hint: t("Without it you do not see what others have read either."),
                isOn: privacy.readReceipts, change: (isOn) => this.#setPrivacy("readReceipts", isOn),
            })]),
            make("div", { class: "set" }, make("h2", {}, t("What the server knows")),
                make("p", { class: "hint" }, t("Who writes to whom and when, your contacts, groups and devices. "
                    + "Not what you write or send: that is encrypted end to end.")),
                make("p", { class: "hint" }, t("This page itself comes from {host}. The people who run it "
                    + "could send you a changed page that reads everything. If you do not trust them, use Roost "
                    + "outside the browser.", { host: location.host }))),
        ];
    }

    /** @param {string[]} names */
    #blocked(names) {
        if (names.length === 0) {
            return make("div", { class: "set none" }, picture("scene", "scene", "", "0 0 240 84"),
                make("p", {}, t("You have blocked nobody.")));
        }
        const unblock = (/** @type {string} */ name) =>
            void this.attempt(() => this.#change(() => this.home.setBlocked(name, false)));
        return section(t("They cannot write to you"), names.map((name) => make("div", { class: "row" },
            person(this.home, name, name),
            make("button", {
                class: "text-btn small", type: "button", "aria-label": t("Unblock {name}", { name }),
                click: () => unblock(name),
            }, t("Unblock")))), t("What they write meanwhile never comes."));
    }
}

customElements.define("roost-settings-page", SettingsPage);
