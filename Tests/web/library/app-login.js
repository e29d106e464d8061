// One step of a device that logs in by the app's token: node app-login.js NODE SECRET first|expired|renewed

import { deepEqual, rejects } from "node:assert/strict";
import { createHmac } from "node:crypto";
import { RoostClient } from "roost-client";

const [, , node, secret, step] = process.argv;

/** @param {string} sub @returns {{ token: string }} */
function loginOf(sub) {
    const signed = [{ alg: "HS256" }, { sub, aud: "roost", exp: Math.floor(Date.now() / 1000) + 300 }]
        .map((part) => btoa(JSON.stringify(part)).replaceAll("=", "").replaceAll("+", "-").replaceAll("/", "_"))
        .join(".");
    return { token: `${signed}.${createHmac("sha256", secret).update(signed).digest("base64url")}` };
}

const ada = await RoostClient.open({ directory: "ada", node });
if (step === "expired") {
    while (ada.state !== "loggedOut") await new Promise((resolve) => setTimeout(resolve, 30));
    await rejects(ada.logOut(), { kind: "lastDevice" });
    await rejects(ada.logIn(loginOf("ben")), { kind: "otherAccount" });
} else {
    const ben = await RoostClient.open({ directory: "ben", node });
    // Ben's directory still has the token that has expired.
    await Promise.all([ada.logIn(loginOf("ada")), ben.logIn({ token: `${loginOf("ben").token}\n` })]);
    // A new device would need a link.
    deepEqual([ada.state, ben.state], ["ready", "ready"]);
    await ada.send(step, { to: `${ben.user}` });
    for await (const { text } of ben.inbox) if (text === step) break;
    deepEqual((await ben.messages(`${ada.user}`)).map(({ text }) => text), [...new Set(["first", step])]);
    await ben.close();
}
await ada.close();
console.log("done");
