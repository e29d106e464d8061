// Admins' deletions and choices, in every order of arrival. Node has no database, so this runs only in browsers.

import { Refusal } from "../../../Sources/Web/api/api.js";
import { State } from "../../../Sources/Web/device/state.js";
import { fromBase64, toBase64, u64 } from "../../../Sources/Web/encryption/bytes.js";
import { isControl, readContent, writeContent } from "../../../Sources/Web/encryption/content.js";
import { createDevice } from "../../../Sources/Web/encryption/device.js";
import { systemRandomness } from "../../../Sources/Web/encryption/randomness.js";
import { choose, chosenEntries } from "../../../Sources/Web/history/choices.js";
import { Chores } from "../../../Sources/Web/history/chores.js";
import { clearChat } from "../../../Sources/Web/history/clearing.js";
import { Database } from "../../../Sources/Web/history/database.js";
import { Intake } from "../../../Sources/Web/history/intake.js";
import { withTimedIds } from "../../../Sources/Web/history/numbered.js";
import { deleteAsAdmin } from "../../../Sources/Web/history/outgoing.js";
import { result } from "../../../Sources/Web/history/transaction.js";
import { choicesOf, savedOf, takeChoices } from "../../../Sources/Web/history/transfer.js";
import { merge, mergeOldest } from "../../../Sources/Web/recovery/format.js";
import { checkHead } from "../../../Sources/Web/recovery/shapes.js";
import { afterDeletions, unmetDeletions } from "../../../Sources/Web/recovery/unmet.js";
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
/** @param {number} atMs @param {boolean} on @param {number} about */
const pin = (atMs, on, about, author = "jonas") => message(atMs, author, choices(atMs, "pin", on, about));
/** @param {number} from @param {number} count */
const run = (from, count) => Array.from({ length: count }, (_, i) => from + i);
const keys = createDevice(user, 7n, systemRandomness);

/** @template T @param {T[]} all @returns {T[][]} */
const orders = (all) => (all.length < 2 ? [all]
    : all.flatMap((one) => orders(all.filter((other) => other !== one)).map((rest) => [one, ...rest])));

/** @param {string} name */
async function sample(name) {
    const json = await (await fetch(new URL(`../../released/records/${name}`, import.meta.url))).text();
    return JSON.parse(json, (_, value) =>
        (value?.bytes ? fromBase64(value.bytes) : value?.bigint ? BigInt(value.bigint) : value));
}

class Reader {
    /** @type {string[] | string} The admins whom the nodes show, or their error. */
    admins = ["ada"];
    /** @type {{ sinceMs: number } | undefined} */
    writers;
    /** @type {number | undefined} */
    drainedAtMs = 1;
    /** @type {{ incoming: { to: string } }[]} */
    held = [];
    /** @type {() => Promise<unknown>} Waits for the group's events. */
    list = async () => undefined;
    /** @type {{ id: number, to: string, content: any }[]} */
    sent = [];

    /** @param {Database} database */
    constructor(database) {
        this.database = database;
    }

    /** @param {any[]} updates */
    async take(...updates) {
        await this.database.save(new Map(), updates);
        const { admins, writers, list } = this;
        const get = async () => {
            if (typeof admins === "string") throw new Refusal(admins, "");
            return { writers, members: ["ada", "jonas"].map((user) => ({ user, admin: admins.includes(user) })) };
        };
        /** @type {any} */
        const means = { api: { get }, list, ask: (/** @type {any} */ act) => this.#step(act) };
        await settleClaims(means, { database: this.database, report() {} });
    }

    /** @param {(state: State) => unknown} act */
    async #step(act) {
        const state = new State(await keys, new Map(), systemRandomness, /** @type {any} */ ({}));
        state.link.drainedAtMs = this.drainedAtMs;
        Object.assign(state, {
            held: { all: this.held }, chain: () => ({ devices: new Set([8n]) }), takeId: () => this.sent.length + 1,
        });
        const answer = await act(state);
        this.sent.push(...state.drafts.all.map(({ id, to, json }) => ({ id, to, content: readContent(json) })));
        await this.database.save(new Map(), state.updates);
        return answer;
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
    async restore(records, source, settings = {}, undeletes = false) {
        const intake = await Intake.open(this.database, { name: "test", source, undeletes });
        await intake.add(JSON.parse(JSON.stringify(records)));
        await intake.end((...within) => takeChoices(...within, JSON.parse(JSON.stringify(settings))));
    }

    async saved() {
        return (await this.database.entries(group)).flatMap((entry) => savedOf(entry) ?? []);
    }

    /** @param {string} name */
    async plant(name) {
        for (const [table, value, key] of await sample(name)) {
            await this.database.write(table, (store) => store.put(value, key));
        }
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

    test("an admin's deletion waits for the events that tell of the role", async () => {
        const promoted = event(30, "promoted", "jonas", "ada");
        /** @type {((reader: Reader) => Partial<Reader>)[]} */
        const delays = [
            () => ({ drainedAtMs: undefined }),
            () => ({ held: [{ incoming: { to: group } }] }),
            (reader) => ({ list: () => reader.database.save(new Map(), [/** @type {any} */ (promoted)]) }),
            (reader) => ({ list: () => Promise.reject(Object.assign(reader, { drainedAtMs: undefined })) }),
        ];
        for (const [i, delay] of delays.entries()) {
            await onDevice(async (reader) => {
                await Object.assign(reader, delay(reader)).take(text(), byAdmin());
                await new Reader(reader.database).take(promoted);
                same([await reader.lines(), await reader.database.hasChores("claim")], [["Egg 10"], undefined], `${i}`);
            });
        }
        await onDevice(async (reader) => {
            reader.list = () => Promise.reject(new Refusal("OFFLINE", "the events have expired"));
            await reader.take(text(), byAdmin());
            same(await reader.lines(), ["by admin"]);
        });
    });

    test("no flood of claims takes the room of an admin's deletion", () => onDevice(async (reader) => {
        const wrong = (/** @type {number} */ atMs) => byAdmin(atMs, { author: "otto" });
        await reader.database.save(new Map(), /** @type {any[]} */ ([text(),
            ...run(100, 1001).map((atMs) => pin(atMs, false, 9, "ada")), ...run(2000, 1010).map(wrong),
            byAdmin(4000)]));
        const claims = await new Chores(reader.database, "claim").all();
        same([claims.length, claims.filter(({ atMs }) => atMs === 4000).length], [1001 + 1001 + 1, 1]);
    }));

    test("claims of this device are no tasks, and go out once", () => onDevice(async (reader) => {
        const { database } = reader;
        await reader.take(text());
        await choose(database, [{ chat: group, kind: "mute", isOn: true }], 20);
        await deleteAsAdmin(database, (await database.entries(group))[0]);
        await reader.take({ type: "newcomer", chat: user, tells: true });
        await reader.take();
        await reader.take();
        same([...(await database.tasks(0)).values()].filter((task) => "to" in task), []);
        same(reader.sent.map(({ to, content }) => `${to} ${content.type} ${content.author}`).sort(),
            ["mira choices undefined", "mira choices undefined", "~coop deletion jonas"]);
    }));

    test("the choices of release 0.7 go out once after the upgrade", () => onDevice(async (reader) => {
        await reader.database.keep(group, { isMuted: true });
        for (const term of ["first", "second"]) {
            await reader.database.claim(term);
            await reader.take();
            await reader.take();
        }
        same(reader.sent, [{ id: 1, to: user, content: readContent(writeContent(choices(0, "mute", true))) }]);
    }));

    test("an own pin counts only if it counts for the others", async () => {
        const sent = { type: "sent", id: 1, sentAtMs: 30 };
        /** @type {[object, { sinceMs: number } | undefined, number[], string[]][]} */
        const cases = [
            [sent, undefined, [10], []], [sent, { sinceMs: 25 }, [], ["NOT_AN_ADMIN"]],
            [{ type: "refused", id: 1, code: "UNKNOWN_GROUP" }, undefined, [], ["UNKNOWN_GROUP"]],
        ];
        for (const [outcome, writers, pins, lines] of cases) {
            await onDevice(async (reader) => {
                await reader.take(text());
                const about = toBase64(idOf(10));
                await choose(reader.database, [{ chat: group, kind: "pin", about, isOn: true }], 20);
                await Object.assign(reader, { writers }).take();
                same(await reader.chosen("pin"), []);
                await reader.take(outcome);
                same([await reader.chosen("pin"), await reader.lines()], [pins, ["Egg 10", ...lines]]);
            });
        }
    });

    test("a pin counts by the rule of its time", () => onDevice(async (reader) => {
        await reader.database.keep(group, { writers: { admins: ["ada"], sinceMs: 15 } });
        await reader.take(text(10), text(11), text(12), pin(20, true, 10), pin(21, true, 11, "ada"),
            message(22, "ada", { type: "text", text: "All write", note: "allWrite" }), pin(23, true, 12));
        same(await reader.chosen("pin"), [12, 11]);
    }));

    test("no number of unpins ends another pin", () => onDevice(async (reader) => {
        await reader.take(text(), pin(20, true, 10), ...run(100, 55).map((atMs) => pin(atMs, false, atMs)));
        same([await reader.chosen("pin"), Object.keys((await reader.chat()).choices).length], [[10], 51]);
    }));

    test("a refused deletion brings back its star and its pin", async () => {
        const deletion = message(30, user, { type: "deletion", about: idOf(10) }, { id: 1, message: undefined });
        const [late, full] = [{ type: "sent", id: 1, sentAtMs: 49 * hour }, { type: "refused", id: 1, code: "FULL" }];
        for (const steps of [[[deletion], [late]], [[deletion, full]]]) {
            await onDevice(async (reader) => {
                await reader.take(message(10, user, { type: "text", text: "Egg" }), own(15, "star", true, 10),
                    pin(16, true, 10));
                for (const step of steps) await reader.take(...step);
                same([await reader.chosen("star"), await reader.chosen("pin")], [[10], [10]]);
            });
        }
    });

    test("an emptied chat keeps its choices", () => onDevice(async (reader) => {
        await reader.take(text(), own(11, "top", true), own(12, "archive", true));
        await clearChat(reader.database, group);
        const { isPinned, isArchived } = await reader.chat();
        same([isPinned, isArchived], [true, true]);
    }));

    test("a late choice archives no chat that a message has brought back", async () => {
        const [archive, mute] = [own(9, "archive", true), own(11, "mute", true)];
        const many = run(12, 120).map((atMs) => text(atMs));
        const cases = [
            [[archive], [text(), ...many], [mute]],
            [[archive], [text(10, { lifetimeS: 5 }), text(12)], [], [mute]],
            [[archive], [text(), event(13, "renamed", "ada")], [mute], [own(12, "mute", false)]],
            [[own(8, "mute", true)], [text(10, { text: "@mira" }), ...many], [archive]],
        ];
        for (const [i, steps] of cases.entries()) {
            await onDevice(async (reader) => {
                for (const step of steps) {
                    await reader.take(...step);
                    await reader.database.see(group, Infinity);
                    await reader.database.removeEnded(Date.now() + hour);
                }
                same((await reader.chat()).isArchived, false, `Case ${i}`);
            });
        }
    });

    test("earlier versions bring back what only this account calls an admin's deletion", async () => {
        const [before, after] = await onDevice(async (reader) => {
            await reader.take(text());
            const before = await reader.saved();
            await reader.take(byAdmin());
            return [before, await reader.saved()];
        });
        const transfer = (/** @type {Reader} */ reader) => reader.restore(after, "transfer");
        /** @type {[(reader: Reader) => Promise<unknown>, string][]} */
        const cases = [
            [async () => {}, "Egg 10"],
            [(reader) => reader.restore(after, "backup"), "Egg 10"],
            [(reader) => reader.take(text()).then(() => transfer(reader)), "Egg 10"],
            [(reader) => reader.take(text(), byAdmin(20, { author: user }), event(30, "demoted", "ada", user)),
                "Egg 10"],
            [(reader) => reader.take(text(), byAdmin()).then(() => transfer(reader)), "by admin"],
            [(reader) => reader.take(text(), byAuthor).then(() => transfer(reader)), "by admin"],
            [(reader) => transfer(reader).then(() => reader.take(byAdmin())), "by admin"],
        ];
        for (const [i, [prepare, line]] of cases.entries()) {
            await onDevice(async (reader) => {
                await prepare(reader);
                await reader.restore(mergeOldest([after, before]), "backup", {}, true);
                const entry = await reader.database.entry(toBase64(idOf(10)));
                same([await reader.lines(), !!entry?.isByAdmin], [[line], line === "by admin"], `Case ${i}`);
            });
        }
        await onDevice(async (reader) => {
            await reader.restore([...after, ...before].map((record) => ({ ...record, chat: "jonas" })), "backup");
            same((await reader.database.entries("jonas")).map(({ text }) => text), ["Egg 10"]);
        });
    });

    test("a deletion counts in a recovery although its device lacks the message", async () => {
        const records = await onDevice((reader) => reader.take(text()).then(() => reader.saved()));
        const clear = (/** @type {Reader} */ reader) =>
            reader.take(text()).then(() => clearChat(reader.database, group));
        /** @type {[(reader: Reader) => Promise<unknown>, string[]][]} */
        const cases = [
            [(reader) => reader.take(byAdmin()), []], [(reader) => reader.take(byAuthor), []],
            [(reader) => clear(reader).then(() => reader.take(byAuthor)), []],
            [(reader) => reader.take(message(20, "ada", { type: "deletion", about: idOf(10) })), ["Egg 10"]],
            [(reader) => reader.take(message(49 * hour, "jonas", { type: "deletion", about: idOf(10) })), ["Egg 10"]],
        ];
        for (const [i, [hear, lines]] of cases.entries()) {
            const deletions = await onDevice(async (reader) => {
                await hear(reader);
                await reader.database.removeEnded(Date.now() + 60 * 24 * hour);
                return unmetDeletions(reader.database);
            });
            await onDevice(async (reader) => {
                await reader.restore(merge(afterDeletions([{ records: [], deletions }, { records }])), "backup");
                same(await reader.lines(), lines, `Case ${i}`);
            });
        }
    });

    test("earlier versions undo a thief's deletion of a message that was never here", async () => {
        const records = await onDevice((reader) =>
            reader.take(message(10, user, { type: "text", text: "Egg" })).then(() => reader.saved()));
        for (const undeletes of [false, true]) {
            await onDevice(async (reader) => {
                await reader.take(message(20, user, { type: "deletion", about: idOf(10) }));
                await reader.restore(records, "backup", {}, undeletes);
                same(await reader.lines(), [undeletes ? "Egg" : "by author"]);
            });
        }
    });

    test("earlier versions obey the waiting deletion of another admin, but not an own one", async () => {
        const records = await onDevice((reader) => reader.take(text()).then(() => reader.saved()));
        const byThief = [event(30, "demoted", "ada", user), byAdmin(19, { author: user })];
        /** @type {[any[], string][]} */
        const cases = [[byThief, "Egg 10"], [[byAdmin()], "by admin"], [[...byThief, byAdmin()], "by admin"]];
        for (const [i, [updates, line]] of cases.entries()) {
            await onDevice(async (reader) => {
                await reader.takeEach(updates);
                await reader.database.removeEnded(Date.now() + 60 * 24 * hour);
                same((await unmetDeletions(reader.database))?.[0].author, "jonas");
                await reader.restore(records, "backup", {}, true);
                same(await reader.lines(), [line], `Case ${i}`);
            });
        }
    });

    test("the latest 2,000 deletions without a message stay, also if several name one", () =>
        onDevice(async ({ database }) => {
            const deletion = (/** @type {number} */ atMs) =>
                message(atMs, `member${atMs % 10}`, { type: "deletion", about: idOf(Math.floor(atMs / 10)) });
            await database.save(new Map(), /** @type {any[]} */ (run(1000, 2030).map(deletion)));
            await database.removeEnded(Date.now() + 60 * 24 * hour);
            const kept = await database.read("payloads", (payloads) => result(payloads.index("endsAtMs").getAll()));
            const times = kept.flatMap(({ changes }) => changes).map(({ atMs }) => atMs);
            same([times.length, Math.min(...times)], [2000, 1030]);
        }));

    test("stored deletions without a message open, and so does their head", () => onDevice(async (reader) => {
        const [record] = await reader.take(text()).then(() => reader.saved());
        await reader.plant("browser-deletions");
        await reader.database.removeEnded(Date.UTC(2100, 0));
        const { deletions = [] } = checkHead(await sample("backup-deletions"));
        same(await unmetDeletions(reader.database), deletions);
        const records = deletions.map(({ id, chat, atMs }) => ({ ...record, id, chat, atMs }));
        same(afterDeletions([{ records, deletions }]), [deletions.map(({ id }) => ({ id }))]);
        await reader.restore(records, "backup");
        same((await reader.database.entries(deletions[0].chat)).map(({ type, isByAdmin }) => [type, !!isByAdmin]),
            [["gone", true], ["gone", false]]);
    }));

    test("lines that release 0.7 has named by their index stay apart", async () => {
        const id = "AAAAAAAAAABQeVjUh4uSwA==";
        const [egg, hen] = (await onDevice((reader) => reader.take(text(10), text(11)).then(() => reader.saved())))
            .map((record) => ({ ...record, id }));
        const backups = await Promise.all([[egg, { id }], [hen]].map(withTimedIds));
        for (const before of [[], [egg]]) {
            await onDevice(async (reader) => {
                await reader.restore(before, "backup");
                await reader.restore(merge(backups), "backup");
                for (const records of backups) await reader.restore(records, "transfer");
                same(await reader.lines(), ["Egg 10", "Egg 11"]);
            });
        }
    });

    test("stored choices and claims open", () => onDevice(async (reader) => {
        await reader.plant("browser-choices");
        same([await reader.lines(), await reader.chosen("star"), await reader.chosen("pin")],
            [["by admin", "by admin", "Egg 12", "Egg 13", "Egg 14"], [14], [14]]);
        // Only `everAdmins` tells of the roles now.
        reader.admins = "UNKNOWN_GROUP";
        await reader.take({ type: "sent", id: 9, sentAtMs: 60 });
        await reader.take();
        same([await reader.lines(), await reader.chosen("pin")], [[...Array(4).fill("by admin"), "Egg 14"], []]);
        same(reader.sent.map(({ content }) => content.choices.map((/** @type {any} */ { kind }) => kind).join()),
            ["top", "top,archive"]);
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
            [[before, after], "transfer", ["Egg 10"]], [[after, before, after], "transfer", ["by admin"]],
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
