import { Names } from "../../../Sources/Web/wording/names.js";
import { same, test } from "../suite.js";

/** @param {Record<string, string>} people */
function shown(people) {
    const names = new Names(new Map(Object.entries(people).map(([user, displayName]) => [user, { displayName }])));
    return Object.keys(people).map((user) => names.titleOf(user));
}

test("a name that could mean somebody else has the user name", () => {
    same(shown({ ben: "Ben Stone", ada: "Ada", kim: "" }), ["Ben Stone", "Ada", "kim"]);
    same(shown({ ben: "Ben Stone", dora: "ben\u2800\u2800Sto\u200dné." }),
        ["Ben Stone (@ben)", "ben Sto\u200dné. (@dora)"]);
    same(shown({ ben: "", dora: "ben" }), ["ben", "ben (@dora)"]);
    same(shown({ dora: "Ben (@ben)" }), ["Ben (@ben) (@dora)"]);
});
