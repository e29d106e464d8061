import { forgetAccount, keepAccount, loadAccount } from "../account/account.js";
import { forgetFiles } from "../files/file-cache.js";
import { deleteLocalStores } from "../history/local-store.js";
import { endSubscription } from "../worker/subscription.js";
import { show, showDoorstep, showNotice } from "./doorstep.js";
import { Gate } from "./gate.js";
import { Home } from "./home.js";
import { House } from "./house.js";
import { LinkThis } from "./link-this.js";
import { goInstead, route } from "./route.js";
import { registration } from "./service-worker.js";

/** @typedef {import("../account/account.js").Account} Account */
/** @typedef {Partial<import("./gate.js").Credentials>} Known What a login is filled in with. */

/** Close codes of the protocol. */
const codes = { unauthenticated: 4001, removed: 4007, disabled: 4008 };
/** Names the user in `localStorage`. Without the database it shows that the browser has deleted that. */
const marker = "roost user";

const notices = {
    removed: {
        title: "This browser was logged out",
        text: "Another of your devices has removed it, or it stayed away for too long. What it held is deleted here, "
            + "and still on your other devices.",
        hint: "Was it not you? Log in, change your password, and look at your devices.",
    },
    cleared: {
        title: "Your browser has cleared Roost",
        text: "Browsers do that when space runs out, or after a long absence. Your messages are gone from here, and "
            + "still on your other devices.",
        hint: "Put Roost on your home screen, and your browser keeps it.",
    },
    disabled: { title: "This account is closed", text: "The people who run this server have closed it. Ask them." },
};

/** Shows the conversations, or the door if nobody is logged in. */
export async function start() {
    // A link may fill in the login, as that of ./cluster/up does. A password must not stay in the address.
    const [place, name, password] = route();
    if (place === "login") goInstead("");
    const known = place === "login" ? { name, password } : {};
    // Another tab has logged in. A second login here would replace its account.
    addEventListener("storage", ({ key, newValue }) => key === marker && newValue && location.reload());
    const account = await loadAccount();
    const lostUser = localStorage.getItem(marker);
    if (account) return open(account, known);
    if (lostUser) await forget(lostUser);
    if (lostUser && place !== "login") tell("cleared", { name: lostUser });
    else showDoorstep(new Gate(place === "login" ? "login" : "create", enter, known));
}

/** @param {keyof notices} notice @param {Known} known */
function tell(notice, known) {
    const click = () => showDoorstep(new Gate("login", enter, known));
    showNotice({ ...notices[notice], button: { text: "Log in again", click } });
}

/** @param {Account} account */
async function enter(account) {
    await keepAccount(account);
    // Without this, some browsers delete everything after a few weeks.
    void navigator.storage?.persist?.();
    await open(account, {});
}

/**
 * Another account may come next: nothing of this one may be left.
 *
 * @param {string} user
 */
async function forget(user) {
    localStorage.removeItem(marker);
    // The nodes have already forgotten the subscription.
    registration.then((current) => current && endSubscription(current)).catch(() => {});
    await Promise.all([forgetAccount(user), deleteLocalStores(), forgetFiles()]);
}

/** @param {Account} account @param {Known} known */
async function open(account, known) {
    const ended = new AbortController();
    /** @type {Home} */
    const home = await Home.open(account, async (code, text) => {
        if (!Object.values(codes).includes(code)) return home.stop(text);
        ended.abort();
        home.close();
        if (code === codes.disabled) return tell("disabled", known);
        await forget(account.user);
        location.hash = "";
        // With a link to log in, the old account is usually one of a cluster that was deleted.
        if (home.isLeaving || known.name) showDoorstep(new Gate("login", enter, known));
        else tell("removed", { name: account.user });
    });
    localStorage.setItem(marker, account.user);
    /** @type {boolean | undefined} */
    let wasUnlinked;
    const arrange = () => {
        const isUnlinked = ["unlinked", "forged"].includes(home.client.trust.standing);
        if (isUnlinked === wasUnlinked) return;
        wasUnlinked = isUnlinked;
        if (isUnlinked) showDoorstep(new LinkThis(home));
        else show(new House(home));
    };
    home.addEventListener("change", arrange, { signal: ended.signal });
    arrange();
}
