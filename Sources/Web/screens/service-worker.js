// The page's side of the service worker.

import { firstScreen } from "./doorstep.js";

const address = "worker.js";

/**
 * Undefined where the browser has no service workers, as in some private windows. The page works without one.
 *
 * @type {Promise<ServiceWorkerRegistration | undefined>}
 */
export const registration = register().catch((error) => {
    console.info("Roost will not open without the server, and shows no notifications.", error);
    return undefined;
});

async function register() {
    const { serviceWorker } = navigator;
    serviceWorker.onmessage = ({ data }) => void (location.hash = data.path);
    // Another release has taken over. All tabs share a database, so they change together.
    let { controller } = serviceWorker;
    serviceWorker.oncontrollerchange = () => controller ? location.reload() : ({ controller } = serviceWorker);
    // The page's policy lets no text become the address of a script, except through this.
    const { trustedTypes } = /** @type {any} */ (window);
    const scripts = trustedTypes?.createPolicy("worker", { createScriptURL: () => address });
    // The worker loads all files, which must not slow the first screen down.
    await firstScreen;
    await serviceWorker.register(scripts?.createScriptURL(address) ?? address, { type: "module" });
    return serviceWorker.ready;
}

/** For a page without a worker, whose further modules would come from another release. */
let outdate = () => {};

/**
 * Tells when another release is ready. Without `load` it takes over when all tabs are closed.
 *
 * @param {(load: () => void) => void} offer
 */
export async function watchReleases(offer) {
    outdate = () => offer(() => location.reload());
    const current = await registration;
    const check = () => {
        if (current?.waiting) offer(() => current.waiting?.postMessage({ takeOver: true }));
        current?.installing?.addEventListener("statechange", check);
    };
    current?.addEventListener("updatefound", check);
    check();
}

/** @type {string | null} */
let checkedTag = "";

/**
 * Browsers look by themselves only when a page is loaded, and a chat stays open for weeks. Their check asks for each
 * module of the worker, which is too much when all clients of a node reconnect: one request decides first.
 */
export async function lookForRelease() {
    try {
        const tag = (await fetch(address, { method: "HEAD" })).headers.get("ETag");
        if (tag && checkedTag && tag !== checkedTag && !navigator.serviceWorker?.controller) outdate();
        if (tag !== checkedTag) await (await registration)?.update();
        checkedTag = tag;
    } catch {
        // The next connection looks again.
    }
}
