import { t } from "../languages/text.js";

// What differs on Apple's devices.

/** All browsers there use WebKit. An iPad says that it is a Mac. */
export const isIos = /iPhone|iPad/.test(navigator.userAgent)
    || (navigator.userAgent.includes("Macintosh") && navigator.maxTouchPoints > 1);

export const isWebKit = navigator.vendor === "Apple Computer, Inc.";

const isInstalled = /** @type {any} */ (navigator).standalone === true
    || matchMedia("(display-mode: standalone)").matches;

/** The home screen's Roost has storage of its own, so the browser and the home screen are two devices. */
export const isIosBrowser = isIos && !isInstalled;
export const isIosHomeScreen = isIos && isInstalled;

export const howToInstall = t("Tap Share, then Add to Home Screen.");
