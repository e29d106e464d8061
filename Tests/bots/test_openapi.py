"""The gateway's OpenAPI file, compared with the gateway."""

import pytest

from harness import openapi
from harness.http_client import request

from .stage import refusal, upload

FILE = openapi.read("bot")
METHODS = {path.split("/")[2]: item["post"] for path, item in FILE["paths"].items() if path.startswith("/bot")}


def listed(description, word):
    return set(filter(None, description.partition(f"{word}:")[2].strip().split(", ")))


def options_of(operation):
    if "requestBody" not in operation:
        return set()
    [schema] = (each["schema"] for each in operation["requestBody"]["content"].values())
    return set(FILE["components"]["schemas"].get(schema.get("$ref", "").split("/")[-1], schema)["properties"])


def test_the_gateway_serves_the_file_without_a_token(bot):
    assert request("GET", f"{bot.url}/openapi.json").ok().json() == FILE


def test_the_file_has_exactly_the_methods_and_options_of_the_gateway(bot):
    assert listed(refusal(bot.ask("unknown"), 404), "methods") == set(METHODS)
    for name, operation in METHODS.items():
        assert listed(refusal(bot.ask(name, unknown=1), 400), "options") == options_of(operation), name


@pytest.mark.long
def test_schemathesis_finds_no_server_error_and_no_answer_outside_the_file(stage, bot):
    bob = stage.terminal("bob")
    bot.restart("--hook", "@bob")
    group = bot.call("createGroup", name="Hens", members=["bob"], key="hens")
    texts = [bot.call("sendMessage", chat_id="@bob", text=f"text {count}")["message_id"] for count in range(2)]
    sent = upload(bot.address("sendDocument"), {"chat_id": "@bob"}, ("document", "plan.txt", b"soup")).ok().json()
    bob.see("plan.txt")
    bob.to("robot", "/reply //ping", "/edit changed", "/react 👍", "/delete", "/group Owls robot", "/leave")
    known = {
        "chat_id": ["@bob", group["id"]], "message_id": texts, "reply_to_message_id": texts, "emoji": ["👍"],
        **dict.fromkeys(["file_id", "file_path", "document", "photo"], [sent["result"]["document"]["file_id"]])}

    file = openapi.read("bot")
    secrets = {"token": bot.token, "secret": bot.hooks["@bob"].split("/")[-1]}
    file["paths"] = {path.format(**secrets, file_path="{file_path}"): item for path, item in file["paths"].items()}
    for operation in openapi.operations(file).values():
        operation["parameters"] = operation.get("parameters", [])[1:]
    # It would make each request wait for minutes.
    polling = file["paths"][f"/bot{bot.token}/getUpdates"]["post"]
    del polling["requestBody"]["content"]["application/json"]["schema"]["properties"]["timeout"]

    # The first leaves updates of each kind to check, and the last two end what the others need.
    statuses = openapi.fuzz(file, bot.url, known=known, only=["getUpdates"])
    statuses |= openapi.fuzz(file, bot.url, known=known, without=["getUpdates", "deleteMessage", "leaveChat"])
    statuses |= openapi.fuzz(file, bot.url, known=known, only=["deleteMessage", "leaveChat"])
    print(statuses)
    assert set(statuses) == {operation["operationId"] for operation in openapi.operations(file).values()}
    # The others need luck with several options, and their answers have the same schemas.
    expected = {"getMe", "getUpdates", "getWebhookInfo", "deleteWebhook", "getChat", "getFile", "getFileContent",
                "createGroup", "sendMessage", "postAlert"}
    assert expected - {name for name, seen in statuses.items() if 200 in seen} == set()
