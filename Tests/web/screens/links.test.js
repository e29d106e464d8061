import { clock, dayName, dayOf, linksIn, listTime } from "../../../Sources/Web/screens/words.js";
import { holds, same, test } from "../suite.js";

test("a link ends before its sentence does, and no text takes long", () => {
    const links = linksIn("(https://a.example/b.c). javascript:alert(1) http://d.example");
    same(links.map(([address]) => address), ["https://a.example/b.c", "http://d.example"]);
    const startMs = Date.now();
    for (const end of ["a", ""]) linksIn(`http://${".".repeat(60_000)}${end}`);
    holds(Date.now() - startMs < 1500, "the time is not quadratic in the length");
});

test("an absurd time from the server is shown as 1970", () => {
    const shown = (/** @type {number} */ ms) => [clock(ms), dayOf(ms), dayName(ms, 1e12), listTime(ms, ms)];
    for (const ms of [Number.MAX_SAFE_INTEGER, -1e300, NaN]) same(shown(ms), shown(0));
});
