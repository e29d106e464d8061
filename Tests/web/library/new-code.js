// A second device of bob waits for the notice of a recovery code, and ends it: node new-code.js NODE PASSWORD

import assert from "node:assert/strict";
import { RoostClient } from "roost-client";

const [node, password] = process.argv.slice(2);
const client = await RoostClient.open({ directory: "tablet", node });
await client.logIn({ name: "bob", password });
console.log(await client.startLinking());
await client.waitUntilLinked();
for (const notice of client.notices()) await client.dismiss(notice);
const events = client.events[Symbol.asyncIterator]();
console.log("linked");
const timer = setTimeout(() => assert.fail("no notice has come"), 60_000);
let event;
do event = (await events.next()).value; while (event.type !== "notice");
clearTimeout(timer);
assert.equal(event.notice.type, "deviceAdded");
assert.deepEqual(client.notices(), [event.notice]);
await client.dismiss(event.notice);
assert.deepEqual(client.notices(), []);
await client.close();
