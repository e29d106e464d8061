import { loadAccount } from "../account/account.js";
import { Api } from "../account/api.js";
import { openClient } from "./client.js";

/** Browsers end a service worker after about 30 seconds. */
const waitMaxMs = 20_000;
const shownMax = 5;

/**
 * Fetches, decrypts and stores the waiting messages after a push, and returns those that were read on no device. If a
 * tab has the connection, that tab does the work. Undefined if nobody is logged in.
 */
export async function fetchUnread() {
    const account = await loadAccount();
    if (!account?.token) return undefined;
    const client = await openClient({ ...account, node: location.origin.replace(/^http/, "ws"), tell() {} });
    try {
        const catchUp = async () => {
            await client.catchUp();
            await client.compareUnread();
        };
        const isComplete = await new Promise((resolve) => {
            setTimeout(resolve, waitMaxMs, false);
            catchUp().then(() => resolve(true), () => resolve(false));
        });
        if (account.isBack && client.trust.standing !== "listed") return undefined;
        const known = await client.known();
        const api = new Api(account.token);
        const unread = (await client.chats()).filter((chat) => chat.unread > 0);
        const chats = await Promise.all(unread.map(async ({ name, unread, isMuted = false }) => {
            const isGroup = name.startsWith("~");
            const about = known.get(name)
                ?? (isComplete && (await api.get(`${isGroup ? "groups" : "users"}/${name}`).catch(() => false)));
            const title = isGroup ? about.name ?? "Group" : about.displayName || name;
            const entries = (await client.entries(name)).filter((entry) => entry.unread).slice(-shownMax);
            return { name, title, isMuted, unread, entries };
        }));
        return { user: account.user, isComplete, chats, known };
    } finally {
        client.close();
    }
}
