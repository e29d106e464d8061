import { loadAccount } from "../account/account.js";
import { Api } from "../api/api.js";
import * as destroyed from "../history/destroyed.js";
import { openClient } from "../session/client.js";
import "../session/early.js";
import { Names } from "../wording/names.js";

/** Browsers end a service worker after about 30 seconds. */
const waitMaxMs = 20_000;
const shownMax = 5;

/**
 * Fetches, decrypts and stores the waiting messages after a push, and returns those that were read on no device. The
 * push shows that no tab has a connection that works, so the worker takes over. Undefined if nobody is logged in.
 */
export async function fetchUnread() {
    const account = await loadAccount();
    if (!account?.token) return undefined;
    const node = location.origin.replace(/^http/, "ws");
    const client = await openClient({ ...account, node, tell() {}, takesOver: true, destroyed });
    try {
        const catchUp = async () => {
            await client.catchUp();
            await client.settleClaims();
            await Promise.all([client.compareUnread(), client.finishReports()]);
        };
        const isComplete = await new Promise((resolve) => {
            setTimeout(resolve, waitMaxMs, false);
            catchUp().then(() => resolve(true), () => resolve(false));
        });
        if (account.isBack && client.trust.standing !== "listed") return undefined;
        const known = await client.known();
        const api = new Api(account.token);
        const unread = (await client.chats()).filter((chat) => chat.unread > 0);
        await Promise.all(unread.filter(({ name }) => isComplete && !known.has(name)).map(async ({ name }) => {
            known.set(name, await api.get(`${name.startsWith("~") ? "groups" : "users"}/${name}`).catch(() => ({})));
        }));
        const names = new Names(known);
        const chats = await Promise.all(unread.map(async ({ name, unread, isMuted = false }) => {
            const entries = (await client.entries(name))
                .filter((entry) => entry.unread && !entry.isFolded && (!isMuted || entry.isMention)).slice(-shownMax);
            return { name, title: names.titleOf(name), isMuted, unread, entries };
        }));
        return { user: account.user, isComplete, chats, known, nowMs: client.now() };
    } finally {
        client.close();
    }
}
