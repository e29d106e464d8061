import { make } from "../elements/make.js";

/** @type {Map<string, Promise<void>>} */
const sheets = new Map();

/**
 * Loads a style sheet once. If that fails, the screen shows without it, and the next call tries again.
 *
 * @param {string} name Of a file in the folder `style`, without its ending.
 * @returns {Promise<void>}
 */
export function loadStyle(name) {
    const loaded = sheets.get(name) ?? new Promise((resolve) => {
        const error = () => {
            sheets.delete(name);
            link.remove();
            resolve();
        };
        const link = make("link", { rel: "stylesheet", href: `style/${name}.css`, load: () => resolve(), error });
        document.head.append(link);
    });
    sheets.set(name, loaded);
    return loaded;
}
