/**
 * Empties a conversation on this device. Its files stay on the nodes for the others, and its choices stay as they are
 * on the other devices.
 *
 * @param {import("./database.js").Database} database
 * @param {string} name
 */
export const clearChat = (database, name) => database.change(async ({ marks, store }) => {
    await marks.erase(name, Infinity);
    for (const entry of await store.removals.entriesIn(name)) store.removals.delete(entry);
    Object.assign(await store.chat(name), { last: null, unread: 0, draft: "" });
});
