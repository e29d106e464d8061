import { instead, logo, make } from "../elements/make.js";
import { field } from "../elements/parts.js";
import { AdminRefusal, keepToken, post } from "./admin.js";
import { prose } from "./parts.js";

/** @param {string} pasted A link or a read token, perhaps wrapped or in quotes. */
export async function logIn(pasted) {
    const text = pasted.replace(/\s/g, "").toLowerCase();
    const readToken = text.match(/roost_read_[0-9a-f]+/)?.[0];
    const code = text.match(/login=([0-9a-f]+)/)?.[1];
    if (!readToken && !code) throw new AdminRefusal("this is neither a link to the dashboard nor a read token");
    keepToken(readToken ?? (await post("/dashboard/login", { code })).token);
}

/** @param {string} problem @param {(pasted: string) => void} enter */
export function loginPage(problem, enter) {
    const input = make("input", { id: "secret", type: "password", autocomplete: "off", required: true });
    const submit = instead(() => enter(input.value));
    return make("main", { class: "gate" }, make("img", { src: "/dashboard/web/art/dusk.svg", alt: "" }),
        make("div", { class: "scroll" }, make("form", { submit }, logo(),
            make("h1", { class: "big" }, "Log in to the dashboard"),
            make("p", { class: "soft" },
                prose("Run `roost dashboard` on the server, and open the link that it prints.")),
            field("Or paste the link or a read token", input),
            make("p", { class: "hint no", role: "alert" }, problem),
            make("button", { class: "btn main wide" }, "Log in"))));
}
