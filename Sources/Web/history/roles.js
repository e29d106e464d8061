// Who was an admin of a group at an earlier time. The nodes tell only who is one now.

/** @typedef {"rose" | "fell" | "entered" | "out"} Step What an event has done to one person. */

const pageSize = 200;

/** @param {any} event @param {string} user @returns {Step | undefined} */
function stepIn({ event, by, members, invited } = {}, user) {
    /** @type {Record<string, Step>} */
    const steps = members?.includes(user) && !invited
        ? { promoted: "rose", handedOver: "rose", demoted: "fell", added: "entered", removed: "out" }
        : by === user ? { created: "rose", handedOver: "fell", joined: "entered", left: "out" } : {};
    return steps[event];
}

/**
 * The history must have the group's events up to the nodes' answer.
 *
 * @param {import("./database.js").Database} database
 * @param {import("./entry.js").Place} place Names the group, the person and the time.
 * @param {{ user: string, admin: boolean }[]} [members] As the nodes show them, unless this account is out.
 * @returns {Promise<boolean>}
 */
export async function wasAdmin(database, { chat, author, atMs }, members) {
    /** @type {Step | undefined} */
    let next;
    /** @type {Step | undefined} */
    let last;
    const isTold = () => (next ? next !== "out" : !!members);
    for (let key = Infinity; ;) {
        const page = (await database.entries(chat, pageSize, key)).reverse();
        for (const entry of page) {
            if (entry.atMs > atMs) next = stepIn(entry.event, author) ?? next;
            else last ??= stepIn(entry.event, author);
        }
        if (page.length < pageSize || (page.every((entry) => entry.atMs <= atMs) && (last || isTold()))) break;
        key = page[pageSize - 1].key;
    }
    if (isTold()) return next ? next === "fell" : !!members?.some(({ user, admin }) => admin && user === author);
    return last ? last === "rose" : !!(await database.known()).get(chat)?.everAdmins?.includes(author);
}
