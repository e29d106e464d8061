// The session as conversations: events and the actions that follow.

import { utf8 } from "../../../Sources/Web/encryption/bytes.js";
import { ClientSession, pingAfterMs, silenceMaxMs } from "../../../Sources/Web/protocol/client-session.js";
import { readFrame, writeFrame } from "../../../Sources/Web/protocol/frames.js";
import { dice } from "../encryption/client.js";
import { holds, same, test } from "../suite.js";

/** @typedef {import("../../../Sources/Web/protocol/actions.js").Action} Action */

const hints = { ping: { nonce: "119225732132467" } };
const welcome = { welcome: { user: "alice", device: "7" } };
const token = "alice.7.secret";
const body = (/** @type {string} */ text) => ({ body: utf8(text) });
const stored = { from: "bob", device: "9", stream: "3" };
const message = (/** @type {number} */ n) => ({ message: { ...stored, n, body: utf8("x") } });

/** @param {Map<string, any>} [records] */
function newSession(records = new Map(), seed = 1) {
    const roll = dice(seed);
    return new ClientSession({ records, random: () => roll(2 ** 32) / 2 ** 32, token });
}

let lastId = 0;
/** @param {ClientSession} session @param {string} to @param {any} content @param {number} nowMs */
const post = (session, to, content, nowMs) => ({ id: ++lastId, actions: session.post(lastId, to, content, nowMs) });

function online(records = new Map()) {
    const session = newSession(records);
    session.connected(0);
    session.received(welcome, 0);
    return session;
}

/**
 * What goes to the node.
 *
 * @param {Action[]} actions
 * @returns {any[]}
 */
const written = (actions) => actions.flatMap((action) => (action.type === "write" ? [action.frame] : []));
/** @param {Action[]} actions */
const kinds = (actions) => actions.map(({ type }) => type);
/** @param {Action[]} actions */
const sends = (actions) => written(actions).flatMap(({ send }) => (send ? [`${send.n}${send.retry ? "r" : ""}`] : []));

test("a message waits for the connection and is saved before it leaves", () => {
    const session = newSession();
    same(kinds(post(session, "bob", body("hi"), 0).actions), ["save"]);
    same(written(session.connected(0))[0].hello.token, token);
    same(sends(session.received(welcome, 0)), ["1"]);
    same(kinds(post(session, "bob", body("there"), 0).actions), ["save", "write"]);
});

test("a receipt does not imply sent, and counts only behind the backlog", () => {
    const session = online();
    const { id, actions } = post(session, "bob", body("a"), 0);
    const { stream } = written(actions)[0].send;
    const frames = [{ receipt: { reader: "bob", device: "7", stream, deliveredUpTo: 1 } }, { groupReceipt: {} }];
    same(frames.flatMap((frame) => session.received(frame, 0)), []);
    same(written(session.wake(2000)), [], "it is not confirmed either");
    const told = frames.map((frame) => ({ type: "told", frame }));
    same(session.received({ drained: {} }, 2000), [...told, { type: "drained" }, { type: "write", frame: hints }]);
    same(session.unsentCount, 1);
    same(session.received({ sent: { to: "bob", stream, upTo: 1 } }, 2000), [{ type: "sent", id }]);
    same(session.unsentCount, 0);
});

test("the counts of a group wait for the messages that a member has acknowledged", () => {
    const session = online();
    const inGroup = (/** @type {number} */ n) => ({ message: { ...message(n).message, from: "~7" } });
    const frame = { groupReceipt: { group: "~7", members: 2, delivered: [{ upTo: 2, members: 1 }] } };
    for (const early of [{ drained: {} }, inGroup(1)]) session.received(early, 0);
    same(session.received(frame, 0), []);
    same(session.received(inGroup(2), 0), [{ type: "show", ...inGroup(2) }, { type: "told", frame }]);
});

for (const [heldUpTo, fits] of [[1, true], [2, false], [0, false]]) {
    test(`a new connection ${fits ? "continues" : "leaves"} a stream of one message that has ${heldUpTo}`, () => {
        const session = online();
        const { stream } = written(post(session, "bob", body("1"), 0).actions)[0].send;
        session.received({ sent: { to: "bob", stream, upTo: 1 } }, 0);
        session.disconnected(1006, "");
        session.connected(0);
        session.received(welcome, 0);
        same(written(session.askPosition("bob", 0)), [{ query: { id: "1", to: "bob", stream } }]);
        session.received({ error: { code: "UNAVAILABLE", to: "bob", stream } }, 0);
        same([0, 1000, 2000].map((nowMs) => session.askPosition("bob", nowMs).length), [0, 1, 0]);
        holds(session.isPaused("bob"), "it waits for the answer");
        same(kinds(session.received({ state: { to: "bob", stream, heldUpTo } }, 0)).includes("reused"), !fits);
        holds(!session.isPaused("bob"), "it goes on");
        same(written(post(session, "bob", body("2"), 0).actions)[0].send.stream === stream, fits);
    });
}

test("a held stream gets neither ack nor read until it is released", () => {
    const session = online();
    session.received({ drained: {} }, 0);
    session.received(message(1), 0);
    session.hold(new Set(["bob"]));
    same(written([...session.readCycleEnded(), ...session.markRead(stored, 1)]), []);
    session.hold(new Set());
    same(written(session.readCycleEnded()).flatMap(Object.keys), ["ack", "read"]);
});

test("after a reconnect everything unsent goes again as a retry, from the lowest", () => {
    const session = online();
    const { stream } = written(post(session, "bob", body("1"), 0).actions)[0].send;
    for (const text of ["2", "3"]) post(session, "bob", body(text), 0);
    session.received({ sent: { to: "bob", stream, upTo: 1 } }, 0);
    same(kinds(session.disconnected(1006, "")), ["reconnect"]);
    post(session, "bob", body("4"), 0);
    session.connected(0);
    same(sends(session.received(welcome, 0)), ["2r", "3r", "4"]);
});

test("a message is shown once, saved, and then acknowledged", () => {
    const session = online();
    same(kinds(session.received(message(1), 0)), ["show"]);
    same(kinds(session.received(message(2), 0)), ["show"]);
    const actions = session.readCycleEnded();
    same([kinds(actions), written(actions)[0].ack.upTo], [["save", "write"], "2"]);
    same(session.readCycleEnded(), []);
    same(session.received(message(1), 0), []);
    same(written(session.readCycleEnded())[0].ack.upTo, "1", "not the watermark: 2 was not delivered again yet");
});

test("reads wait for the backlog, and are repeated until a ping has followed them", () => {
    const session = online();
    session.received(message(1), 0);
    same(kinds(session.markRead(stored, 5)), ["save"]);
    same(written(session.received({ drained: {} }, 0)), [{ read: { ...stored, upTo: "1" } }, hints]);
    session.disconnected(1006, "");
    session.connected(0);
    session.received(welcome, 0);
    same(written(session.received({ drained: {} }, 0)).length, 2);
    same(written(session.wake(pingAfterMs)), [{ ping: { nonce: "1" } }]);
    session.received({ pong: { nonce: "1" } }, pingAfterMs);
    session.disconnected(1006, "");
    session.connected(0);
    session.received(welcome, 0);
    same(written(session.received({ drained: {} }, 0)), [hints]);
});

test("a reused number moves the unsent messages to a new stream", () => {
    const session = online();
    const { stream } = written(post(session, "bob", body("1"), 0).actions)[0].send;
    post(session, "bob", body("2"), 0);
    session.received({ sent: { to: "bob", stream, upTo: 1 } }, 0);
    const error = { code: "SEQ_REUSED", to: "bob", stream, n: 2 };
    const actions = session.received({ error }, 0);
    same([kinds(actions), sends(actions)], [["reused", "save", "write"], ["1"]]);
    holds(written(actions)[0].send.stream !== stream, "the stream is new");
});

test("a passing error delays the stream, longer each time", () => {
    const session = online();
    const { stream } = written(post(session, "bob", body("1"), 0).actions)[0].send;
    const error = { code: "UNAVAILABLE", to: "bob", stream, n: 1 };
    let [now, longest] = [0, 0];
    for (let i = 0; i < 6; i++) {
        same(kinds(session.received({ error }, now)), ["told"]);
        same(session.received({ error: { ...error, code: "GIVEN_UP" } }, now), []);
        longest = session.nextDeadlineMs - now;
        now = session.nextDeadlineMs;
        same(sends(session.wake(now)), ["1r"]);
    }
    holds(longest > 2000, `the last wait is ${longest} ms`);
});

test("messages to nobody are refused, and their numbers are free", () => {
    const session = online();
    const { stream } = written(post(session, "nobody", body("1"), 0).actions)[0].send;
    const error = { code: "UNKNOWN_USER", text: "no such user", to: "nobody", stream, n: 1 };
    same(kinds(session.received({ error }, 0)), ["save", "refused"]);
    same(sends(post(session, "nobody", body("2"), 0).actions), ["1"]);
});

test("after a removal from a group the next message begins a new stream", () => {
    const session = online();
    const to = "~0000000000000007";
    const { stream } = written(post(session, to, body("1"), 0).actions)[0].send;
    post(session, to, body("2"), 0);
    session.received({ sent: { to, stream, upTo: 1 } }, 0);
    same(kinds(session.received({ error: { code: "NOT_A_MEMBER", to, stream, n: 2 } }, 0)), ["save", "refused"]);
    const { send } = written(post(session, to, body("3"), 0).actions)[0];
    same([send.stream === stream, send.n], [false, "1"]);
    same(session.received({ error: { code: "NOT_A_MEMBER", to, stream, n: 2 } }, 0), []);
});

test("a message that is refused alone leaves its number to the next one", () => {
    const session = online();
    const { stream } = written(post(session, "bob", body("1"), 0).actions)[0].send;
    const { id } = post(session, "bob", body("2"), 0);
    post(session, "bob", body("3"), 0);
    const error = { code: "BODY_TOO_LARGE", text: "too long", to: "bob", stream, n: 2 };
    const actions = session.received({ error }, 0);
    same(kinds(actions), ["save", "refused", "write", "write"]);
    same(actions[1], { type: "refused", id, code: "BODY_TOO_LARGE", text: error.text });
    same(sends(actions), ["1r", "2"]);
    same(written(actions)[1].send.body, utf8("3"));
    same(session.unsentCount, 2);
});

test("stale messages give their numbers back, unless a retry is on its way", () => {
    const session = online();
    const [first, ...later] = ["1", "2", "3"].map((text) => post(session, "bob", body(text), 0));
    const error = { code: "STALE_KEYS", to: "bob", stream: written(first.actions)[0].send.stream, n: 2 };
    same(session.received({ error }, 0), [{ type: "stale", to: "bob", ids: later.map(({ id }) => id), other: 0 }]);
    same(sends(session.post(later[0].id, "bob", body("again"), 0)), ["2"]);
    session.received({ error: { ...error, code: "UNAVAILABLE", n: 1 } }, 0);
    same(sends(session.wake(1000)), ["1r", "2r"]);
    same([session.received({ error }, 1000), session.unsentCount], [[], 2]);
});

test("a connection that is never welcomed ends", () => {
    const session = online();
    session.disconnected(1006, "");
    same(session.wake(silenceMaxMs), []);
    session.connected(0);
    same([session.nextDeadlineMs, session.wake(silenceMaxMs - 1)], [silenceMaxMs, []]);
    same(kinds(session.wake(silenceMaxMs)), ["abort"]);
});

test("a silent connection is aborted, and a replaced one stays closed", () => {
    const session = online();
    same(kinds(session.wake(silenceMaxMs)), ["abort"]);
    same(kinds(session.disconnected(4003, "connected elsewhere", 120_000)), ["stop"]);
    same(session.connected(0), []);
});

test("a young connection is opened again after a replacement, but only once", () => {
    const session = online();
    same(kinds(session.disconnected(4003, "", 1)), ["reconnect"]);
    session.disconnected(1006, "", 2);
    session.connected(3);
    same(kinds(session.disconnected(4003, "", 4)), ["stop"]);
});

test("frames keep names of digits, and refuse numbers beyond range", () => {
    const text = '{"message":{"from":"123","device":"18446744073709551615","stream":"1","n":"2","body":"aGk="}}';
    const { from, device, n, body: bytes } = readFrame(text).message;
    same([from, device, n, bytes], ["123", "18446744073709551615", 2, utf8("hi")]);
    for (const broken of ["", "7", "null", '{"sent":{"upTo":"-1"}}', '{"sent":{"upTo":"99999999999999999999"}}']) {
        let isRefused = false;
        try {
            readFrame(broken);
        } catch {
            isRefused = true;
        }
        holds(isRefused, broken);
    }
    same(writeFrame({ send: { body: utf8("hi") } }), '{"send":{"body":"aGk="}}');
});

/**
 * A node that keeps one stream for each sender, and a client that is killed between any two steps.
 *
 * @param {number} seed
 */
function deliveredBy(seed) {
    const roll = dice(seed);
    const records = new Map();
    /** @type {Map<string, string[]>} */
    const streams = new Map();
    let session = newSession(records, seed);
    let isOpen = false;
    let composed = 0;
    let hasFaults = true;
    /** @type {any[]} */
    let answers = [];

    /**
     * Carries out actions until the process dies.
     *
     * @param {Action[]} actions
     */
    const carryOut = (actions) => {
        for (const action of actions) {
            if (hasFaults && roll(12) === 0) {
                session = newSession(new Map(records), seed * 1000 + roll(1000));
                [isOpen, answers] = [false, []];
                return;
            }
            if (action.type === "save") {
                for (const [key, record] of action.records) record ? records.set(key, record) : records.delete(key);
            } else if (action.type === "write" && isOpen) handle(action.frame);
        }
    };
    /** @param {any} frame */
    const handle = ({ hello, send }) => {
        if (hello) answers.push(welcome);
        if (!send) return;
        const { to, stream, n, retry } = send;
        const held = streams.get(stream) ?? [];
        streams.set(stream, held);
        const text = new TextDecoder().decode(send.body);
        if (Number(n) > held.length + 1) {
            answers.push({ error: { code: "SEQ_GAP", to, stream, n: Number(n), expected: held.length + 1 } });
            return;
        }
        if (Number(n) === held.length + 1) held.push(text);
        else same([held[n - 1], retry], [text, true], `seed ${seed}: number ${n} has one body and comes as a retry`);
        // The confirmation may be late or lost.
        if (roll(3) > 0) answers.push({ sent: { to, stream, upTo: held.length } });
    };

    for (let step = 0; step < 400 || session.unsentCount > 0; step++) {
        holds(step < 5000, `seed ${seed}: everything is sent in the end`);
        const now = step * 1000;
        hasFaults = step < 400;
        if (!isOpen) {
            isOpen = true;
            carryOut(session.connected(now));
        } else if (roll(20) === 0) {
            [isOpen, answers] = [false, []];
            carryOut(session.disconnected(1006, ""));
        } else if (roll(3) === 0 && step < 400) {
            carryOut(post(session, "bob", body(`${composed++}`), now).actions);
        } else if (answers.length > 0) carryOut(session.received(answers.shift(), now));
        else carryOut(session.wake(now));
    }
    return { all: [...streams.values()].flat(), composed };
}

test("a client that is killed between any two steps sends each saved message once and in order", () => {
    let sent = 0;
    for (let seed = 1; seed <= 60; seed++) {
        const { all } = deliveredBy(seed);
        const order = all.map(Number);
        same(order, [...new Set(order)].sort((a, b) => a - b), `seed ${seed}`);
        sent += all.length;
    }
    holds(sent > 1000, `${sent} messages were sent`);
});
