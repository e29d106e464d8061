import { load } from "../../../Sources/Web/session/late.js";
import { same, test } from "../suite.js";

/** @param {boolean} admin Whether this account is one. @returns {Promise<string[]>} What its device does. */
async function deedsAfterRestore(admin) {
    const members = [
        { user: "mira", admin, since: "9" }, { user: "otto", since: "9" }, { user: "ada", since: "10" },
    ];
    /** @type {string[]} */
    const deeds = [];
    /** @type {any[]} */
    const [means, commands, known] = [{
        api: { get: async () => ({ members, version: "9", hasLink: true }) }, list: async () => {},
        ask: async (/** @type {any} */ act) => act({ own: { user: "mira" }, groups: new Map() }),
    }, {
        closeLink: async () => deeds.push("link"),
        removeMember: async (/** @type {string} */ _, /** @type {string} */ user) => deeds.push(user),
    }, { members: ["mira"], openLink: false }];
    await (await load("./group-repair.js")).repairGroup(means, commands, "~coop", { known, version: 9 });
    return deeds;
}

test("after a restore, only an admin's device closes the link again and removes those who are back", async () => {
    same([await deedsAfterRestore(true), await deedsAfterRestore(false)], [["link", "otto"], []]);
});
