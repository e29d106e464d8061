"""The limits that Sources/Docs/Apps/Bots.md states."""

import contextlib
import http.client
import select
import shutil
import socket

import pytest

from harness import nodes
from harness.http_client import request
from harness.waiting import PATIENCE, wait_for

from .stage import download, refusal, upload, with_text

MIB = nodes.MIB


def begin(stack, bot, length):
    """A connection that has sent the head of a request."""
    connection = stack.enter_context(socket.create_connection(("127.0.0.1", bot.port), PATIENCE))
    connection.sendall(
        f"POST /bot{bot.token}/getMe HTTP/1.1\r\nHost: x\r\nContent-Length: {length}\r\n"
        "Content-Type: multipart/form-data; boundary=x\r\n\r\n".encode())
    return connection


def status(connection):
    answer = http.client.HTTPResponse(connection)
    answer.begin()
    answer.read()
    return answer.status


def test_a_fifth_large_request_is_refused_and_small_ones_go_on(bot):
    with contextlib.ExitStack() as stack:
        large = [begin(stack, bot, 2 * MIB) for _ in range(5)]
        for connection in large:
            connection.sendall(bytes(MIB + 1))
        [refused] = select.select(large, [], [], PATIENCE)[0]
        assert status(refused) == 429
        bot.call("getMe")
        assert select.select([each for each in large if each is not refused], [], [], 0)[0] == []

    # Requests that were cut off give their places back. The method has no such option.
    def attempt():
        return upload(bot.address("getMe"), {}, ("document", "large", bytes(2 * MIB))).status == 400

    wait_for("a free place", attempt)


def test_a_request_has_at_most_50_mib(bot):
    with contextlib.ExitStack() as stack:
        connection = begin(stack, bot, 50 * MIB + 1)
        connection.sendall(bytes(50 * MIB + 1))
        assert status(connection) == 413


def test_the_257th_connection_waits_for_a_free_one(bot):
    with contextlib.ExitStack() as stack:
        connections = []
        for _ in range(256):
            connections.append(begin(stack, bot, 0))
            assert status(connections[-1]) == 200
        late = begin(stack, bot, 0)
        for connection in connections[:20]:
            connection.sendall(f"GET /bot{bot.token}/getMe HTTP/1.1\r\nHost: x\r\n\r\n".encode())
            assert status(connection) == 200
        assert select.select([late], [], [], 0)[0] == []
        connections[0].close()
        assert status(late) == 200


@pytest.mark.long
def test_a_file_of_almost_50_mib_goes_through(bot, ann):
    content = nodes.RANDOM.randbytes(50 * MIB - 1000)
    sent = upload(bot.address("sendDocument"), {"chat_id": "@ann"}, ("document", "large.bin", content)).ok().json()
    assert ann.file("large.bin") == content == download(bot, sent["result"]["document"]["file_id"])


@pytest.mark.long
def test_5000_messages_can_wait(stage, ann):
    bot = stage.gateway("eager").start()
    chat = bot.call("sendMessage", chat_id="@ann", text="before the flood")["chat"]["id"]
    ann.see(text="before the flood")
    stage.node.kill()
    for number in range(5000):
        bot.call_in_turn("sendMessage", chat_id=chat, text=f"waiting {number}")
    answer = bot.ask("sendMessage", chat_id=chat, text="too many")
    assert "wait" in refusal(answer, 429) and answer.json()["parameters"]["retry_after"] > 0
    bot.kill()


@pytest.mark.long
def test_10000_alerts_can_wait(stage, ann):
    bot = stage.gateway("noisy").start("--hook", "@ann")
    stage.node.kill()
    request("POST", bot.hooks["@ann"], b"first").ok()
    bot.kill()
    # Each request lists the folder, so filling it with requests would take many minutes.
    [first] = (stage.folder / "noisy").glob("roost/*/spool/0*")
    for number in range(2, 10_000):
        shutil.copytree(first, first.with_name(f"{number:020}-copy"))
    request("POST", bot.start("--hook", "@ann").hooks["@ann"], b"last").ok()
    assert "wait" in refusal(request("POST", bot.hooks["@ann"], b"too many"), 429)
    bot.kill()


@pytest.mark.long
def test_the_latest_1000_changes_of_a_message_by_one_person_wait(stage, bot):
    restless = stage.gateway("restless").start()
    bot.call("getUpdates", allowed_updates=["message", "message_reaction"])
    bot.call("sendMessage", chat_id="@restless", text="react to this")
    message = restless.take(with_text("react to this"))[-1]["message"]
    target = {"chat_id": message["chat"]["id"], "message_id": message["message_id"]}
    emojis = [chr(0x1F400 + number % 50) for number in range(1020)]
    for emoji in emojis:
        restless.call_in_turn("setMessageReaction", **target, reaction=[{"type": "emoji", "emoji": emoji}])
    restless.call("sendMessage", chat_id="@robot", text="done")
    with stage.database("robot") as database:
        wait_for("the last message", lambda: database.execute("SELECT 1 FROM message WHERE isUnread").fetchall())
    *changes, _ = bot.take(with_text("done"))
    assert [change["message_reaction"]["new_reaction"][0]["emoji"] for change in changes] == emojis[-1000:]
