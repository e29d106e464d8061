import { Api, Refusal } from "../api/api.js";
import { toBase64Url } from "../encryption/bytes.js";
import { t } from "../languages/text.js";

// A login at the server's provider. It yields a ticket, which stands for the password for some minutes. Only the tab
// that began it has the secret that finishes it.

/** @typedef {{ secret: string, state: string | null, fresh: boolean, invitation?: string }} Attempt */
/**
 * @typedef {{ ticket: string, user?: string, name?: string, fixedName?: boolean, disconnected?: boolean }} Login
 *     Without an account, `name` proposes one.
 */

/** Names the attempt in `sessionStorage`, and the channel between a tab and the provider's window. */
const key = "roost sign-on";

/** @param {boolean} fresh Whether the provider must ask the person again. */
async function begin(fresh) {
    const secret = toBase64Url(crypto.getRandomValues(new Uint8Array(32)));
    const url = new URL((await new Api().post("sso/start", { secret, fresh })).url);
    const { origin } = new URL(url.searchParams.get("redirect_uri") ?? "");
    if (origin !== location.origin) throw new Refusal("", t("this login works only at {origin}", { origin }));
    return { url, secret, fresh, state: url.searchParams.get("state") };
}

/** @param {Api} api @param {Attempt} attempt @param {URLSearchParams} answer @returns {Promise<Login>} */
async function finish(api, { secret, fresh, invitation }, answer) {
    const code = answer.get("code");
    if (!code) throw new Refusal("SIGN_ON_FAILED", "the provider has refused");
    return api.post("sso/finish", { secret, fresh, invitation, code });
}

/** @param {string} [invitation] */
export async function leaveForProvider(invitation) {
    const attempt = await begin(false);
    sessionStorage.setItem(key, JSON.stringify({ ...attempt, invitation, hash: location.hash }));
    location.assign(attempt.url);
}

/**
 * Finishes this tab's attempt, and restores its address. Any other answer goes to the tabs that may wait for it.
 *
 * @param {URLSearchParams} answer
 * @returns {Promise<Login> | undefined}
 */
export function returnFromProvider(answer) {
    const attempt = JSON.parse(sessionStorage.getItem(key) ?? "{}");
    const isOwn = attempt.state === answer.get("state");
    history.replaceState(null, "", (isOwn && attempt.hash) || "#/");
    if (isOwn) {
        sessionStorage.removeItem(key);
        return finish(new Api(), attempt, answer);
    }
    const channel = new BroadcastChannel(key);
    channel.onmessage = ({ data }) => data === answer.get("state") && window.close();
    channel.postMessage(`${answer}`);
    return undefined;
}

/**
 * Lets the person log in again, in a second window. Call it within a click. A provider may cut that window off from
 * this one, so its closing cannot be seen: the promise then never ends.
 *
 * @param {Api} api
 * @returns {Promise<string>} The ticket.
 */
export async function confirmAtProvider(api) {
    const popup = window.open("", "", "popup,width=480,height=640");
    if (!popup) throw new Refusal("", t("allow this page to open a window"));
    const attempt = await begin(true).catch((error) => {
        popup.close();
        throw error;
    });
    const channel = new BroadcastChannel(key);
    popup.opener = null;
    popup.location.href = attempt.url.href;
    const answer = await new Promise((resolve) => {
        channel.onmessage = ({ data }) => new URLSearchParams(data).get("state") === attempt.state && resolve(data);
    });
    channel.postMessage(attempt.state);
    channel.close();
    return (await finish(api, attempt, new URLSearchParams(answer))).ticket;
}
