import { openDialog, openForm, toast } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { action, field } from "../../elements/parts.js";
import { AdminRefusal, get, post } from "../admin.js";
import { facts, load, showLink } from "../parts.js";
import { capital, moment, number } from "../units.js";

/** @typedef {{ user: string, state: string, displayName: string, email?: string, mobile?: string }} User */
/** @typedef {(next?: User) => void} Changed Gets nothing when the name is free again. */

/** @param {string} user @param {Changed} changed */
function deeds(user, changed) {
    const path = `users/${encodeURIComponent(user)}`;
    const change = async (/** @type {string} */ action) => {
        const next = await post("user", { user, action });
        changed(next);
        toast(`${user} is ${next.state}.`);
    };
    const typed = make("input", { id: "typed-name", autocomplete: "off", autocapitalize: "none" });
    return [{
        states: ["active"], deed: "Make a password link",
        text: "The link sets a new password. The old one works until then. It gives no keys and no messages.",
        save: async () => {
            const { link, expiresAtMs } = await post(`${path}/reset`);
            showLink(`The link for ${user}`, `It works once, until ${moment(expiresAtMs, Date.now())}.`, link);
        },
    }, {
        states: ["active"], deed: "Disable", isBad: true, save: () => change("disable"),
        text: "The person can no longer connect or log in. You can enable the account again.",
    }, {
        states: ["disabled"], deed: "Enable", text: "The person can use the account again.",
        save: () => change("enable"),
    }, {
        states: ["active", "disabled", "closing"], deed: "Delete", isBad: true,
        text: "The profile, the contacts and all waiting messages are deleted. This cannot be undone.",
        check: field("Type the user name", typed),
        save: async () => {
            if (typed.value.trim().toLowerCase() !== user) throw new AdminRefusal(`type ${user} to confirm`);
            await change("delete");
        },
    }, {
        states: ["deleted"], deed: "Free the name",
        text: "Another person can then take the name. It leaves everybody's contacts, which can take minutes.",
        save: () => post(`${path}/release`, {}, { withinMs: 600_000 }).then(() => changed()),
    }];
}

/** @param {string} name @param {Changed} [changed] */
export function openUser(name, changed = () => {}) {
    const content = make("div", { class: "stack" });
    const dialog = openDialog(name, content);
    void load(content, async () => {
        /** @type {User & { devices: { name: string }[], contacts: number }} */
        const { state, displayName, email, mobile, devices, contacts } =
            await get(`user?user=${encodeURIComponent(name)}`);
        const possible = deeds(name, changed).filter(({ states }) => states.includes(state));
        const rows = possible.map(({ text, check, ...form }) => {
            const act = () => {
                dialog.close();
                const content = [make("p", { class: "soft" }, text), check];
                openForm({ title: `${form.deed}: ${name}`, content, ...form });
            };
            return action({ text: `${form.deed}…`, isBad: form.isBad, act });
        });
        const known = [
            ["State", capital(state)], ["Full name", displayName], ["E-mail", email], ["Mobile", mobile],
            ["Contacts", number(contacts)], ...devices.map((device) => ["Device", device.name || "without a name"]),
        ];
        return [
            facts(known.filter(([, value]) => value).map(([title, value]) => [title, make("bdi", {}, value)])),
            make("div", { class: "box-rows" }, rows),
        ];
    });
}
