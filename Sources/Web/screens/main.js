// Starts the page, or says why it cannot start.

import { showNotice } from "./doorstep.js";

if (!isSecureContext) {
    showNotice({
        title: "Roost needs HTTPS",
        text: "Your browser does not let this page encrypt messages, because anybody on the way could have changed it. "
            + "Ask the people who run the server for an address that begins with https.",
        hint: "Do you run it yourself? Give the node a TLS certificate, or forward its port with ssh and open it as "
            + "localhost.",
    });
} else {
    try {
        await (await import("./start.js")).start();
    } catch (error) {
        console.error(error);
        showNotice({
            title: "Roost could not start", hint: `The browser says: ${error}`,
            text: "It needs a recent browser that lets it store data. A private window may not.",
            button: { text: "Try again", click: () => location.reload() },
        });
    }
}
