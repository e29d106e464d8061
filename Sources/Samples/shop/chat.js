const find = (selector) => document.querySelector(selector);
const say = (text) => find("[role=status]").replaceChildren(text);
addEventListener("unhandledrejection", ({ reason }) => say(reason.message));

async function askShop() {
    const response = await fetch(`/chat${location.search}`);
    if (!response.ok) throw new Error(await response.text());
    return response.json();
}

async function show(client, { other, otherName }) {
    find("form").hidden = client.state !== "ready";
    find("#move").hidden = client.state !== "needsLink";
    if (client.state === "loggedOut") return say("The chat has ended in this browser. Reload the page.");
    const waits = client.notices().some(({ type }) => type === "hasNoKeys");
    say(waits ? `Your message leaves this page once ${otherName} has opened the chat.` : "");
    find("ul").replaceChildren(...(await client.messages(other)).map(({ isOwn, text, body, status, note }) => {
        const line = document.createElement("li");
        // What others write is never markup.
        line.textContent = `${isOwn ? "You" : otherName}: ${text || `[${note ?? body.type}]`}`;
        if (status) line.append(` (${status})`);
        return line;
    }));
    if (!document.hidden) await client.markRead(other);
}

async function start() {
    const chat = await askShop();
    const { RoostClient } = await import(chat.library);
    // Each person has a device of their own, also in a shared browser.
    const client = await RoostClient.open({ directory: `shop ${chat.user}`, node: chat.node });
    await client.logIn({ token: chat.token });
    find("h1").textContent = chat.title;
    find("#move").onclick = async () => client.startNewIdentity({ token: (await askShop()).token });
    find("form").onsubmit = async (event) => {
        event.preventDefault();
        const text = find("input").value;
        // An empty form cannot be submitted, so a double click sends once.
        find("form").reset();
        await client.send(text, { to: chat.other }).catch((error) => {
            find("input").value ||= text;
            throw error;
        });
    };
    void show(client, chat);
    for await (const _ of client.events) await show(client, chat);
}

void start();
