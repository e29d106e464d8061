import { isOfFormerHolder } from "../../../Sources/Web/account/succession.js";
import { same, test } from "../suite.js";
import { load } from "../vectors.js";

const { account } = await load("../released/records/login-time");
const { loggedInAtMs: atMs, user } = account;

/** @param {object} before @param {object} answer @param {object[]} entries @param {string[]} [requests] */
function judge(before, answer, entries, requests = []) {
    /** @type {any} */
    const fake = {
        async *everyEntry() { yield* entries; },
        get: async () => (answer instanceof Error ? Promise.reject(answer) : answer),
        request: async (/** @type {string[]} */ ...words) => requests.push(words.join(" ")),
    };
    return isOfFormerHolder({ ...account, ...before }, fake, fake);
}

const laterMs = atMs + 3_600_000;
const [earlier, later] = [{ releasedAtMs: atMs - 1 }, { releasedAtMs: laterMs }];
const old = { author: "bob", atMs: atMs - 9, message: "a" };

test("succession: a release after the last login ends a history, also an empty one", async () => {
    same(await judge({}, later, []), true);
    same([await judge({}, earlier, [old]), await judge({}, {}, [old])], [false, false]);
});

test("succession: only a message from somebody else excuses a slow clock", async () => {
    const since = { ...old, atMs: laterMs };
    same([await judge({}, later, [old, since]), await judge({}, later, [{ ...since, author: user }])], [false, true]);
});

test("succession: shortly after the login, a release ends only a history with an earlier message", async () => {
    const soon = { releasedAtMs: atMs + 5000 };
    same([await judge({}, soon, []), await judge({}, soon, [old])], [false, true]);
    same(await judge({}, soon, [{ atMs, type: "event" }]), false);
});

test("succession: without a noted login, the first message counts", async () => {
    const before = { loggedInAtMs: undefined };
    same([await judge(before, earlier, [old]), await judge(before, later, [])], [true, false]);
});

test("succession: a name that was given back keeps its history", async () => {
    same(await judge({}, { ...later, returnedAtMs: laterMs }, [old]), false);
});

test("succession: a release that is repeated after a restore spares a login from the lost time", async () => {
    const lost = (/** @type {number} */ backupAtMs) => ({ ...later, backupAtMs, restoredAtMs: atMs + 9 });
    same([await judge({}, lost(atMs - 1), []), await judge({}, lost(atMs + 1), [])], [false, true]);
});

test("succession: a device that cannot ask logs out again", async () => {
    const requests = /** @type {string[]} */ ([]);
    const failure = await judge({}, new Error("offline"), [], requests).catch(({ message }) => message);
    same([failure, requests], ["offline", ["DELETE sessions"]]);
});
