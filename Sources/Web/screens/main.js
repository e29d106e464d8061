// Starts the page, or says why it cannot start.

import { showNotice } from "./doorstep.js";

if (!isSecureContext) {
    const port = location.port || "80";
    showNotice({
        title: "Roost needs HTTPS",
        text: `Your browser does not let a page encrypt messages at ${location.origin}, because anybody on the way `
            + "could change the page. Ask the people who run this server for an address that begins with https.",
        hint: `Do you run it yourself? Start the node with --tls-certificate, or run “ssh -L ${port}:${location.host} `
            + `${location.hostname}” and open http://localhost:${port}.`,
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
