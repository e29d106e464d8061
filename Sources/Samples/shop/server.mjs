// A shop with one order. Its only secret signs tokens: it has no admin token, and nobody has a password.
//     node server.mjs NODE KEY-FILE [PORT [MODULE]]

import { createHmac } from "node:crypto";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";

const [node, keyFile, port = "8000", library = `${node}/library/roost.js`] = process.argv.slice(2);
const secret = readFileSync(keyFile, "utf8").split("\n").find((line) => line !== "");
const order = { title: "Order 7: six eggs", buyer: { id: "C-1041", name: "Ada" }, seller: { id: "S-7", name: "Ben" } };
const files = { "/": ["index.html", "text/html; charset=utf-8"], "/chat.js": ["chat.js", "text/javascript"] };

function tokenOf({ id, name }, claims) {
    const encode = (part) => Buffer.from(JSON.stringify(part)).toString("base64url");
    const exp = Math.floor(Date.now() / 1000) + 300;
    const signed = `${encode({ alg: "HS256", typ: "JWT" })}.${encode({ sub: id, name, aud: "roost", exp, ...claims })}`;
    return `${signed}.${createHmac("sha256", secret).update(signed).digest("base64url")}`;
}

/** The person's name at Roost. This makes the account, if there is none. */
async function userOf(person) {
    const body = JSON.stringify({ token: tokenOf(person) });
    const answer = await (await fetch(`${node}/v1/app/users`, { method: "POST", body })).json();
    if (answer.error) throw new Error(answer.error.text);
    return answer.user;
}

async function chatOf(query) {
    // This sample believes the address. A real shop takes the person, and the time of their login, from its session.
    const [me, other] = query.get("as") === "seller" ? [order.seller, order.buyer] : [order.buyer, order.seller];
    const token = tokenOf(me, { auth_time: Math.floor(Date.now() / 1000) });
    const names = { user: await userOf(me), other: await userOf(other) };
    return { node, library, token, title: order.title, otherName: other.name, ...names };
}

createServer(async (request, response) => {
    const reply = (status, type, body) =>
        response.writeHead(status, { "Content-Type": type, "Cache-Control": "no-store" }).end(body);
    try {
        const { pathname, searchParams } = new URL(request.url, "http://shop");
        const [file, type] = files[pathname] ?? [];
        if (file) reply(200, type, readFileSync(new URL(file, import.meta.url)));
        else if (pathname === "/chat") reply(200, "application/json", JSON.stringify(await chatOf(searchParams)));
        else reply(404, "text/plain", "not found");
    } catch (error) {
        reply(502, "text/plain", error.message);
    }
}).listen(Number(port), "127.0.0.1", () => console.log(`Open http://127.0.0.1:${port}/?as=buyer and /?as=seller`));
