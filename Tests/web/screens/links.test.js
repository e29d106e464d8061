import { linksIn } from "../../../Sources/Web/typing/links.js";
import { clock, dayName, dayOf, listTime } from "../../../Sources/Web/wording/words.js";
import { holds, same, test } from "../suite.js";

test("a link ends before its sentence does", () => {
    const links = linksIn("(https://a.example/b.c). javascript:alert(1) http://d.example");
    same(links.map(({ href }) => href), ["https://a.example/b.c", "http://d.example"]);
});

// A browser does not tell a page its CPU time.
if (typeof process !== "undefined") {
    test("the work to find links is not quadratic in the length of the text", () => {
        const before = process.cpuUsage();
        for (const end of ["a", ""]) linksIn(`http://${".".repeat(120_000)}${end}`);
        for (const part of ["www.a)", "www.(", "http://-"]) linksIn(part.repeat(10_000));
        holds(process.cpuUsage(before).user < 1_500_000, "less than 1.5 s of CPU time");
    });
}

test("an absurd time from the server is shown as 1970", () => {
    const shown = (/** @type {number} */ ms) => [clock(ms), dayOf(ms), dayName(ms, 1e12), listTime(ms, ms)];
    for (const ms of [Number.MAX_SAFE_INTEGER, -1e300, NaN]) same(shown(ms), shown(0));
});

test("a date of another year has its year in a list", () => {
    const nowMs = Date.UTC(2027, 5, 15);
    same([2027, 2026].map((year) => /2[67]/.test(listTime(Date.UTC(year, 2, 10, 12), nowMs))), [false, true]);
});
