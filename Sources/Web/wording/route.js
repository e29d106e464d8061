// The address after the # says what is on the screen, so the browser's own "back" works.

/**
 * The parts of the address: a place, a name and a detail, such as `chat`, `bob`, `details`.
 *
 * @returns {string[]}
 */
export function route() {
    try {
        return location.hash.slice(2).split("/").map(decodeURIComponent);
    } catch {
        // Somebody has typed a broken escape.
        return [""];
    }
}

/** What a link from outside carries: `invite`, `reset`, or after `sso` the answer of a provider. */
export const linkValues = () => new URLSearchParams(location.hash.slice(1));

/** Takes a link's secret out of the address, and returns to the list. */
export const dropLink = () => history.replaceState(null, "", "#/");

/** @param {string} part Half a surrogate pair would make `encodeURIComponent` throw. */
const encoded = (part) => encodeURIComponent(String(part).replace(/\p{Cs}/gu, "\ufffd"));

/** @param {...string} parts */
export const pathTo = (...parts) => `#/${parts.map(encoded).join("/")}`;

/** @param {...string} parts */
export const go = (...parts) => void (location.hash = pathTo(...parts));

/**
 * Leaves a place that no longer exists, so that "back" does not return to it.
 *
 * @param {...string} parts
 */
export const goInstead = (...parts) => location.replace(pathTo(...parts));
