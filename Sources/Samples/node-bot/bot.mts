import { RoostClient } from "roost-client";

const bot = await RoostClient.open({ directory: "echo", node: "http://127.0.0.1:7400" });
if (!bot.user) await bot.register({ name: "echo", password: "correct horse" });
for await (const { id, conversation, body, text } of bot.inbox) {
    if (body.type !== "text") continue;
    await bot.send(`You said: ${text.slice(0, 1000)}`, { to: conversation, replyingTo: id, key: `answer ${id}` });
}
