import { make } from "../elements/make.js";

/**
 * Gives an element these children, and touches only what differs. So live figures end no selection, focus or click.
 * An equal button stays with its old handler: its attributes must name all that the handler depends on.
 *
 * @param {Element} element
 * @param {import("../elements/make.js").Child[]} children
 */
export const patch = (element, children) => patchChildren(element, make("div", {}, children));

/** @param {Element} old @param {Element} fresh */
function patchChildren(old, fresh) {
    const [before, after] = [[...old.childNodes], [...fresh.childNodes]];
    for (const [index, child] of after.entries()) {
        if (index < before.length) patchNode(before[index], child);
        else old.append(child);
    }
    for (const child of before.slice(after.length)) child.remove();
}

/** @param {ChildNode} old @param {ChildNode} fresh */
function patchNode(old, fresh) {
    if (old.isEqualNode(fresh)) return;
    if (old instanceof Element && fresh instanceof Element && old.tagName === fresh.tagName && !old.matches("button")) {
        for (const name of old.getAttributeNames()) if (!fresh.hasAttribute(name)) old.removeAttribute(name);
        for (const { name, value } of fresh.attributes) {
            if (old.getAttribute(name) !== value) old.setAttribute(name, value);
        }
        patchChildren(old, fresh);
    } else old.replaceWith(fresh);
}
