// Starts the page, or says why it cannot start.

import { loadLanguage } from "../languages/choice.js";
import { t } from "../languages/text.js";
import { showNotice } from "./doorstep.js";

// Before the screens are loaded: their constants hold texts.
const { code, isRightToLeft } = await loadLanguage(fetch);
Object.assign(document.documentElement, { lang: code, dir: isRightToLeft ? "rtl" : "ltr" });

if (!isSecureContext) {
    showNotice({
        title: t("Roost needs HTTPS"),
        text: t("Your browser does not let this page encrypt messages, because anybody on the way could have changed "
            + "it. Ask the people who run the server for an address that begins with https."),
        hint: t("Do you run it yourself? Give the node a TLS certificate, or forward its port with ssh and open it as "
            + "localhost."),
    });
} else {
    try {
        await (await import("./start.js")).start();
    } catch (error) {
        console.error(error);
        showNotice({
            title: t("Roost could not start"), hint: t("The browser says: {error}", { error: `${error}` }),
            text: t("It needs a recent browser that lets it store data. A private window may not."),
            button: { text: t("Try again"), click: () => location.reload() },
        });
    }
}
