// Builds the page. What others have written always becomes a text node or the value of an attribute, never markup.

/** @typedef {Node | string | false | null | undefined} Child */

/**
 * Sets attributes and adds children. A function handles the event of its name; null, undefined and false leave an
 * attribute out.
 *
 * @template {Element} E
 * @param {E} element
 * @param {Record<string, any>} attributes
 * @param {...(Child | Child[])} children
 */
export function fill(element, attributes, ...children) {
    for (const [name, value] of Object.entries(attributes)) {
        if (typeof value === "function") element.addEventListener(name, value);
        else if (name.startsWith("aria-") && typeof value === "boolean") element.setAttribute(name, `${value}`);
        else if (value === true) element.setAttribute(name, "");
        else if (value !== false && value !== null && value !== undefined) element.setAttribute(name, `${value}`);
    }
    for (const child of children.flat()) if (child) element.append(child);
    return element;
}

/**
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} name
 * @param {Record<string, any>} [attributes]
 * @param {...(Child | Child[])} children
 */
export const make = (name, attributes = {}, ...children) => fill(document.createElement(name), attributes, ...children);

/** @param {string} name @param {Record<string, any>} attributes @param {...Child} children */
export const makeSvg = (name, attributes, ...children) =>
    fill(document.createElementNS("http://www.w3.org/2000/svg", name), attributes, ...children);

/** @param {() => unknown} act Takes the place of what the browser would do for an event. */
export const instead = (act) => (/** @type {Event} */ event) => {
    event.preventDefault();
    act();
};

/**
 * A picture from the symbols of the page.
 *
 * @param {string} symbol
 * @param {string} classes
 * @param {string} [label] What it says; without it the picture is an ornament.
 * @param {string} [viewBox] For pictures that are not as large as their class says.
 */
export function picture(symbol, classes, label, viewBox) {
    const meaning = label ? { role: "img", "aria-label": label } : { "aria-hidden": true };
    return makeSvg("svg", { class: classes, viewBox, ...meaning }, makeSvg("use", { href: `#${symbol}` }));
}

/**
 * @param {string} name
 * @param {string} [classes]
 */
export const icon = (name, classes = "") => picture(`i-${name}`, `i ${classes}`);

export const logo = () => make("p", { class: "logo" }, picture("logo", ""), "Roost");

/** @param {HTMLImageElement} image @param {Blob} blob */
export function showBlob(image, blob) {
    const address = URL.createObjectURL(blob);
    const free = () => URL.revokeObjectURL(address);
    return fill(image, { src: address, load: free, error: free });
}

/**
 * A round button or link with an icon. Its label names the deed.
 *
 * @param {string} name
 * @param {string} label
 * @param {Record<string, any>} attributes `flip` turns the icon round for languages from right to left.
 */
export function tool(name, label, { class: classes = "", flip = false, ...attributes }) {
    const common = { class: `tool ${classes}`, "aria-label": label, title: label };
    const type = attributes.href ? {} : { type: "button" };
    const element = attributes.href ? "a" : "button";
    return make(element, { ...common, ...type, ...attributes }, icon(name, flip ? "flip" : ""));
}

/**
 * One of eight colours, the same on each device.
 *
 * @param {string} name
 */
const eggOf = (name) =>
    1 + (Array.from(name).reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 65_521, 7) % 8);

/** @param {string} title */
const initials = (title) =>
    title.replace(/ \(@[^ ]+\)$/, "").split(/[\s._-]+/u).filter(Boolean).slice(0, 2)
        .map((word) => Array.from(word)[0].toUpperCase()).join("");

/**
 * A person is an egg, a group a nest box.
 *
 * @param {string} name
 * @param {string} title
 * @param {string} [classes]
 */
export function egg(name, title, classes = "") {
    const shape = name.startsWith("~") ? "egg box" : "egg";
    const attributes = { class: `${shape} ${classes}`, "data-egg": eggOf(name), "data-of": name, "aria-hidden": true };
    return make("span", attributes, initials(title));
}

/**
 * The name of a speaker in a group, in the speaker's colour.
 *
 * @param {string} name
 * @param {string} title
 */
export const speaker = (name, title) =>
    make("span", { class: "who", "data-egg": eggOf(name), "aria-hidden": true, dir: "auto" }, title);

/**
 * Replaces the children of an element. The focus returns to the one with the same id.
 *
 * @param {Element} element
 * @param {Child[]} children
 */
export function refill(element, children) {
    const focused = element.contains(document.activeElement) ? document.activeElement?.id : "";
    element.replaceChildren();
    fill(element, {}, children);
    if (focused) document.getElementById(focused)?.focus();
}

/** @type {WeakMap<Element, { key: string, state: string }>} */
const drawn = new WeakMap();

/**
 * Two pictures of the same length count as the same: a message never changes its own.
 *
 * @param {string} _
 * @param {unknown} value
 */
const comparable = (_, value) => (value instanceof Uint8Array ? value.length : value);

/**
 * Makes the children of an element follow a list. A child whose item is the same stays as it is, and the focus stays
 * where it was.
 *
 * @template {{ key: string }} T
 * @param {Element} parent
 * @param {T[]} items
 * @param {(item: T) => HTMLElement} draw
 */
export function follow(parent, items, draw) {
    const focused = /** @type {HTMLElement | null} */ (document.activeElement);
    const holder = focused && [...parent.children].find((child) => child.contains(focused));
    const old = new Map([...parent.children].map((child) => [drawn.get(child)?.key ?? "", child]));
    // First, or everything behind them would be moved.
    const keys = new Set(items.map(({ key }) => key));
    for (const [key, child] of old) if (!keys.has(key)) child.remove();
    let place = parent.firstElementChild;
    for (const item of items) {
        const state = JSON.stringify(item, comparable);
        const before = old.get(item.key);
        let child = before;
        if (!child || drawn.get(child)?.state !== state) {
            child = draw(item);
            drawn.set(child, { key: item.key, state });
            if (before === place) place = child;
            before?.replaceWith(child);
        }
        if (child === place) place = child.nextElementSibling;
        else parent.insertBefore(child, place);
        if (holder && before === holder && !child.contains(document.activeElement)) refocus(child, focused);
    }
}

/**
 * @param {Element} child Was moved or drawn again.
 * @param {HTMLElement} focused Had the focus in it.
 */
function refocus(child, focused) {
    const twin = focused.dataset.key && child.querySelector(`[data-key="${CSS.escape(focused.dataset.key)}"]`);
    const first = twin || (child.matches("[tabindex]") ? child : child.querySelector("a, button"));
    /** @type {HTMLElement | null} */ (child.contains(focused) ? focused : first)?.focus({ preventScroll: true });
}
