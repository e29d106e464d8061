import { Refusal } from "../../api/api.js";
import { openForm, toast } from "../../elements/dialogs.js";
import { field } from "../../elements/parts.js";
import { isSameDevice } from "../../encryption/chain.js";
import { t } from "../../languages/text.js";
import { keysOf, readCode, setPassword, setPasswordByCode } from "../../recovery/code.js";
import { stored } from "../home/watch.js";
import { longCodeInput, passwordField } from "../login/proof.js";

// The dialogs of a linked device that take the present recovery code.

/** @typedef {import("../home/home.js").Home} Home */

const protectionMs = 3 * 24 * 3600_000;

/** @param {string} [passwordMark] Of the present password. Only this browser's own signature is known here. */
export function isCodeProtected(passwordMark) {
    const { mark, atMs, protectsCode } = stored("password");
    return protectsCode && mark === passwordMark && Date.now() < atMs + protectionMs;
}

/**
 * Only the code itself shows that no thief has made it.
 *
 * @param {Home} home
 */
export function confirmCode({ client, user }) {
    const code = longCodeInput();
    openForm({
        title: t("Type your recovery code"), deed: t("Use this code"),
        content: [field(t("Recovery code"), /** @type {any} */ (code),
            t("This device then saves its chats for it. Never type a code that somebody has sent you."))],
        save: async () => {
            const chain = await client.ownChain();
            const { own } = await keysOf(await readCode(code.value), user, chain.heads[1]);
            const listed = chain.devices.get(own.device);
            if (!listed || !isSameDevice(listed, own.keys)) {
                throw new Refusal("", t("your account has another code. If you have not made it, somebody else has"));
            }
            await client.knowCode(`${own.device}`);
        },
    });
    code.focus();
}

/**
 * Sets a password without the old one. A device's signature protects the code for three days; the code's ends that.
 *
 * @param {Home} home
 * @param {() => unknown} [reload]
 */
export function choosePassword({ api, client, user }, reload, needsCode = false) {
    const next = passwordField(t("New password"), "password", "new-password");
    const code = Object.assign(longCodeInput(), { required: needsCode });
    openForm({
        title: t("Choose a new password"), deed: t("Set the password"),
        content: [next.element, client.trust.code && field(
            needsCode ? t("Recovery code") : t("Recovery code, if you have it"), /** @type {any} */ (code),
            t("Without it, you can neither change the code nor delete your account for three days."))],
        save: async () => {
            if (code.value.trim()) await setPasswordByCode(user, code.value, next.value());
            else await setPassword(api, (await client.forBackup()).own, next.value());
            const protectsCode = !!client.trust.code && !code.value.trim();
            localStorage.setItem("roost password", JSON.stringify({ ...stored("password"), protectsCode }));
            await reload?.();
            toast(t("Password changed"));
        },
    });
}
