import { forgetAccount, keepAccount, loadAccount, retireAccount } from "../account/account.js";
import { toast } from "../elements/dialogs.js";
import { button } from "../elements/parts.js";
import { deleteLocalStores, preferences } from "../history/local-store.js";
import { DatabaseClosed } from "../history/transaction.js";
import { t } from "../languages/text.js";
import { dropLink, goInstead, linkValues, route } from "../wording/route.js";
import { endSubscription } from "../worker/subscription.js";
import { show, showDoorstep, showNotice } from "./doorstep.js";
import { registration } from "./service-worker.js";

/** @typedef {import("../account/account.js").Account} Account */
/** @typedef {Partial<import("./login/gate.js").Credentials>} Known What a login is filled in with. */

/** Close codes of the protocol. */
const codes = { unauthenticated: 4001, removed: 4007, disabled: 4008 };
/** Names the user in `localStorage`. Without the database it shows that the browser has deleted that. */
const marker = "roost user";

/** @param {ConstructorParameters<typeof import("./login/gate.js").Gate>} options */
async function showGate(...options) {
    const { Gate } = await import("./login/gate.js");
    showDoorstep(new Gate(...options));
}

/** Shows the conversations, or the door if nobody is logged in. */
export async function start() {
    // A link may fill in the login, as that of ./cluster/up does. A password must not stay in the address.
    const [place, name, password] = route();
    if (place === "login") goInstead("");
    const known = place === "login" ? { name, password } : {};
    // Another tab has logged in. A second login here would replace its account.
    addEventListener("storage", ({ key, newValue }) => key === marker && newValue && location.reload());
    // A logout can come between any two steps of any screen, also from another tab.
    addEventListener("unhandledrejection", (event) => {
        if (event.reason instanceof DatabaseClosed) event.preventDefault();
    });
    // A link that is opened in this tab changes only the end of its address.
    addEventListener("hashchange", () => /^#(invite|reset)=/.test(location.hash) && location.reload());
    const account = await loadAccount();
    const lostUser = localStorage.getItem(marker);
    if (lostUser && !account) await forget(lostUser);
    const link = linkValues();
    if (link.has("sso")) {
        return (await import("./login/provider-return.js")).finishSignOn(link,
            (login) => (account?.token ? location.reload() : showGate("name", enter, { login })));
    }
    // A login would replace the account that is here.
    if (link.has("reset")) return showGate("reset", account?.token ? undefined : enter);
    if (link.has("invite") && account?.token) {
        dropLink();
        toast(t("You have an account here, so the invitation stays unused"));
    }
    if (account) return account.token ? open(account, known) : tellRemoved(account, known);
    if (lostUser && place !== "login") tell("cleared", { name: lostUser });
    else await showGate(place === "login" ? "login" : "create", enter, known);
}

/** @param {import("./login/farewells.js").Farewell} farewell @param {Known} known @param {HTMLElement} [other] */
async function tell(farewell, known, other) {
    const { showFarewell } = await loadFarewells();
    showFarewell(farewell, (isStolen) => showGate("login", enter, { ...known, isStolen }), other);
}

/** The chats must leave the screen even if this fails. */
const loadFarewells = () => import("./login/farewells.js").catch((error) => {
    const again = { text: t("Start again"), click: () => location.reload() };
    showNotice({ title: t("Roost has stopped"), text: t("A part of Roost could not be loaded."), button: again });
    throw error;
});

/** @param {Account} account @param {Known} known */
async function tellRemoved(account, known) {
    const { user, device, lastToken } = account;
    const mayRenew = lastToken && await (await import("../account/renewal.js")).keepIfRenewable(account);
    const { hasLostKeys } = await import("./home/home.js");
    const notice = mayRenew ? "ended" : hasLostKeys(device) ? "keyless" : "removed";
    tell(notice, { name: user, ...known }, button(t("Delete the chats"), async () => {
        if (!await (await loadFarewells()).mayDeleteChats()) return;
        await forget(user);
        showGate("login", enter, known);
    }, "text-btn"));
}

/** @param {Account} account */
async function enter(account) {
    const before = await loadAccount();
    const isRenewed = before?.device === account.device;
    Object.assign(account, { isBack: isRenewed, loggedInAtMs: isRenewed ? before?.loggedInAtMs : Date.now() });
    if (before && !isRenewed) {
        const fate = await (await import("./login/earlier-chats.js")).fateOfChats(before, account);
        if (fate === "refuse") return location.reload();
        account.isBack = fate === "keep";
        await (account.isBack ? retireAccount(before) : forget(before.user, []));
    }
    await keepAccount(account);
    // Without this, some browsers delete everything after a few weeks.
    void navigator.storage?.persist?.();
    return open(account, {});
}

function leave() {
    localStorage.removeItem(marker);
    preferences.delete("shared").catch(() => {});
    // The nodes have already forgotten the subscription.
    registration.then((current) => current && endSubscription(current)).catch(() => {});
}

/**
 * Another account may come next: nothing of this one may be left.
 *
 * @param {string} user
 * @param {string[]} [marks] A login keeps these, because it has just set them.
 */
async function forget(user, marks = ["password", "theft"]) {
    leave();
    for (const name of ["recovery declined", "backup room", "logins", ...marks]) localStorage.removeItem(`roost ${name}`);
    await Promise.all([forgetAccount(user), deleteLocalStores(), caches.delete("files").catch(() => {})]);
}

/** @param {Account} account @param {Known} known */
async function open(account, known) {
    const [{ Home }, { House }] = await Promise.all([import("./home/home.js"), import("./house.js")]);
    const ended = new AbortController();
    /** @type {Promise<import("./home/home.js").Home>} */
    const opening = Home.open(account, async (code, text) => {
        // The end can come before the first screen.
        const home = await opening;
        if (ended.signal.aborted) return;
        if (!Object.values(codes).includes(code)) return home.stop(text);
        ended.abort();
        home.close();
        if (code === codes.disabled) return tell("disabled", known);
        const { isLeaving, isDeleting } = home;
        const refused = { ...account, token: "", lastToken: code === codes.unauthenticated ? account.token : "" };
        // A tab that has slept may hear of this after the next login.
        if ((await loadAccount())?.token === account.token) {
            leave();
            if (isLeaving || isDeleting) await forget(account.user);
            else await (refused.lastToken ? keepAccount : retireAccount)(refused);
        }
        location.hash = "";
        if (isDeleting) (await loadFarewells()).showDeletion(await home.deletion, () => showGate("create", enter));
        else if (isLeaving) showGate("login", enter, known);
        else tellRemoved(refused, known);
    });
    const home = await opening;
    if (ended.signal.aborted) return;
    localStorage.setItem(marker, account.user);
    /** @type {boolean | undefined} */
    let wasUnlinked;
    const arrange = async () => {
        const { standing } = home.client.trust;
        // The password alone does not show the chats of an earlier device.
        const isUnlinked = standing === "starting" ? !!account.isBack : standing !== "listed";
        if (isUnlinked && home.problem) {
            const again = { text: t("Start again"), click: () => location.reload() };
            return showNotice({ title: t("Roost has stopped"), text: home.problem, button: again });
        }
        if (isUnlinked === wasUnlinked) return;
        wasUnlinked = isUnlinked;
        if (!isUnlinked) return show(new House(home));
        const { LinkThis } = await import("./login/link-this.js");
        if (wasUnlinked && !ended.signal.aborted) showDoorstep(new LinkThis(home));
    };
    home.addEventListener("change", arrange, { signal: ended.signal });
    await arrange();
    return home;
}
