// Which language this browser shows. The choice is in a cache, because the service worker has no localStorage.

import { useLanguage } from "./text.js";

/** Each in its own words. All but English have a catalog in this folder. */
export const languages = { en: "English", es: "Español", pt: "Português", de: "Deutsch", hi: "हिन्दी", ar: "العربية" };
const rightToLeft = ["ar"];
const cacheName = "language";
const key = "/language";

/** @param {string} tag */
const codeOf = (tag) => tag.split("-")[0].toLowerCase();

/**
 * @param {string} choice A code of `languages`. With anything else the browser decides.
 * @param {readonly string[]} preferred The browser's languages. Their region decides the form of dates and numbers.
 */
export function pickLanguage(choice, preferred) {
    const code = [choice, ...preferred].map(codeOf).find((code) => Object.hasOwn(languages, code)) ?? "en";
    // Some systems give tags that `Intl` refuses, such as en-US@posix.
    const regional = preferred.find((tag) => codeOf(tag) === code && /^[a-z]+-([a-z]{2}|\d{3})$/i.test(tag));
    // Plain English would bring the American clock to people who have not asked for it.
    return { code, locale: regional ?? (code === "en" ? "en-GB" : code), isRightToLeft: rightToLeft.includes(code) };
}

/** Empty if the person has made none, or if the browser stores nothing. */
export async function savedChoice() {
    try {
        return await (await caches.match(key, { cacheName }))?.text() ?? "";
    } catch {
        return "";
    }
}

/** @param {string} choice */
export const saveChoice = async (choice) => (await caches.open(cacheName)).put(key, new Response(choice));

/**
 * Makes `t` speak the person's language, or English if the catalog is out of reach.
 *
 * @param {(path: string) => Promise<Response>} load
 */
export async function loadLanguage(load) {
    let language = pickLanguage(await savedChoice(), navigator.languages);
    /** @type {import("./text.js").Catalog} */
    let catalog = {};
    try {
        if (language.code !== "en") catalog = await (await load(`/languages/${language.code}.json`)).json();
    } catch {
        language = pickLanguage("en", navigator.languages);
    }
    useLanguage(language, catalog);
    return language;
}
