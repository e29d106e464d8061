import { linksIn } from "../../../Sources/Web/screens/words.js";
import { holds, same, test } from "../suite.js";

test("a link ends before its sentence does, and no text takes long", () => {
    const links = linksIn("(https://a.example/b.c). javascript:alert(1) http://d.example");
    same(links.map(([address]) => address), ["https://a.example/b.c", "http://d.example"]);
    const startMs = Date.now();
    for (const end of ["a", ""]) linksIn(`http://${".".repeat(60_000)}${end}`);
    holds(Date.now() - startMs < 1500, "the time is not quadratic in the length");
});
