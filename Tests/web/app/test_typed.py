"""The page, the terminal and the nodes read what people type as Tests/Vectors/typed.json says."""

import json
import urllib.parse

from harness import nodes
from harness.http_client import request

from .world import PASSWORD, Terminal, same, until

TABLE = json.loads((nodes.ROOT / "Tests/Vectors/typed.json").read_text())
IRIS = {"name": "iris", "email": "iris+x@example.org", "mobile": "+491712345678"}
FORMS = [row["typed"] for kind, value in IRIS.items() for row in TABLE[kind] if row["read"] == value]


def check_nodes(node):
    token = nodes.register(node, "iris")

    def ask(method, path, **body):
        answer = request(method, f"{node.url}/v1/{path}", body or None, token=token)
        return answer.json() if answer.status < 300 else {"status": answer.status}

    ask("PATCH", "me", privacy={"findableByEmail": "everyone"})
    same(ask("PUT", "me/email", email="Iris <Iris+X@example.org>")["email"], IRIS["email"])
    same(ask("PUT", "me/mobile", mobile="+49 (0)171 234-5678")["mobile"], IRIS["mobile"])
    same(ask("POST", "sessions", name="@Iris ", password=PASSWORD)["user"], "iris")
    for kind, value in IRIS.items():
        for row in TABLE[kind]:
            path = ("users/" if kind == "name" else f"users?{kind}=") + urllib.parse.quote(row["typed"], safe="")
            answer = ask("GET", path)
            same((row, answer.get("user") or answer["status"]), (row, {value: "iris", None: 400}.get(row["read"], 404)))


def check_terminal(world, anna):
    tom = Terminal(world, f"@{world.new_name('tom').title()}", "--register")
    for form in FORMS:
        tom.say(f"/To {form}")
    tom.say("/to 0171 2345678")
    tom.see("begins with its country")
    same((tom.folder / "output").read_text().count("talking to iris"), len(FORMS))
    tom.say("/group hens @Iris, Nobody")
    tom.see("user not found: nobody")
    for line in f"/to {anna.name.upper()}", "Grüße aus der Straße", "/search strasse - GRÜSSE":
        tom.say(line)
    tom.see("1 message:")
    tom.say(" ".join(row["typed"] for row in TABLE["links"]))
    anna.open_chat(tom.name[1:].lower())
    links = until("links", lambda: anna.find(".bubble a").evaluate_all("all => all.map(a => a.getAttribute('href'))"))
    same(links, [link for row in TABLE["links"] for link in row["read"]])
    group = anna.make_group("Coop")
    secret = anna.api("POST", f"groups/{group}/link")["secret"]
    tom.say(f"/join „{anna.url}#/join/{group}/{secret}“.")
    tom.see("Coop")
    tom.say("/quit")


def test_all_three_read_the_same_forms(world):
    check_nodes(world.nodes[0])
    anna = world.person("anna")
    check_terminal(world, anna)

    def look_up(text):
        anna.go("new")
        anna.page.fill("roost-new-chat input", text)
        anna.press("Enter")

    for form in "@Iris", "0049 171 2345678", "<iris+x@example.org>":
        look_up(form)
        anna.until("location.hash === '#/chat/iris'")
    for form, words in ("0171 2345678", "Begin with the country"), ("a@example.org", "found by this address"):
        look_up(form)
        anna.see(".alert", words)
    anna.go("new-group")
    anna.page.fill("#group-name", "Hens")
    anna.page.fill("#group-others", "@Iris, Nobody")
    anna.push("Create")
    anna.see(".alert", "Not found: nobody.")
    anna.go("search")
    anna.page.fill("roost-search input", "strasse GRÜSSE")
    anna.see("mark", "Straße")
    anna.go("settings/profile")
    anna.click("button", "Mobile")
    anna.page.fill("dialog input", "0049 (0)171 765-4321")
    anna.push("Save")
    anna.see("button", "+491717654321")
    anna.see(".set", "Who finds you by number")
