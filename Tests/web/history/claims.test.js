// Admins' deletions and choices, in every order of arrival. Node has no database, so this runs only in browsers.

import { Refusal } from "../../../Sources/Web/api/api.js";
import { toBase64, u64 } from "../../../Sources/Web/encryption/bytes.js";
import { isControl, readContent, writeContent } from "../../../Sources/Web/encryption/content.js";
import { choose, chosenEntries } from "../../../Sources/Web/history/choices.js";
import { Database } from "../../../Sources/Web/history/database.js";
import { Intake } from "../../../Sources/Web/history/intake.js";
import { choicesOf, savedOf, takeChoices } from "../../../Sources/Web/history/transfer.js";
import { merge } from "../../../Sources/Web/recovery/format.js";
import { settleClaims } from "../../../Sources/Web/session/claims.js";
import { same, test } from "../suite.js";

const [user, group, hour] = ["mira", "~coop", 3600_000];
const idOf = (/** @type {number} */ n) => Uint8Array.of(...u64(0n), ...u64(BigInt(n)));

/** @param {number} atMs Also its id. @param {string} author @param {any} content @param {object} [more] */
const message = (atMs, author, content, more) => ({
    type: "message",
    message: {
        chat: group, author, atMs, message: toBase64(idOf(atMs)), origin: ["8", "1", atMs], ...more,
        content: readContent(writeContent(content)),
    },
});
/** @param {number} atMs @param {string} event @param {string} by @param {string[]} members */
const event = (atMs, event, by, ...members) => ({
    type: "message",
    message: { chat: group, author: by, atMs, content: { type: "event", event: { event, by, members } } },
});
const text = (atMs = 10, more = {}) => message(atMs, "jonas", { type: "text", text: `Egg ${atMs}`, ...more });
const byAdmin = (atMs = 20, more = {}) =>
    message(atMs, "ada", { type: "deletion", about: idOf(10), author: "jonas" }, more);
const byAuthor = message(21, "jonas", { type: "deletion", about: idOf(10) });
/** @param {number} atMs @param {string} kind @param {boolean} on @param {number} [about] */
const choices = (atMs, kind, on, about) =>
    ({ type: "choices", choices: [{ chat: group, kind, on, about: about && idOf(about), changedAtMs: BigInt(atMs) }] });
/** @param {Parameters<typeof choices>} choice */
const own = (...choice) => message(choice[0], user, choices(...choice), { chat: user });

/** @template T @param {T[]} all @returns {T[][]} */
const orders = (all) => (all.length < 2 ? [all]
    : all.flatMap((one) => orders(all.filter((other) => other !== one)).map((rest) => [one, ...rest])));

class Reader {
    /** @type {string[] | string} The admins whom the nodes show, or their error. */
    admins = ["ada"];
    /** @type {{ sinceMs: number } | undefined} */
    writers;
    /** @type {number | undefined} */
    drainedAtMs = 1;

    /** @param {Database} database */
    constructor(database) {
        this.database = database;
    }

    /** @param {any[]} updates */
    async take(...updates) {
        await this.database.save(new Map(), updates);
        const { admins, writers, drainedAtMs } = this;
        const get = async () => {
            if (typeof admins === "string") throw new Refusal(admins, "");
            return { writers, members: ["ada", "jonas"].map((user) => ({ user, admin: admins.includes(user) })) };
        };
        const state = { link: { drainedAtMs }, held: { all: [] }, chain: () => ({ devices: new Set([8n]) }) };
        /** @type {any} */
        const means = { api: { get }, list: async () => {}, ask: async (/** @type {any} */ act) => act(state) };
        await settleClaims(means, { database: this.database, report() {} });
    }

    /** @param {any[]} updates */
    async takeEach(updates) {
        for (const update of updates) await this.take(update);
    }

    async lines() {
        return (await this.database.entries(group, 1000)).filter(({ event }) => !event || event.code)
            .map(({ text, event, isByAdmin }) => text || event?.code || (isByAdmin ? "by admin" : "by author"));
    }

    async chat() {
        return /** @type {any} */ ((await this.database.chats()).find(({ name }) => name === group));
    }

    /** @param {"star" | "pin"} kind */
    async chosen(kind) {
        return (await chosenEntries(this.database, await this.database.chats(), kind)).map(({ atMs }) => atMs);
    }

    /** @param {any[]} records @param {"backup" | "transfer"} source @param {object} [settings] */
    async restore(records, source, settings = {}) {
        const intake = await Intake.open(this.database, { name: "test", source });
        await intake.add(JSON.parse(JSON.stringify(records)));
        await intake.end((...within) => takeChoices(...within, JSON.parse(JSON.stringify(settings))));
    }

    async saved() {
        return (await this.database.entries(group)).flatMap((entry) => savedOf(entry) ?? []);
    }
}

/** @template T @param {(reader: Reader) => Promise<T>} act */
async function onDevice(act) {
    await Database.delete(user);
    const database = await Database.open({ user, device: "7" });
    return act(new Reader(database)).finally(() => database.close());
}

test("choices are control messages, which cause no push", () => same(isControl("choices"), true));

if (globalThis.indexedDB) {
    test("an admin's deletion leaves the same line in every order", async () => {
        for (const order of [...orders([text(), byAdmin()]), ...orders([text(), byAdmin(), byAuthor])]) {
            await onDevice(async (reader) => {
                await reader.takeEach([...order, text()]);
                same([await reader.lines(), (await reader.chat()).unread], [["by admin"], 0]);
            });
        }
    });

    test("an admin's deletion counts by the role at its time", async () => {
        const chatter = Array.from({ length: 450 }, (_, i) => event(40 + i, "renamed", "jonas"));
        /** @type {[string[] | string, any[], boolean][]} */
        const cases = [
            [[], [], false],
            [[], [event(30, "demoted", "jonas", "ada"), ...chatter], true],
            [[], [event(30, "handedOver", "ada", "jonas")], true],
            [[], [event(15, "demoted", "jonas", "ada")], false],
            [["ada"], [event(30, "promoted", "jonas", "ada")], false],
            [["ada"], [event(30, "promoted", "ada", "jonas")], true],
            [[], [event(30, "promoted", "jonas", "ada"), event(31, "demoted", "jonas", "ada")], false],
            [[], [event(5, "created", "ada"), event(30, "left", "ada")], true],
            [[], [event(5, "added", "jonas", "ada"), event(30, "removed", "jonas", "ada")], false],
            ["UNKNOWN_GROUP", [event(5, "promoted", "jonas", "ada")], true],
            ["UNKNOWN_GROUP", [], false],
        ];
        for (const [i, [admins, events, counts]] of cases.entries()) {
            await onDevice(async (reader) => {
                reader.admins = admins;
                await reader.take(...[text(), byAdmin(), ...events].sort((a, b) => a.message.atMs - b.message.atMs));
                same(await reader.lines(), [counts ? "by admin" : "Egg 10"], `Case ${i}`);
            });
        }
    });

    test("an admin's deletion waits for the nodes, and has its limits", () => onDevice(async (reader) => {
        const misnamed = message(22, "ada", { type: "deletion", about: idOf(10), author: "otto" });
        await reader.take(text(), byAdmin(11 + 48 * hour), misnamed, byAdmin(23, { chat: "ada" }));
        reader.drainedAtMs = undefined;
        await reader.take(byAdmin());
        Object.assign(reader, { drainedAtMs: 1, admins: "UNAVAILABLE" });
        await reader.take();
        same(await reader.lines(), ["Egg 10"]);
        reader.admins = "UNKNOWN_GROUP";
        await reader.database.know(group, { everAdmins: ["ada"] });
        await reader.take();
        same(await reader.lines(), ["by admin"]);
    }));

    test("an admin's own device deletes only what the others delete", async () => {
        /** @type {[number, string[]][]} */
        const cases = [
            [20, ["by admin"]], [49 * hour, ["Egg 10", "TOO_LATE"]], [60 * hour, ["Egg 10", "NOT_AN_ADMIN"]],
        ];
        for (const [sentAtMs, lines] of cases) {
            await onDevice(async (reader) => {
                await reader.take(text(), byAdmin(15, { author: user, id: 1, message: undefined }));
                same(await reader.lines(), ["Egg 10"]);
                await reader.take(event(50 * hour, "demoted", "ada", user), { type: "sent", id: 1, sentAtMs });
                same(await reader.lines(), lines);
            });
        }
    });

    test("what an admin has deleted stays so after a backup, a transfer and a second copy", async () => {
        const [before, after] = await onDevice(async (reader) => {
            await reader.take(text());
            const before = await reader.saved();
            await reader.take(byAdmin());
            return [before, await reader.saved()];
        });
        const gone = { id: toBase64(idOf(10)) };
        /** @type {[any[][], "backup" | "transfer", string[]][]} */
        const cases = [
            [[merge([before, [...after, gone]])], "backup", ["by admin"]], [[[gone]], "backup", []],
            [[before, after], "transfer", ["by admin"]], [[after, before, after], "transfer", ["by admin"]],
        ];
        for (const [steps, source, lines] of cases) {
            await onDevice(async (reader) => {
                for (const records of steps) await reader.restore(records, source);
                await reader.take(text());
                same(await reader.lines(), lines);
            });
        }
    });

    test("the latest choice of a chat counts in every order", async () => {
        /** @type {[any[], string, boolean][]} */
        const cases = [
            [[own(1, "mute", true), own(2, "mute", false), own(3, "mute", true)], "isMuted", true],
            [[own(1, "top", true), message(2, user, choices(1, "top", false), { chat: user })], "isPinned", false],
            [[text(), own(11, "archive", true)], "isArchived", true],
            [[text(), own(9, "archive", true)], "isArchived", false],
            [[text(), own(8, "mute", true), own(9, "archive", true)], "isArchived", true],
            [[text(), own(9, "archive", true), own(11, "mute", true)], "isArchived", false],
        ];
        for (const [i, [updates, field, value]] of cases.entries()) {
            for (const order of orders(updates)) {
                await onDevice(async (reader) => {
                    await reader.takeEach(order);
                    const times = order.map(({ message }) => message.atMs);
                    same((await reader.chat())[field], value, `Case ${i} in the order ${times}`);
                });
            }
        }
    });

    test("only listed own devices choose what is private, and only admins pin where only they write", () =>
        onDevice(async (reader) => {
            reader.writers = { sinceMs: 25 };
            await reader.take(text(10), text(11), text(12),
                message(20, "jonas", choices(20, "mute", true)), message(21, "jonas", choices(21, "star", true, 10)),
                message(22, user, choices(22, "mute", true), { chat: user, origin: ["9", "1", 1] }),
                message(23, "jonas", choices(23, "pin", true, 11), { chat: "jonas" }), own(24, "later kind", true),
                message(25, "jonas", choices(25, "pin", true, 10)), message(26, "jonas", choices(26, "pin", true, 11)),
                message(27, "ada", choices(27, "pin", true, 12)), message(28, "jonas", choices(28, "pin", false, 12)));
            same([Object.keys((await reader.chat()).choices).length, await reader.chosen("pin")], [2, [12, 10]]);
        }));

    test("a wrong clock outlasts no later choice", () => onDevice(async (reader) => {
        await reader.take(message(5, user, choices(2 ** 60, "mute", true), { chat: user }), own(hour, "mute", false));
        same((await reader.chat()).isMuted, false);
        await choose(reader.database, [{ chat: group, kind: "mute", isOn: true }], 1);
        same((await reader.chat()).isMuted, true);
    }));

    test("a message that is gone leaves no star and no pin, in every order", async () => {
        const marks = [own(15, "star", true, 10), message(16, "ada", choices(16, "pin", true, 10))];
        for (const order of orders([text(), ...marks, byAuthor])) {
            await onDevice(async (reader) => {
                await reader.takeEach(order);
                same(Object.keys((await reader.chat()).choices ?? {}), []);
            });
        }
        await onDevice(async (reader) => {
            await reader.takeEach([...marks, text(10, { lifetimeS: 5 })]);
            same([await reader.chosen("star"), await reader.chosen("pin")], [[10], [10]]);
            await reader.database.see(group, Infinity);
            await reader.database.removeEnded(Date.now() + hour);
            await reader.take(own(17, "star", true, 10));
            same(Object.keys((await reader.chat()).choices), []);
        });
    });

    test("saved choices join by their time, and need their message", async () => {
        const [records, settings] = await onDevice(async (reader) => {
            await reader.take(text(10), text(11), text(12, { lifetimeS: 5 }), own(20, "mute", true),
                ...[10, 11, 12].map((about) => own(20 + about, "star", true, about)));
            await reader.database.keep(group, { isPinned: true });
            return /** @type {const} */ ([await reader.saved(), choicesOf(await reader.database.chats())]);
        });
        await onDevice(async (reader) => {
            await reader.take(own(40, "star", false, 11), own(15, "mute", false));
            await reader.restore(records, "transfer", settings);
            const { isMuted, isPinned, choices } = await reader.chat();
            same([isMuted, isPinned, await reader.chosen("star"), Object.keys(choices).length], [true, true, [10], 4]);
        });
    });
}
