import { Refusal } from "../../../Sources/Web/api/api.js";
import { markOf } from "../../../Sources/Web/history/fate.js";
import { ticks } from "../../../Sources/Web/history/ticks.js";
import { askAboutReader, ReaderCheck } from "../../../Sources/Web/session/readers.js";
import { same, test } from "../suite.js";

const doubt = { upToMs: 500, count: 1 };
const refuse = (/** @type {string} */ code) => Promise.reject(new Refusal(code, ""));
const turn = () => new Promise((resolve) => setTimeout(resolve, 0));

test("a receipt alone does not name a deleted account", () => {
    const fate = {
        receipts: ticks.sent, dropped: ["bob"], reports: [], isInGroup: false, isDestroyed: false, hasExpired: false,
    };
    const reasons = [false, true].map((isAccountDeleted) => markOf({ ...fate, isAccountDeleted }, ticks.sent).loss);
    same(reasons.map((loss) => loss?.reason), ["dropped", "accountDeleted"]);
});

test("an account counts as deleted up to the release or return of its name, and never beyond the question", async () => {
    const answers = [{}, { releasedAtMs: 300 }, { releasedAtMs: 300, returnedAtMs: 400 }, { releasedAtMs: 900 }]
        .map((person) => async () => person);
    const all = [...answers, () => refuse("UNKNOWN_USER")].map((get) => askAboutReader({ get }, "bob", doubt));
    same((await Promise.all(all)).map(({ deletedUpToMs }) => deletedUpToMs), [0, 300, 400, 500, 500]);
});

test("a doubt stays until the nodes answer, and does not hold up another", async () => {
    const codes = new Map([["users/bob", "OFFLINE"], ["users/carol", "UNKNOWN_USER"]]);
    const saved = /** @type {string[]} */ ([]);
    const check = new ReaderCheck({ get: (path) => refuse(codes.get(path) ?? "") }, async (take) => {
        const [{ chat }] = take();
        saved.push(chat);
        check.note([{ name: chat }]);
    }, () => false);
    check.note([{ name: "bob", doubt }, { name: "carol", doubt }, { name: "dave" }]);
    await turn();
    codes.set("users/bob", "RATE_LIMITED");
    await check.ask();
    same(saved, ["carol"]);
    codes.set("users/bob", "UNKNOWN_USER");
    await check.ask();
    await check.ask();
    same(saved, ["carol", "bob"]);
});

test("a question that fails is logged, unless the login has ended", async () => {
    const [{ info, warn }, logged] = [console, /** @type {string[]} */ ([])];
    console.info = console.warn = (_, error) => logged.push(error.code);
    try {
        for (const code of ["UNAUTHENTICATED", "LOGGED_OUT", "OFFLINE"]) {
            new ReaderCheck({ get: () => refuse(code) }, async () => {}, () => false).note([{ name: "bob", doubt }]);
            await turn();
        }
    } finally {
        Object.assign(console, { info, warn });
    }
    same(logged, ["OFFLINE"]);
});

test("no question is asked while receipts are held", async () => {
    const saved = /** @type {string[]} */ ([]);
    let [isHeld, questions] = [true, 0];
    const check = new ReaderCheck({ get: async () => ({ releasedAtMs: ++questions }) }, async (take) => {
        const [{ chat }] = take();
        saved.push(chat);
        check.note([{ name: chat }]);
    }, () => isHeld);
    check.note([{ name: "bob", doubt }]);
    await check.ask();
    same(questions, 0);
    isHeld = false;
    await check.ask();
    same(saved, ["bob"]);
});

test("an answer is dropped if a new connection holds its receipts when its step comes", async () => {
    const saved = /** @type {string[]} */ ([]);
    let [isHeld, reconnects] = [false, true];
    const check = new ReaderCheck({ get: () => refuse("UNKNOWN_USER") }, async (take) => {
        isHeld = reconnects;
        for (const { chat } of take()) {
            saved.push(chat);
            check.note([{ name: chat }]);
        }
    }, () => isHeld);
    check.note([{ name: "bob", doubt }]);
    await turn();
    same(saved, []);
    [isHeld, reconnects] = [false, false];
    await check.ask();
    same(saved, ["bob"]);
});

test("a message that is dropped during the question causes another", async () => {
    const counts = /** @type {number[]} */ ([]);
    const later = { upToMs: 600, count: 2 };
    const check = new ReaderCheck({ get: async () => ({}) }, async (take) => {
        const [{ chat, asked }] = take();
        counts.push(asked.count);
        check.note([{ name: chat, doubt: asked === later ? undefined : later }]);
    }, () => false);
    check.note([{ name: "bob", doubt }]);
    check.note([{ name: "bob", doubt: later }]);
    await turn();
    same(counts, [1, 2]);
});
