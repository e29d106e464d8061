// Uses each call of the installed package with a real node: node scenario.js NODE

import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { Failure, RoostClient } from "roost-client";

/** @typedef {import("roost-client").RoostClient} Client */

const [node, password] = [process.argv[2], "correct horse"];
/** @type {(actual: unknown, expected: unknown) => void} */
const same = assert.deepEqual;

/** @template T @param {() => T | Promise<T>} find @returns {Promise<NonNullable<T>>} */
async function until(find) {
    for (const endMs = Date.now() + 100_000; Date.now() < endMs;) {
        const found = await find();
        if (found) return found;
        await new Promise((resolve) => setTimeout(resolve, 30));
    }
    throw new Error(`never true: ${find}`);
}

/** @param {Failure["kind"]} kind @param {Promise<unknown>} call */
const fails = async (kind, call) =>
    same(await call.then(() => "no failure", (error) => (error instanceof Failure ? error.kind : error)), kind);

/** @param {string} name */
async function person(name) {
    const client = await RoostClient.open({ directory: name, node });
    await client.register({ name, password });
    same([client.state, client.user], ["ready", name]);
    return client;
}

/** @param {Client} client @param {string} conversation @param {string} text */
const sees = (client, conversation, text) =>
    until(async () => (await client.messages(conversation)).find((message) => message.text === text));

/** @param {Client} client */
function record(client) {
    /** @type {import("roost-client").Event[]} */
    const events = [];
    void (async () => {
        for await (const event of client.events) events.push(event);
    })();
    return events;
}

let [ada, ben] = [await person("ada"), await person("ben")];

// Bad input
await fails("invalid", RoostClient.open({ directory: "other", node: "chat.example" }));
await fails("directoryInUse", RoostClient.open({ directory: "ada", node }));
await fails("otherAccount", ada.logIn({ name: "ben", password }));
for (const to of ["Ben", "", "..", "ben/keys", "~12"]) await fails("invalid", ada.send("hello", { to }));
for (const text of ["", "x".repeat(200_000)]) await fails("invalid", ada.send(text, { to: "ben" }));
await fails("unknownMessage", ada.react(99, { with: "👍" }));
await fails("lastDevice", ada.logOut());
const tablet = await RoostClient.open({ directory: "tablet", node });
await fails("notLoggedIn", tablet.send("hello", { to: "ben" }));
await fails("nameTaken", tablet.register({ name: "ada", password }));
await fails("wrongCredentials", tablet.logIn({ name: "ada", password: "wrong horse" }));
const stray = await ada.send("hello", { to: "nobody" });
await ada.flush();
same((await ada.message(stray.id))?.failure, "UNKNOWN_USER");

// A text and its changes
const heard = record(ben);
const first = await ada.send("dinner at eight?", { to: "ben", key: "invitation" });
same([first.isOwn, first.conversation], [true, "ben"]);
await ada.edit(first.id, { to: "dinner at nine?" });
const got = await sees(ben, "ada", "dinner at nine?");
same([got.isEdited, got.isUnread, got.author], [true, true, "ada"]);
await until(() => heard.some((event) => event.type === "changed" && event.message.isEdited));
same(heard.flatMap((event) => (event.type === "message" ? event.message.text : [])), ["dinner at eight?"]);
await fails("notYours", ben.delete(got.id));
await ben.react(got.id, { with: "👍" });
await ben.markRead("ada");
await ben.send("yes", { to: "ada", replyingTo: got.id });
same((await sees(ada, "ben", "yes")).replyTo, first.id);
await until(async () => (await ada.message(first.id))?.status === "read");
same((await ada.message(first.id))?.reactions, { ben: "👍" });
same((await ben.conversations()).map(({ id, unreadCount }) => [id, unreadCount]), [["ada", 0]]);
ben.watch(["ada"]);
await until(() => {
    ada.typing("ben");
    return heard.some((event) => event.type === "typing" && event.user === "ada");
});
same(await ada.safetyNumber("ben"), await ben.safetyNumber("ada"));

// A deleted text leaves the disk, and no file is open to others.
const secret = await ada.send("the key is under the mat", { to: "ben" });
const shown = await sees(ben, "ada", secret.text);
const files = () => readdirSync("ben").map((/** @type {string} */ name) => `ben/${name}`);
same(files().map((/** @type {string} */ file) => statSync(file).mode & 0o777), [0o600, 0o600]);
await ada.delete(secret.id);
await until(async () => (await ben.message(shown.id))?.body.type === "deleted");
await until(() => heard.some((event) => event.type === "changed" && event.message.body.type === "deleted"));
// A process that closes a file loses its lock on it, so another one reads.
const { spawnSync } = await import("node:child_process");
same(spawnSync("grep", ["-q", "dinner at nine", ...files()]).status, 0);
await until(() => spawnSync("grep", ["-q", "under the mat", ...files()]).status === 1);

// A group and a file
const group = await ada.createGroup({ name: "hens", members: ["ben"] });
same(group.members, [{ user: "ada", isAdmin: true }, { user: "ben", isAdmin: false }]);
const bytes = readFileSync(process.execPath).subarray(0, 1_500_000);
await ada.sendFile(new Blob([bytes], { type: "text/plain" }), { to: group.id, name: "eggs.txt" });
const file = await sees(ben, group.id, "eggs.txt");
same(file.body, { type: "file", name: "eggs.txt", size: bytes.length, mediaType: "text/plain" });
same(bytes.equals(new Uint8Array(await (await ben.loadFile(file.id)).arrayBuffer())), true);
same((await ben.messages(group.id, { before: file.id, limit: 1 }))[0].body,
    { type: "groupChanged", event: "added", by: "ada", members: ["ben"] });

// The inbox offers a message until the loop goes on, and a key outlasts a restart.
for await (const message of ben.inbox) {
    await fails("invalid", ben.inbox[Symbol.asyncIterator]().next());
    if (message.id === file.id) break;
    same(message.id, got.id);
}
await Promise.all([ada.close(), ben.close()]);
await fails("closed", ada.send("hello", { to: "ben" }));
[ada, ben] = await Promise.all(["ada", "ben"].map((directory) => RoostClient.open({ directory, node })));
same((await ada.send("dinner at ten?", { to: "ben", key: "invitation" })).id, first.id);
await ada.send("after the restart", { to: group.id });
const rest = [];
for await (const { text } of ben.inbox) if (rest.push(text) === 2) break;
same(rest, ["eggs.txt", "after the restart"]);
await ada.remove("ben", { from: group.id });
same((await ada.add(["ben"], { to: group.id })).members.length, 2);
const farewell = await ben.send("last words", { to: group.id });
await ben.leave(group.id);
const { status } = (await ben.messages(group.id)).find(({ id }) => id === farewell.id) ?? {};
same(["sent", "delivered", "read"].includes(status ?? ""), true);
same((await ada.group(group.id)).members.length, 1);

// A second device
await tablet.logIn({ name: "ada", password });
same(tablet.state, "needsLink");
await fails("notLinked", tablet.send("hello", { to: "ben" }));
const code = await tablet.startLinking();
await fails("wrongLinkCode", ada.linkDevice({ code: "A".repeat(20) }));
await ada.linkDevice({ code });
await tablet.waitUntilLinked();
await tablet.send("from the tablet", { to: "ben" });
same((await sees(ben, "ada", "from the tablet")).isOwn, false);
same((await sees(ada, "ben", "from the tablet")).isOwn, true);

// The tablet has linked neither of these, and looks at each by itself.
const added = () => tablet.notices().filter(({ type }) => type === "deviceAdded");
for (const notice of added()) await tablet.dismiss(notice);
const more = await Promise.all(["watch", "laptop"].map((directory) => RoostClient.open({ directory, node })));
for (const device of more) {
    await device.logIn({ name: "ada", password });
    await ada.linkDevice({ code: await device.startLinking() });
    await device.waitUntilLinked();
}
const [seen, unseen] = await until(() => (added().length === 2 ? added() : undefined));
await tablet.dismiss(seen);
same(added(), [unseen]);
await fails("invalid", tablet.dismiss({ type: "linkForged" }));
await Promise.all(more.map((device) => device.close()));

const findOnTablet = () => spawnSync("grep", ["-rqE", "from the tablet|signingKey", "tablet"]).status;
same(findOnTablet(), 0);
await tablet.logOut();
same(findOnTablet(), 1);
same([tablet.state, tablet.user], ["loggedOut", undefined]);

// A new identity removes the first device, which keeps its history.
await tablet.logIn({ name: "ada", password });
same(await tablet.conversations(), []);
await tablet.startNewIdentity({ password });
await until(() => ada.state === "loggedOut");
await fails("notLoggedIn", ada.inbox[Symbol.asyncIterator]().next());
await sees(ada, "ben", "yes");
await tablet.send("a new phone", { to: "ben" });
await sees(ben, "ada", "a new phone");
same((await ben.messages("ada")).filter(({ note }) => note === "newIdentity").length, 1);

// A group that no member has signed waits for trust, and a stranger who must ask for an answer.
/** @param {string} method @param {string} path @param {object | undefined} body @returns {Promise<any>} */
const ask = async (method, path, body, token = "") => (await fetch(`${node}/v1/${path}`,
    { method, body: JSON.stringify(body), headers: token ? { Authorization: `Bearer ${token}` } : {} })).json();
const { token } = await ask("POST", "sessions", { name: "ben", password });
const unsigned = (await ask("POST", "groups", { name: "unsigned", members: ["ada"] }, token)).group;
await tablet.send("who made this?", { to: unsigned });
const notice = await until(() => tablet.notices().find((one) => "group" in one && one.group === unsigned));
same(notice, { type: "membersUnconfirmed", group: unsigned, users: ["ada", "ben"] });
await fails("unreachable", tablet.flush({ timeoutMs: 200 }));
await tablet.trust(notice);
await tablet.flush();
await ask("PATCH", "me", { privacy: { firstMessages: "nobody" } }, token);
const [asked, cleo] = [record(ben), await person("cleo")];
await cleo.send("may I?", { to: "ben" });
await until(() => asked.some((event) => event.type === "request" && event.from === "cleo"));
await ben.accept("cleo");
await sees(ben, "cleo", "may I?");
const dora = await person("dora");
await dora.send("cheap eggs", { to: "ben" });
await until(() => asked.some((event) => event.type === "request" && event.from === "dora"));
const requests = async () => (await ask("GET", "requests", undefined, token)).messages.length;
same(await requests(), 1);
await ben.decline("dora");
same([await requests(), await ben.messages("dora")], [0, []]);

// A device whose token is refused gets a new one, and keeps its keys.
await cleo.close();
const sqlite = new (await import("node:sqlite")).DatabaseSync("cleo/device.sqlite");
sqlite.exec(`UPDATE records SET value = json_set(value, '$.token', 'ended') WHERE plain = '["array","account"]'`);
sqlite.close();
const again = await RoostClient.open({ directory: "cleo", node });
await until(() => again.state === "loggedOut");
await again.logIn({ name: "cleo", password });
await again.send("still me", { to: "ben" });
await sees(ben, "cleo", "still me");
same((await ben.messages("cleo")).map(({ text }) => text), ["may I?", "still me"]);

// Nothing keeps the process alive after this.
await Promise.all([ada, ben, again, tablet, dora].map((client) => client.close()));
console.log("done");
