// The modules that the leader loads when it needs them, because the first screen does not.

/**
 * @typedef {{
 *     "./claims.js": typeof import("./claims.js"),
 *     "./file-tasks.js": typeof import("./file-tasks.js"),
 *     "./group-repair.js": typeof import("./group-repair.js"),
 *     "./linking.js": typeof import("./linking.js"),
 *     "./new-members.js": typeof import("./new-members.js"),
 *     "./restores.js": typeof import("./restores.js"),
 *     "../device/asking.js": typeof import("../device/asking.js"),
 *     "../device/former-holders.js": typeof import("../device/former-holders.js"),
 *     "../device/preview.js": typeof import("../device/preview.js"),
 *     "../device/recovery.js": typeof import("../device/recovery.js"),
 *     "../encryption/safety-number.js": typeof import("../encryption/safety-number.js"),
 *     "../files/requests.js": typeof import("../files/requests.js"),
 * }} Modules
 */

/** @type {Modules | undefined} */
let provided;

/**
 * A service worker cannot load a module later. While it leads, it also carries out the commands of pages.
 *
 * @param {Modules} modules
 * @returns {void}
 */
export function provide(modules) {
    provided = modules;
}

/** @template {keyof Modules} Path @param {Path} path @returns {Promise<Modules[Path]>} */
export async function load(path) {
    // A browser may remember that an address has failed.
    return provided?.[path] ?? import(path).catch(() => import(`${path}#${Date.now()}`));
}
