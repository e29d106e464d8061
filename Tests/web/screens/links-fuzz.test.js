import { linksIn } from "../../../Sources/Web/typing/links.js";
import { linkValues, pathTo, route } from "../../../Sources/Web/wording/route.js";
import { holds, same, test } from "../suite.js";
import { variantsOf } from "../variants.js";

const pieces = [
    "http://", "HTTPS://", "httpſ://", "www.", "javascript:", "data:", "//", "%2F", "%ff",
    ..."\\@:./#?&=%+()[]'\"< \n\0\u202e\u200b\u200d。İa😀", "\ud83d", "\ude00"];

/**
 * The variants of each seed. A changed byte stands for a piece, because single bytes never spell a scheme.
 *
 * @param {string[]} seeds In printable ASCII.
 */
function* textsFrom(seeds) {
    for (const seed of seeds) {
        yield seed;
        let count = 0;
        for (const bytes of variantsOf(seed, 3000)) {
            yield Array.from(bytes, (byte) =>
                byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : pieces[count++ % pieces.length]).join("");
        }
    }
}

const messages = [
    "See (https://a.example/b_(c)?d=e#f), WWW.g.example. Or http://[::1]:80/!",
    'javascript:alert(1)//http://a.example "data:text/html,www.b.example" me@www.c.example',
    "www.a http://b https://c"];

test("a fuzzed text has only links to the web, which lead where they say", () => {
    let count = 0;
    for (const message of textsFrom(messages)) {
        const what = JSON.stringify(message);
        for (const { text, href } of linksIn(message)) {
            count++;
            holds(/^https?:\/\/[^/\\]/.test(href), `${what} leads to the web`);
            const shown = text.replace(/^www\./i, "https://www.").replace(/^https?/i, (scheme) => scheme.toLowerCase());
            same(href, shown, what);
            holds(!/[\s\p{Cc}\p{Bidi_Control}\u200b<>"]/u.test(text), `${what} hides nothing in a link`);
        }
    }
    holds(count > 10_000, "the variants have links");
});

test("the links of a fuzzed text lose and repeat nothing of it", () => {
    for (const message of textsFrom(messages)) {
        const what = JSON.stringify(message);
        let joined = "";
        for (const { index, text, href } of linksIn(message)) {
            joined += message.slice(joined.length, index) + text;
            same(joined.length, index + text.length, what);
            holds((message.codePointAt(joined.length - 1) ?? 0) <= 0xffff, `${what} keeps its characters whole`);
            same(linksIn(text), [{ index: 0, text, href }], `a copied link of ${what}`);
        }
        same(joined + message.slice(joined.length), message);
    }
});

/**
 * Reads an address as the page does.
 *
 * @template T
 * @param {string} hash
 * @param {() => T} read
 */
function at(hash, read) {
    Reflect.set(globalThis, "location", new URL(hash, "https://roost.example/"));
    try {
        return read();
    } finally {
        Reflect.deleteProperty(globalThis, "location");
    }
}

// A browser's address cannot be replaced, and may change only a few times a second.
if (typeof location === "undefined") {
    test("a fuzzed link to a screen gives parts that lead to the same screen", () => {
        const seeds = ["/chat/%23team/details", "/join/g/a-b_c", "/login/ada/p%C3%A4ss%2F%F0%9F%98%80"];
        for (const rest of textsFrom(seeds)) {
            const parts = at(`#${rest}`, route);
            holds(parts.length > 0, `${JSON.stringify(rest)} has a place`);
            same(at(pathTo(...parts), route), parts, JSON.stringify(rest));
        }
    });

    test("a fuzzed name stays one part of a link to a screen", () => {
        for (const name of textsFrom(["bob", "../settings/a?b#c", "x&reset=secret&sso"])) {
            const [path, what] = [pathTo("chat", name, "details"), JSON.stringify(name)];
            // UTF-8 has no half characters.
            same(at(path, route), ["chat", name.replace(/\p{Cs}/gu, "\ufffd"), "details"], what);
            holds(!["invite", "reset", "sso"].some((key) => at(path, linkValues).has(key)), `${what} is no secret`);
        }
    });

    test("a fuzzed link from outside keeps its secret, whatever follows", () => {
        for (const rest of textsFrom(["invite=other&reset=b", "sso&code=a%2Bb&state=c"])) {
            same(at(`#invite=a-b_c&${rest}`, linkValues).get("invite"), "a-b_c", JSON.stringify(rest));
        }
    });
}
