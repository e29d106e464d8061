// Every text of the chat is in every catalog. This test reads files, so it runs only in Node.

import { languages } from "../../Sources/Web/languages/choice.js";
import { sourceFiles } from "./source-files.js";
import { holds, same, test } from "./suite.js";
import { catalogFaults, readTexts } from "./texts.js";

test("catalogs: the search finds English in the code, and wrong calls", () => {
    const { texts, faults } = readTexts("a.js", [
        'make("p", { class: "hint no", title: "Close" }, t("One " + "text"));',
        't("Hello {name}", { user });',
        "t(text);",
        'tCount(n, "{count} egg", "{count} eggs");',
        "date.toLocaleDateString();",
        'if (key === "Enter") throw new Error("It is broken.");',
        '// Not translated: it is sent.\nsend("A call");',
        'this.listen(home, t("online"), draw);',
    ].join("\n"));
    same(texts.map(({ key }) => key), ["One text", "Hello {name}", "{count} eggs", "online"]);
    same(faults, [
        "a.js:1: not translated: Close", "a.js:2: the values must be { name }", "a.js:3: the text must be a literal",
        "a.js:5: date.toLocaleDateString needs the page's locale",
        "a.js:9: the name of an event must not be translated",
    ]);
});

test("catalogs: the comparison finds each kind of fault", () => {
    const texts = ["New", "Hello {name}", "It is too late", "{count} eggs"]
        .map((key) => ({ key, isCounted: key.includes("count") }));
    const catalog = {
        Old: "Alt", "Hello {name}": "Hallo {Name}", "It is too late": "It is too late",
        "{count} eggs": { other: "Eier" },
    };
    same([...catalogFaults(texts, "de", catalog)], [
        "unused: Old", "missing: New", "wrong placeholders: Hello {name}", "still English: It is too late",
        "wrong placeholders: {count} eggs", "missing form one: {count} eggs",
    ]);
});

test("catalogs: each language has all texts of the chat, and no others", () => {
    const files = sourceFiles();
    const modules = files.filter(({ path }) => path.endsWith(".js") && !/^\/(languages|encryption)\//.test(path))
        .map(({ path, bytes }) => readTexts(path, `${bytes}`));
    const texts = modules.flatMap((module) => module.texts);
    const faults = modules.flatMap((module) => module.faults);
    for (const code of Object.keys(languages).filter((code) => code !== "en")) {
        const catalog = JSON.parse(files.find(({ path }) => path === `/languages/${code}.json`)?.bytes);
        for (const fault of catalogFaults(texts, code, catalog)) faults.push(`${code}.json: ${fault}`);
    }
    holds(faults.length === 0, `See Sources/Docs/Develop/Translating.md.\n${faults.join("\n")}`);
});
