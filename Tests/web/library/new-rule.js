// A running client follows a group's new rule: node new-rule.js NODE

import { RoostClient } from "roost-client";

const bot = await RoostClient.open({ directory: "ruled", node: process.argv[2] });
await bot.register({ name: "ruled", password: "correct horse" });
console.log("registered");
for await (const { conversation: to, text } of bot.inbox) {
    if (text === "hello") console.log("in the group");
    if (!text.startsWith("Only admins")) continue;
    while ((await bot.send("barred", { to })).failure !== "NOT_AN_ADMIN") {
        await new Promise((resolve) => setTimeout(resolve, 200));
    }
    break;
}
await bot.close();
