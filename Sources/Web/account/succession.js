// An operator can give a leaver's name and computer to the same new person.

/** @typedef {import("./account.js").Account} Account */
/** @typedef {Pick<import("../api/api.js").Api, "get" | "request">} Api */

/** How far the clock may have been behind at the login. */
const slackMs = 600_000;

/**
 * Whether a history is that of an earlier account with this name. If that cannot be told, the new device logs out.
 *
 * @param {Account} before The last login with that history. Release 0.7 has not noted its time.
 * @param {Pick<import("../history/database.js").Database, "everyEntry">} database
 * @param {Api} api Of the new device.
 * @returns {Promise<boolean>}
 */
export async function isOfFormerHolder({ user, loggedInAtMs }, database, api) {
    try {
        const { releasedAtMs = 0, returnedAtMs = 0, backupAtMs, restoredAtMs } = await api.get(`users/${user}`);
        if (releasedAtMs <= Math.max(returnedAtMs, loggedInAtMs ?? 0)) return false;
        // The restore may have lost this account. The release is then that of the holder before, repeated.
        if (loggedInAtMs && backupAtMs < loggedInAtMs && loggedInAtMs < restoredAtMs) return false;
        let firstAtMs = (loggedInAtMs ?? Infinity) + slackMs;
        for await (const { author, atMs, message, type } of database.everyEntry()) {
            // The nodes date what others write, so that excuses a slow clock.
            if (atMs >= releasedAtMs && message && author !== user) return false;
            if (type !== "event") firstAtMs = Math.min(firstAtMs, atMs);
        }
        return firstAtMs < releasedAtMs;
    } catch (error) {
        await undoLogin(api);
        throw error;
    }
}

/** @param {Api} api @returns {Promise<unknown>} Else it takes a device's place. */
export const undoLogin = (api) => api.request("DELETE", "sessions").catch(() => {});
