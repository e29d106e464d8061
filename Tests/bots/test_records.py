"""What an earlier gateway has stored opens: Tests/released/records/bot-gateway."""

import shutil

from harness import build
from harness.http_client import request

SAMPLE = build.ROOT / "Tests/released/records/bot-gateway"
TOKEN, SECRET = "349515392974399:36fa6e2604b83393cccf97f45335cb37b2d32bf8", "45bfe506c80f0b4e31628ef29f9dab304e2609b3"
BOB, GROUP = 3190974256868119, -3441585557696977


def test_the_secrets_the_numbers_and_the_updates_of_the_sample_open(stage):
    # The rows name the messages 1 to 3.
    bob = stage.reader("bob")
    stage.run("robot", "send", "bob", "question", "--user", "robot", "--node", stage.node.url, "--register")
    bob.send("robot", "answer")
    stage.run("robot", "listen", "--count", 1)
    stage.run("robot", "send", "bob", "third")
    with stage.database("robot") as database:
        database.executescript("DROP TABLE IF EXISTS scriptUpdate;" + (SAMPLE / "rows.sql").read_text())
    shutil.copy(SAMPLE / "bot.json", next(stage.folder.glob("robot/roost/*/roost.sqlite")).parent)

    bot = stage.gateway("robot").start("--hook", "@bob")
    assert (bot.token, bot.hooks) == (TOKEN, {"@bob": f"{bot.url}/hooks/{SECRET}"})
    # Only the first had been offered.
    updates = bot.call("getUpdates", offset=100)
    assert [update["update_id"] for update in updates] == [*range(100, 106)]
    edit, reaction, loss, notice, unsent, vanished = (
        update[key] for update in updates for key in update if key != "update_id")
    assert (edit["text"], edit["from"]["id"]) == ("answer", BOB)
    assert (reaction["message_id"], reaction["date"], reaction["new_reaction"][0]["emoji"]) == (1, 1799215437, "👍")
    assert (loss["type"], loss["message_id"]) == ("notDelivered", 3)
    assert (notice["type"], notice["chat"]["username"]) == ("notice", "sam")
    assert unsent["type"] == "notDelivered" and "has not reached tom" in unsent["text"]
    assert (vanished["type"], vanished["message_id"]) == ("notDelivered", 32180840)
    # The sample's group was on other nodes.
    assert "is gone" in bot.ask("createGroup", key="order-7", name="Order 7", members=["bob"]).json()["description"]
    assert bot.call("getChat", chat_id=GROUP)["type"] == "group"
    bot.call("sendMessage", chat_id=BOB, text="by the stored number")
    request("POST", bot.hooks["@bob"], b"by the stored hook").ok()
    bob.see(text="by the stored number")
    bob.see(text="by the stored hook")

    bot.kill()
    bob.send("robot", "last")
    printed = stage.run("robot", "listen", "--json", "--count", 1).stdout
    assert printed.count('"event":"changed"') == 2
