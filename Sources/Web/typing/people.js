// Names, numbers and addresses as people type or paste them. Swift's `Typed` has the same rules. Both are tested
// against Tests/Vectors/typed.json.

const bytesMax = 1024;

/** @param {string} digit Unicode keeps the digits of each script together, from 0 to 9. */
function asciiDigit(digit) {
    let before = 0;
    while (/\p{Nd}/u.test(String.fromCodePoint(Number(digit.codePointAt(0)) - before - 1))) before++;
    return `${before % 10}`;
}

/** @param {string} text Letters that only look like ASCII stay, so no rule accepts them. */
const plain = (text) => (new TextEncoder().encode(text).length > bytesMax ? "" : text)
    .replace(/\p{DI}/gu, "").replace(/\p{White_Space}/gu, " ").replace(/\p{Nd}/gu, asciiDigit)
    .replace(/[\uff01-\uff5e]/g, (wide) => String.fromCharCode(wide.charCodeAt(0) - 0xfee0))
    .replace(/[\u2010-\u2015\u2212]/g, "-").replace(/[A-Zİ]/g, (capital) => capital.toLowerCase()[0]).trim();

/** @param {string} text */
const dialled = (text) => plain(text).replace(/^tel:| /g, "").replace(/\(0\)|[-./()]/g, "").replace(/^00/, "+");

/**
 * What a text is meant to be, valid or not. With its `@`, a name of digits is no number.
 *
 * @param {string} text
 */
export function kindOf(text) {
    if (plain(text).includes("@", 1)) return "email";
    return plain(text).includes("+") || /^\+?\d{6,}$/.test(dialled(text)) ? "mobile" : "name";
}

/** @param {string} text */
export const readName = (text) => /^@?(?!\.+$)([a-z0-9._-]{1,64})$/.exec(plain(text))?.[1];

/** @param {string} text What is no name stays as it is, so that a later check can refuse it. */
export const nameOrText = (text) => readName(text) ?? text;

/** @param {string} text */
export const readNames = (text) =>
    [...new Set(text.split(/[\p{White_Space},;،؛、，；]/u).filter((word) => /\P{DI}/u.test(word)).map(nameOrText))];

/** @param {string} text */
export function readEmail(text) {
    const address = plain(text).replace(/^[^<]*<(.*)>$/, "$1").replace(/^mailto:/, "");
    return address.length <= 254 && /^[!-?A-~]+@[!-?A-~]+$/.test(address) ? address : undefined;
}

/** @param {string} text The country is never guessed. */
export const readMobile = (text) => /^\+[1-9]\d{6,14}$/.exec(dialled(text))?.[0];
