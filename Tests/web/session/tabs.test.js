// Several tabs of one account. Frames of a page stand for them, so this runs only in browsers.

import { fromBase64, toBase64 } from "../../../Sources/Web/encryption/bytes.js";
import { append, emptyChain, makeEntry } from "../../../Sources/Web/encryption/chain.js";
import { writeContent } from "../../../Sources/Web/encryption/content.js";
import { createDevice } from "../../../Sources/Web/encryption/device.js";
import { openMessage, sealMessage } from "../../../Sources/Web/encryption/message.js";
import { createPrekey } from "../../../Sources/Web/encryption/prekey.js";
import { systemRandomness as random } from "../../../Sources/Web/encryption/randomness.js";
import { ticks } from "../../../Sources/Web/history/ticks.js";
import { holds, same, test } from "../suite.js";

/** What the node has: connections, and the bodies of messages by stream. */
const node = { sockets: /** @type {StubSocket[]} */ ([]), streams: /** @type {Map<string, string[]>} */ (new Map()) };

/** The accounts as bob knows them, and their prekeys. */
const [contacts, published] = [new Map(), new Map()];
const bob = await createDevice("bob", 9n, random);
const prekeys = [await createPrekey([], bob, random)];

/** @param {string} user @param {Uint8Array} entry */
const begin = async (user, entry) =>
    contacts.set(user, { chain: await append(await emptyChain(user), entry), sessions: new Map() });
await begin("bob", await makeEntry(await emptyChain("bob"), bob, bob.device, bob.keys));
published.set("bob", [{ device: "9", prekey: toBase64(prekeys[0].published) }]);

const stubApi = {
    /** @param {string} _ @param {string} path @param {any} body */
    async request(_, path, body) {
        if (body?.entries) return begin("alice", fromBase64(body.entries[0]));
        if (body?.prekey) return published.set("alice", [{ device: "7", ...body }]);
        const user = path.split("/")[1];
        if (!contacts.has(user)) throw { code: "NO_KEYS" };
        const { heads, entries } = contacts.get(user).chain;
        const identity = toBase64(heads[1]);
        return { identity, length: 1, entries: entries.map(toBase64), prekeys: published.get(user) };
    },
};

/** @param {string} body */
async function bobReads(body) {
    const route = { own: bob, from: "alice", device: 7n, to: "bob" };
    const opened = await openMessage({ ...route, body: fromBase64(body), contacts, prekeys, nowMs: 0 });
    contacts.set("alice", opened.contacts.get("alice"));
    return opened.content.text;
}

/** @param {number} n @param {string} text */
async function bobWrites(n, text) {
    const content = writeContent({ type: "text", text });
    const sealed = await sealMessage({ own: bob, to: "alice", contacts, content, nowMs: 0, random });
    contacts.set("alice", sealed.contacts.get("alice"));
    return { message: { from: "bob", device: "9", stream: "3", n, body: toBase64(sealed.body) } };
}

/** A socket to a node that exists only in this page. */
class StubSocket {
    readyState = 0;
    /** @type {any} */
    onopen;
    /** @type {any} */
    onmessage;
    /** @type {any} */
    onclose;

    constructor() {
        node.sockets.push(this);
        setTimeout(() => {
            this.readyState = 1;
            this.onopen?.();
        });
    }

    /** @param {any} frame */
    answer(frame) {
        setTimeout(() => this.onmessage?.({ data: JSON.stringify(frame) }));
    }

    /** @param {string} text */
    send(text) {
        const { hello, send, query } = JSON.parse(text);
        if (query) this.answer({ state: { ...query, heldUpTo: `${node.streams.get(query.stream)?.length ?? 0}` } });
        if (hello) this.answer({ welcome: { user: "alice", device: "7" } });
        if (!send) return;
        const held = node.streams.get(send.stream) ?? [];
        node.streams.set(send.stream, held);
        if (Number(send.n) === held.length + 1) held.push(send.body);
        this.answer({ sent: { to: send.to, stream: send.stream, upTo: `${held.length}` } });
    }

    close() {
        this.readyState = 3;
        node.sockets.splice(node.sockets.indexOf(this), 1);
    }
}

/** @param {string} what @param {() => unknown} condition */
async function until(what, condition) {
    for (let i = 0; i < 12_000; i++) {
        if (await condition()) return;
        await new Promise((resolve) => setTimeout(resolve, 10));
    }
    throw new Error(`not in time: ${what}`);
}

async function openTab() {
    const frame = document.createElement("iframe");
    frame.src = "session/tab.html?user=alice";
    document.body.append(frame);
    const page = /** @type {any} */ (frame.contentWindow);
    await until("the tab is open", () => page.tab);
    return { frame, ...page.tab };
}

if (typeof document !== "undefined") {
    Object.assign(window, { StubSocket, stubApi });

    test("tabs share one connection, and another one takes over when its tab is closed", async () => {
        const [first, second] = [await openTab(), await openTab()];
        await until("the first tab is online", () => first.told.some((/** @type {any} */ t) => t.type === "online"));
        same(node.sockets.length, 1, "connections");
        await second.send("bob", "from the second tab");
        await first.send("bob", "from the first tab");
        const bodies = () => [...node.streams.values()].flat();
        await until("both are sent", () => bodies().length === 2);
        await second.safetyNumber("bob");
        await second.verify("bob");
        same([first.told, second.told].map((told) => told.findLast((/** @type {any} */ t) => t.trust).trust.verified),
            [["bob"], ["bob"]], "a call from the tab that does not lead");
        same([await bobReads(bodies()[0]), await bobReads(bodies()[1])], ["from the second tab", "from the first tab"]);
        const sent = () => second.told.flatMap((/** @type {any} */ { entries = [] }) => {
            return entries.filter((/** @type {any} */ { tick }) => tick === ticks.sent);
        });
        await until("both tabs know", () => sent().length === 2);

        const hi = await bobWrites(1, "hi");
        node.sockets[0].answer(hi);
        await until("the message is stored", async () => (await second.entries("bob")).length === 3);

        // A tab that is closed says nothing: its socket just ends.
        first.frame.remove();
        node.sockets.length = 0;
        await second.send("bob", "after the change");
        await until("the second tab has taken over", () => bodies().length === 3);
        same([await bobReads(bodies()[2]), node.sockets.length], ["after the change", 1]);
        node.sockets[0].answer(hi);
        node.sockets[0].answer(await bobWrites(2, "ho"));
        await until("the next message is stored", async () => (await second.entries("bob")).length === 5);
        const kept = (await second.entries("bob")).map((/** @type {any} */ { text }) => text);
        same(kept, ["from the second tab", "from the first tab", "hi", "after the change", "ho"]);
        holds(second.told.every((/** @type {any} */ { type }) => type !== "stop"), "no tab has stopped");
        second.close();
        second.frame.remove();
    });
}
