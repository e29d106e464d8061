// A tab of the browser client. The test that has opened it plays the node.

import { openClient } from "../../../Sources/Web/session/client.js";

const test = /** @type {any} */ (window.parent);
/** @type {any[]} */
const told = [];
const user = new URLSearchParams(location.search).get("user") ?? "";
const client = await openClient({
    user, device: "7", token: "token", node: "ws://node", socket: test.StubSocket, api: test.stubApi,
    tell: (event) => told.push(event),
});
const send = (/** @type {string} */ to, /** @type {string} */ text) => client.send({ to, body: { text } });
Object.assign(window, { tab: { ...client, told, send } });
