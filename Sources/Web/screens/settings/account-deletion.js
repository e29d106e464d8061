import { Refusal } from "../../api/api.js";
import { deletingKey } from "../home/home.js";

/** @typedef {import("../home/home.js").Home} Home */

const triesMax = 5;
/** The close code of the nodes for a removed device. */
const removedCode = 4007;

/** @param {Home} home @param {string} password */
export async function deleteAccount(home, password) {
    localStorage.setItem(deletingKey, home.account.device);
    const deletion = request(home, password);
    home.deletion = deletion.then(() => true, () => false);
    try {
        await deletion;
    } catch (error) {
        if (!home.isClosed) localStorage.removeItem(deletingKey);
        throw error;
    }
    // Without a connection, nothing else would tell the tabs.
    home.client.stop(removedCode, "the account is deleted");
}

/**
 * After a failure the account may be closed, and only this token can complete its deletion.
 *
 * @param {Home} home
 * @param {string} password
 */
async function request({ api }, password) {
    for (let attempt = 1; ; attempt++) {
        try {
            return await api.delete("me", { password });
        } catch (error) {
            const code = error instanceof Refusal ? error.code : "";
            if (code === "UNAUTHENTICATED" && attempt > 1) return undefined;
            if (!["UNAVAILABLE", "OFFLINE"].includes(code) || attempt === triesMax) throw error;
            await new Promise((resolve) => setTimeout(resolve, attempt * 1000));
        }
    }
}
