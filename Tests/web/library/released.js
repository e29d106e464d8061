// Opens a copy of Tests/released/records/node-store.sqlite.gz without a node: node released.js FOLDER ADDRESS

import { agreementPublic, checkSignature, sign } from "../../../Sources/Web/encryption/primitives.js";
import { Database } from "../../../Sources/Web/history/database.js";
import { RoostClient } from "../../../Sources/Web/node/roost.js";
import { openStore } from "../../../Sources/Web/node/store.js";
import { same } from "../suite.js";

const [, , directory, node] = process.argv;
// An hour after the sample was written: the keys of `send` expire.
Date.now = () => Date.parse("2027-01-06T07:00Z");

const store = await openStore(directory);
const records = await new Database(store, { user: "ben", device: "" }).load();
await store.close();
const own = records.get("own");
const { ownKey } = [...records].find(([name]) => name.startsWith("group "))?.[1] ?? {};
for (const [secret, known] of [[own.signingKey, own.keys.sign], [ownKey.signingKey, ownKey.key.public]]) {
    await checkSignature(known, await sign(secret, "test", known), "test", known);
}
same(await agreementPublic(own.agreementKey), own.keys.agree);

const ben = await RoostClient.open({ directory, node });
same([ben.user, ben.state], ["ben", "ready"]);
const messages = await ben.messages("ada");
same(messages.map(({ text, status, replyTo }) => [text, status, replyTo]),
    [["handled", null, null], ["answered", "delivered", messages[0].id], ["still waits", "waiting", null]]);
same((await ben.send("again", { to: "ada", key: "answer" })).id, messages[1].id);
same((await ben.inbox[Symbol.asyncIterator]().next()).value.body,
    { type: "file", name: "eggs.txt", size: 8, mediaType: "" });
same(await ben.flush({ timeoutMs: 0 }).catch(({ kind }) => kind), "unreachable");
await ben.close();

// A message whose time has ended since the last run is not shown.
const later = await openStore(directory);
await new Database(later, { user: "ben", device: "" })
    .change((changes) => changes.amend(messages[0].id, { endsAtMs: 1 }));
await later.close();
const again = await RoostClient.open({ directory, node });
same((await again.messages("ada")).map(({ text }) => text), ["answered", "still waits"]);
await again.close();
console.log("done");
