import { longCodeInput } from "../login/proof.js";

/** The field for a recovery code in a dialog. It is a `textarea`, in which Enter would only begin a new line. */
export function recoveryCodeInput() {
    const code = longCodeInput();
    code.addEventListener("keydown", (event) => {
        if (event.key !== "Enter" || event.isComposing) return;
        event.preventDefault();
        // Unlike `requestSubmit`, this does nothing while the button is disabled.
        [...code.form?.querySelectorAll("button") ?? []].find(({ type }) => type === "submit")?.click();
    });
    return code;
}
