// The browser client and `roost chat` share no code. They must understand each other all the same.

import { spawn } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fromBase64 } from "../../../Sources/Web/encryption/bytes.js";
import { downloadFile } from "../../../Sources/Web/files/download.js";
import { uploadFile } from "../../../Sources/Web/files/upload.js";
import { password } from "../person.js";
import { holds, same } from "../suite.js";
import {
    damage, enter as create, forgeOnce, logIn, node, rest, roost, scenario, signUp, unique, until,
} from "./world.js";

/**
 * Runs `roost chat` on a new device.
 *
 * @param {string[]} options
 * @param {(chat: { enter: (line: string) => void, prints: (text: string) => Promise<string> }) => Promise<void>} act
 *     `prints` waits for a regular expression, and returns its first group.
 */
async function withChat(options, act) {
    const env = { ...process.env, XDG_STATE_HOME: join(node.directory, unique("state")), ROOST_PASSWORD: password };
    const chat = spawn(roost, ["chat", ...options, "--node", node.url], { env });
    const ended = new Promise((resolve) => chat.once("exit", resolve));
    let output = "";
    for (const pipe of [chat.stdout, chat.stderr]) {
        pipe.setEncoding("utf8").on("data", (/** @type {string} */ text) => (output += text));
    }
    const prints = async (/** @type {string} */ text) => {
        await until(`the chat prints ${text}`, () => output.match(text));
        return output.match(text)?.[1] ?? "";
    };
    try {
        await prints("connected to");
        await act({ enter: (line) => chat.stdin.write(`${line}\n`), prints });
        holds(!/could not be read|differ|newer app/.test(output), "the chat has read everything");
    } catch (error) {
        console.log(output);
        throw error;
    } finally {
        chat.kill("SIGKILL");
        await ended;
    }
}

/** @param {import("../person.js").Person} person @param {string} text */
const reads = (person, text) => until(`the browser reads "${text}"`, () => person.texts.includes(text));

scenario("Swift: texts, edits, reactions, files, the safety number and a repair", async () => {
    const [[web], name] = [await signUp("web"), unique("swift")];
    await withChat([name, "--register", "--to", web.name], async ({ enter, prints }) => {
        forgeOnce(web, damage);
        enter("Grüße 🐔");
        await until("it waits", () => web.got("waiting").length);
        await web.skip(11_000);
        await reads(web, "Grüße 🐔");
        web.say(name, "soup 🥣");
        await prints("> soup 🥣");
        const about = fromBase64(web.lastMessage);
        web.say(name, { type: "edit", about, text: "stew" });
        await prints("stew");
        enter("/react 👍\n/edit hello");
        await until("both arrive", () => web.got("edit").length && web.got("reaction").length);
        same(web.got("reaction")[0].content, { type: "reaction", about, text: "👍" });
        same(web.got("edit")[0].content.about, fromBase64(web.got("text")[0].message));
        enter("/safety");
        await prints((await web.commands.safetyNumber(name)).replaceAll(" ", "\\D+"));

        const text = "hens ".repeat(30_000);
        const stored = await uploadFile(web.api, new Blob([text]));
        web.say(name, { type: "file", ...stored, size: BigInt(stored.size), name: "hens.txt" });
        enter(`/save ${await prints("\\[(\\d+)\\] hens.txt")} ${node.directory}`);
        holds((await readFile(await prints("is saved as (.+)\n"), "utf8")) === text, "the saved file is the same");
        await writeFile(join(node.directory, "back.txt"), `${text}!`);
        enter(`/send ${join(node.directory, "back.txt")}`);
        await until("the file arrives", () => web.got("file").length);
        const { content } = web.got("file")[0];
        const blob = await downloadFile(web.api, { ...content, size: Number(content.size) });
        holds((await blob.text()) === `${text}!`, "the loaded file is the same");
        web.say(name, { type: "file request", id: content.id });
        await until("the request is answered", () => web.got("file answer").length);
        same([!web.got("file answer")[0].content.gone, web.failures], [true, { tampered: 1 }]);
    });
}, { hasFaults: true });

scenario("Swift: the chat invites a browser to its group, and links another one", async () => {
    const [[web], name] = [await signUp("web"), unique("swift")];
    await web.api.patch("me", { privacy: { groups: "nobody" } });
    await withChat([name, "--register"], async ({ enter, prints }) => {
        enter(`/group hens ${web.name}`);
        let group = "";
        await until("it is invited", async () => (group = (await web.api.get("requests")).invitations[0]?.group));
        await web.commands.acceptRequest(group);
        web.say(group, "thank you");
        await prints("> thank you");
        const second = await logIn({ name });
        enter(`/add-device ${(await second.commands.startLinking()).code}`);
        second.say(group, "linked now");
        await Promise.all([reads(web, "linked now"), prints("linked now")]);
        enter("to all");
        for (const person of [web, second]) await reads(person, "to all");
        same([...web.events, ...second.events].filter((event) => /strangers|Differ/.test(event)), []);
    });
});

scenario("Swift: a browser links the chat, and signs for its groups", async () => {
    const [web, bob, carol] = await signUp("web", "bob", "carol");
    await carol.api.patch("me", { privacy: { groups: "nobody" } });
    const { group } = await web.commands.createGroup("hens", [bob.name, carol.name]);
    bob.say(group, "before");
    await reads(web, "before");
    // The chat must ignore the message with this mark.
    await web.commands.safetyNumber(bob.name);
    await web.commands.verify(bob.name);
    await withChat([web.name, "--to", bob.name], async ({ enter, prints }) => {
        await web.commands.addDevice(await prints("/add-device (.+)\n"));
        await prints("this device is linked");
        enter("from the terminal");
        for (const person of [web, bob]) await reads(person, "from the terminal");
        await rest(web);
        bob.say(group, "after");
        await prints("> after");
        await carol.commands.acceptRequest(group);
        carol.say(group, "invited");
        await prints("> invited");
        enter(`/to ${group}\nto all`);
        for (const person of [web, bob, carol]) await reads(person, "to all");
    });
});

scenario("Swift: members without keys get the messages of a dissolved group", async () => {
    const [web, swift] = [await create("users", unique("web")), await create("users", unique("swift"))];
    const [[admin], name] = [await signUp("admin"), unique("author")];
    await withChat([name, "--register"], async ({ enter, prints }) => {
        await until("it has keys", () => admin.api.get(`users/${name}/keys`).catch(() => false));
        const { group } = await admin.commands.createGroup("hens", [name, web.name, swift.name]);
        admin.say(group, "from a browser");
        await prints("> from a browser");
        enter(`/to ${group}\nfrom a terminal`);
        await reads(admin, "from a terminal");
        await admin.api.post(`groups/${group}/dissolve`);
        await web.start();
        await withChat([swift.name], async (late) => {
            for (const text of ["from a browser", "from a terminal"]) await late.prints(`> ${text}`);
        });
        await until("the browser has both", () => web.skip(11_000).then(() => web.texts.length === 2));
    });
});
