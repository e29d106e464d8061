import { confirmAtProvider } from "../../account/sign-on.js";
import { Refusal } from "../../api/api.js";
import { openForm, toast } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { button, field } from "../../elements/parts.js";
import { t } from "../../languages/text.js";
import { explain } from "../../wording/words.js";

// Dialogs in which people prove who they are: by their password, or at the server's provider.

/** @typedef {import("../../api/api.js").Api} Api */
/** @typedef {{ label: string, connected: boolean, hasPassword: boolean, confirmsByPassword?: boolean }} SignOn */

/** @param {Api} api @returns {Promise<SignOn>} */
export const signOnOf = (api) => api.get("me/sso").catch(() => ({ label: "", connected: false, hasPassword: true }));

const codeAttributes = {
    id: "code", class: "code", autocomplete: "off", autocapitalize: "characters", spellcheck: "false", dir: "ltr",
    required: true, maxlength: 200,
};

export const codeInput = () => make("input", codeAttributes);

/** A recovery code does not fit into one line of a phone. */
export function longCodeInput() {
    const code = make("textarea", { ...codeAttributes, rows: 2 });
    code.addEventListener("keydown", (event) => {
        if (event.key !== "Enter" || event.isComposing) return;
        event.preventDefault();
        // Unlike `requestSubmit`, this does nothing while the button is disabled.
        [...code.form?.querySelectorAll("button") ?? []].find(({ type }) => type === "submit")?.click();
    });
    return code;
}

/** @param {string} label @param {string} id */
export function passwordField(label, id, autocomplete = "current-password") {
    const input = make("input", { id, type: "password", autocomplete, required: true });
    return { element: field(label, input), value: () => input.value };
}

/** @param {Api} api @param {string} label */
function ticketField(api, label) {
    let ticket = "";
    const status = make("p", { class: "hint", role: "status" }, t("First show that it is you."));
    const confirm = async () => {
        try {
            ticket = await confirmAtProvider(api);
            status.textContent = t("Confirmed. You can go on.");
        } catch (error) {
            status.textContent = explain(error);
        }
    };
    const value = () => {
        if (!ticket) throw new Refusal("", t("confirm with {provider} first", { provider: label }));
        return ticket;
    };
    const start = button(t("Confirm with {provider}", { provider: label }), confirm);
    return { element: make("div", { class: "field" }, start, status), value };
}

/**
 * Asks for a proof before something that cannot be undone.
 *
 * @param {Api} api
 * @param {{ title: string, text: string, deed: string, act: (password: string) => Promise<unknown>,
 *     more?: import("../../elements/make.js").Child[], isBad?: boolean }} question
 */
export async function askPassword(api, { title, text, deed, act, more = [], isBad = true }) {
    const { label, connected, hasPassword, confirmsByPassword } = await signOnOf(api);
    const byProvider = connected && !(confirmsByPassword && hasPassword);
    let proof = byProvider ? ticketField(api, label) : passwordField(t("Your password"), "password");
    const usePassword = () => {
        const { element } = proof;
        proof = passwordField(t("Your password"), "password");
        element.replaceWith(proof.element);
        document.getElementById("password")?.focus();
    };
    if (byProvider && hasPassword) proof.element.append(button(t("Use my password"), usePassword, "text-btn"));
    const content = [make("p", { class: "soft" }, text), ...more, proof.element];
    openForm({ title, deed, content, isBad, save: () => act(proof.value()) });
}

/** @param {Api} api @param {SignOn} signOn @param {() => Promise<unknown>} reload */
export function changePassword(api, { label, connected, hasPassword }, reload) {
    const proof = hasPassword ? passwordField(t("Password"), "field-0") : ticketField(api, label);
    const next = passwordField(t("New password"), "field-1", "new-password");
    const hint = make("p", { class: "hint" }, t("Devices that are logged in stay so."), " ",
        connected && hasPassword && t("You must connect {provider} again afterwards.", { provider: label }));
    openForm({
        title: hasPassword ? t("Change password") : t("Add a password"),
        deed: hasPassword ? t("Change it") : t("Add it"),
        content: [proof.element, next.element, hint],
        save: async () => {
            await api.put("me/password", { password: proof.value(), newPassword: next.value() });
            // A new password ends the connection.
            if (!hasPassword) await api.put("me/sso", { ticket: proof.value(), password: next.value() });
            await reload();
            toast(t("Password changed"));
            if (connected && hasPassword) connectProvider(api, { label, connected, hasPassword }, reload);
        },
    });
}

/** @param {Api} api @param {SignOn} signOn @param {() => Promise<unknown>} reload */
export function connectProvider(api, { label }, reload) {
    const [ticket, password] = [ticketField(api, label), passwordField(t("Your password"), "password")];
    openForm({
        title: t("Connect {provider}", { provider: label }), deed: t("Connect"),
        content: [ticket.element, password.element],
        save: async () => {
            await api.put("me/sso", { ticket: ticket.value(), password: password.value() });
            await reload();
        },
    });
}
