"""Lists what the nodes, the terminals and the browser hold, before any client has connected."""

import hashlib
import json
from typing import TYPE_CHECKING, Any

from released.requesting import admin_request, data_of, request

from .stage import Stage
from .terminal import Terminal

if TYPE_CHECKING:
    from .browser import Browser

TERMINALS = {
    "alice": ["bob", "mira"], "alice-laptop": ["bob", "mira"], "bob": ["alice", "mira"], "dave": ["alice", "bob"]}


def of_terminals(stage: Stage, group: str) -> dict[str, Any]:
    """Needs stopped nodes."""
    terminals = [Terminal(stage, device) for device in TERMINALS]
    found = {}
    for terminal in terminals:
        histories = {chat: terminal.history(chat) for chat in [*TERMINALS[terminal.device], group]}
        found[terminal.device] = histories | {"/search laptop": terminal.search("laptop")}
        terminal.quit()
    return found


def of_losses(stage: Stage) -> dict[str, Any]:
    """The histories around Erin's new identity. Needs stopped nodes."""
    found = {}
    for device, chat in ("frank", "erin"), ("erin", "frank"):
        terminal = Terminal(stage, device)
        found[device] = terminal.history(chat)
        terminal.leave()
    return found


def of_logs(stage: Stage) -> dict[str, Any]:
    """Looks at each node alone, because a running cluster would repair one from the others. Needs stopped nodes."""
    found = {}
    for node in stage.nodes:
        data = data_of(node)
        # This fails for a damaged log.
        log = json.loads(stage.run("log", "inspect", data, "--data-key", stage.folder / "data.key", "--json"))
        found[node.folder.name] = {f"records of kind {kind['kind']}": kind["records"] for kind in log["recordsByKind"]}
    return found


def questions(stage: Stage, group: str) -> list[str]:
    """Each question is who asks, a user or a node's operator, and the path of a GET."""
    own = ["me", "devices", "contacts", "blocks", "requests", "groups"]
    people = ["alice", "bob", "dave", "mira"]
    return [
        *(f"{user} /v1/{path}" for user in people for path in own),
        *(f"bob /v1/users/{user}/keys" for user in people),
        f"bob /v1/groups/{group}", "bob /v1/push/key",
        f"bob /v1/devices/{stage.api('bob', 'GET', '/v1/me')['device']}/push",
        f"bob /v1/media/{stage.api('alice', 'GET', '/v1/me')['avatar']}",
        "dave /v1/users?email=alice@example.org", "bob /v1/users?mobile=%2B493012345678",
        "dave /v1/users?mobile=%2B493012345678", "disabled /v1/me", "deleted /v1/me",
        "n0 /admin/v1/user?user=alice", "n0 /admin/v1/user?user=deleted", "n0 /admin/v1/ring",
        *(f"{node.folder.name} /admin/v1/queue?user={user}" for node in stage.nodes for user in people)]


def of_nodes(stage: Stage, asked: list[str]) -> dict[str, Any]:
    """Puts the questions to the running nodes."""
    by_name = {node.folder.name: node for node in stage.nodes}
    found = {}
    for index, question in enumerate(asked):
        who, path = question.split()
        if who in by_name:
            status, body = admin_request(by_name[who], "GET", path)
        else:
            status, body = request(stage.nodes[index % 3].url, "GET", path, stage.tokens[who])
        found[question] = summary(path, status, body)
    return found


def summary(path: str, status: int, body: bytes) -> Any:
    """An answer, with a hash in place of each long value that no reader could judge."""
    if status != 200:
        return f"{status} {json.loads(body)['error']['code']}"
    if path.startswith("/v1/media/"):
        return digest(body)
    answer = json.loads(body)
    for key in answer.keys() & {"slots", "entries"}:
        answer[key] = digest(json.dumps(answer[key]).encode())
    for prekey in answer.get("prekeys", []):
        prekey["prekey"] = digest(prekey["prekey"].encode())
    return answer


def digest(content: bytes) -> str:
    return f"SHA-256 {hashlib.sha256(content).hexdigest()}"


def of_browser(browser: "Browser", group: str) -> dict[str, Any]:
    browser.restore()
    browser.open(is_online=False)
    assert browser.find(".app").count(), f"the browser is not logged in:\n{browser.page.inner_text('body')}"
    # The list comes first, because opening a chat changes its row.
    found: dict[str, Any] = {"chats": browser.chats()}
    found |= {chat: browser.history(chat) for chat in ["alice", group, "bob"]}
    return found | {"fetched.bin": browser.save("alice", "fetched.bin")}
