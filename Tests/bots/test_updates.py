"""What `getUpdates` offers, and for how long."""

import concurrent.futures
import re

import pytest

from harness.http_client import request
from harness.waiting import wait_for
from terminal.test_failures import give_out_again

from .stage import needs_trust, of_type, refusal, with_text

ALL = ["message", "edited_message", "message_reaction", "roost_event"]


@pytest.fixture(scope="module")
def bob(shared_stage, shared_bot):
    return shared_stage.terminal("bob")


@pytest.fixture(autouse=True)
def nothing_waits(bot, bob):
    mark = f"mark {bob.questions}"
    bot.call("getUpdates", allowed_updates=ALL)
    bob.write("robot", mark)
    bot.take(with_text(mark))


def texts(updates):
    return [update["message"]["text"] for update in updates]


def offered(bot, count):
    """Confirms nothing."""
    return wait_for(f"{count} updates", lambda: len(found := bot.call("getUpdates", timeout=1)) >= count and found)


def has_tick(terminal, text, tick="✓✓"):
    terminal.see(f"{tick} robot< {re.escape(text)}")


def test_an_update_is_offered_until_an_offset_passes_it(bot, bob):
    bob.enter("one", "two", "three")
    updates = offered(bot, 3)
    numbers = [update["update_id"] for update in updates]
    assert texts(updates) == ["one", "two", "three"] and numbers == sorted(set(numbers))
    assert bot.call("getUpdates", limit=2) == updates[:2]
    assert bot.call("getUpdates", offset=numbers[0]) == updates == bot.restart().call("getUpdates")
    has_tick(bob, "three")
    assert "read robot< one" not in bob.enter("/status") + bob.printed()

    assert bot.call("getUpdates", offset=numbers[1]) == updates[1:]
    has_tick(bob, "one", "✓✓ read")
    assert bot.restart().call("getUpdates") == updates[1:]
    assert "read robot< two" not in bob.printed()
    assert bot.call("getUpdates", offset=-1) == updates[2:] == bot.call("getUpdates")


def test_an_offset_confirms_only_what_was_offered(bot, bob):
    bob.enter("never offered")
    has_tick(bob, "never offered")
    # The first answer may get lost.
    for _ in range(2):
        assert texts(updates := bot.call("getUpdates", offset=10**6)) == ["never offered"]
    assert bot.call("getUpdates", offset=updates[0]["update_id"] + 1) == []


def test_pending_updates_are_dropped_only_on_request(bot, bob):
    bob.enter("pending")
    has_tick(bob, "pending")
    bot.call("deleteWebhook", drop_pending_updates=False)
    assert texts(bot.call("getUpdates")) == ["pending"]
    bot.call("deleteWebhook", drop_pending_updates=True)
    assert bot.call("getUpdates") == []


def test_a_second_poll_ends_the_first_and_a_message_the_second(bot, bob):
    with concurrent.futures.ThreadPoolExecutor() as pool:
        polls = [pool.submit(bot.ask, "getUpdates", timeout=10**6) for _ in range(2)]
        [ended], [waiting] = concurrent.futures.wait(polls, return_when=concurrent.futures.FIRST_COMPLETED)
        bob.enter("wake up")
        refusal(ended.result(), 409)
        assert texts(waiting.result().ok().json()["result"]) == ["wake up"]


def test_a_message_has_its_author_its_command_and_what_it_answers(bot, bob):
    own = bot.call("sendMessage", chat_id="@bob", text="ask me")
    bob.see("robot> ask me")
    bob.enter("/reply an answer", "//ping now")
    answer, command = (update["message"] for update in bot.take(with_text("/ping now")))
    assert answer["reply_to_message"]["message_id"] == own["message_id"]
    assert (answer["from"]["username"], answer["from"]["is_bot"], answer["chat"]) == ("bob", False, own["chat"])
    assert own["date"] - 600 < answer["date"] < own["date"] + 600
    assert command["entities"] == [{"type": "bot_command", "offset": 0, "length": 5}] and "entities" not in answer


def test_an_edit_a_reaction_and_a_deletion_come_in_order(bot, bob):
    own = bot.call("sendMessage", chat_id="@bob", text="rate me")
    bob.see("robot> rate me")
    bob.enter("typo")
    [first] = bot.take(with_text("typo"))
    bob.enter("/edit mended")
    [edit] = bot.take(lambda update: "edited_message" in update)
    assert [edit["edited_message"][key] for key in ("message_id", "text")] == [first["message"]["message_id"], "mended"]
    for old, new in ([], "👍"), (["👍"], "🔥"):
        bob.enter(f"/react {new}")
        [reaction] = (update["message_reaction"] for update in bot.take(lambda update: "message_reaction" in update))
        assert (reaction["message_id"], reaction["user"]["username"]) == (own["message_id"], "bob")
        assert [[each["emoji"] for each in reaction[f"{age}_reaction"]] for age in ("old", "new")] == [old, [new]]
    bob.enter("/delete")
    [deletion] = (update["roost_event"] for update in bot.take(of_type("deleted")))
    assert (deletion["message_id"], deletion["chat"]) == (first["message"]["message_id"], own["chat"])


def test_allowed_updates_are_remembered_and_the_rest_is_dropped(bot, bob):
    bot.call("sendMessage", chat_id="@bob", text="no reactions")
    bob.see("robot> no reactions")
    # As at Telegram, the empty list means all but reactions.
    bot.call("getUpdates", allowed_updates=[])
    bob.enter("/react 👍", "default")
    assert texts(bot.take(with_text("default"))) == ["default"]
    bot.call("getUpdates", allowed_updates=["message"])
    bot.restart()
    bob.enter("/edit unheard", "only messages")
    assert texts(bot.take(with_text("only messages"))) == ["only messages"]
    bob.enter("/delete")
    assert len(bot.take(of_type("deleted"))) == 1
    assert bot.call("getUpdates", allowed_updates=ALL) == []


def test_changes_of_a_group_are_messages(stage, bot, bob, ann):
    def next_with(field):
        return bot.take(lambda update: field in update.get("message", {}))[-1]["message"]

    bob.enter("/group Hens robot")
    joined = next_with("new_chat_members")
    assert (joined["chat"]["type"], joined["chat"]["title"], joined["from"]["username"]) == ("group", "Hens", "bob")
    assert "robot" in [member["username"] for member in joined["new_chat_members"]]
    bob.enter("/add ann")
    assert [member["username"] for member in next_with("new_chat_members")["new_chat_members"]] == ["ann"]
    bob.enter("/remove ann")
    assert next_with("left_chat_member")["left_chat_member"]["username"] == "ann"
    bob.enter("in the group")
    assert bot.take(with_text("in the group"))[-1]["message"]["chat"] == joined["chat"]


def test_nothing_is_missed_that_came_while_roost_send_had_the_device(stage, bot, bob):
    bot.call("sendMessage", chat_id="@bob", text="before the pause")
    bob.see("robot> before the pause")
    bob.enter("will change")
    bot.take(with_text("will change"))
    bot.kill()
    bob.enter("/edit has changed", "/react 👍", "in the pause")
    has_tick(bob, "in the pause", "✓")
    # Only these commands can give the message its second tick.
    wait_for("the second tick", lambda: stage.run("robot", "send", "bob", "from a script")
             and "✓✓ robot< in the pause" in bob.printed())
    updates = bot.start().take(with_text("in the pause"))
    assert [key for each in updates for key in each if key in ALL] == ["edited_message", "message_reaction", "message"]


def test_roost_send_works_beside_the_gateway_and_a_listener_does_not(stage, bot, bob):
    stage.run("robot", "send", "bob", "beside the gateway")
    bob.see("robot> beside the gateway")
    assert "bot serve" in stage.run("robot", "listen", code=1).stderr
    assert bot.call("getUpdates") == []


def test_a_disappearing_text_leaves_no_copy_once_it_is_confirmed(stage, bot):
    def is_on_disk():
        return any(b"soon-gone" in path.read_bytes() for path in (stage.folder / "robot").rglob("roost.sqlite*"))

    eve = stage.terminal("eve")
    eve.to("robot", "/disappear 5s", "soon-gone")
    wait_for("the text", lambda: any(map(with_text("soon-gone"), bot.call("getUpdates", timeout=1))))
    assert is_on_disk()
    number = bot.take(with_text("soon-gone"))[-1]["message"]["message_id"]
    wait_for("the end of the text", lambda: not is_on_disk(), pause=0.2)
    refusal(bot.ask("setMessageReaction", chat_id="@eve", message_id=number), 400)
    assert bot.call("getUpdates") == []
    eve.leave()


def test_a_waiting_update_goes_with_its_message(bot, bob):
    bob.enter("regretted")
    has_tick(bob, "regretted")
    bob.enter("/delete", "after the deletion")
    has_tick(bob, "after the deletion")
    assert "regretted" not in str(bot.call("getUpdates"))
    bob.enter("/erase")
    wait_for("the erasure", lambda: "after the deletion" not in str(bot.call("getUpdates")))


def test_a_name_with_a_new_holder_has_a_new_number_and_waits_for_trust(stage, bot):
    former = stage.terminal("sam")
    former.write("robot", "I am the first")
    old = bot.take(with_text("I am the first"))[-1]["message"]["from"]["id"]
    bot.restart("--hook", "@sam").call("sendMessage", chat_id=old, text="for the first")
    former.see("for the first")
    former.leave()
    give_out_again(stage.node, "sam")
    holder = stage.terminal("sam-second")
    holder.write("robot", "I am the second")
    updates = bot.take(with_text("I am the second"))
    new = updates[-1]["message"]["from"]["id"]
    assert new != old and bot.call("getChat", chat_id="@sam")["id"] == new
    assert "new holder" in refusal(bot.ask("sendMessage", chat_id=old, text="payslip"), 403)
    assert "new holder" in refusal(request("POST", bot.hooks["@sam"], b"payslip"), 403)

    assert "trustChat" in refusal(bot.ask("sendMessage", chat_id=new, text="too early"), 403)
    if not any(map(of_type("notice"), updates)):
        updates += bot.take(of_type("notice"))
    [notice, *_] = (update["roost_event"] for update in filter(of_type("notice"), updates))
    assert notice["needs_trust"] and notice["chat"]["id"] == new and any(map(of_type("newIdentity"), updates))
    wait_for("the warning", lambda: "new holder" in bot.log.read_text())
    bot.call("trustChat", chat_id=new)
    bot.call("sendMessage", chat_id=new, text="welcome")
    holder.see("robot> welcome")
    assert "payslip" not in holder.printed()


def test_what_was_written_for_a_former_holder_fails_when_the_new_one_is_trusted(stage, bot):
    former = stage.terminal("carl")
    old = bot.call("sendMessage", chat_id="@carl", text="for the first")["chat"]["id"]
    former.see("for the first")
    former.leave()
    give_out_again(stage.node, "carl")
    holder = stage.terminal("carl-second")
    # The gateway learns of the release only when it sends.
    payslip = bot.call("sendMessage", chat_id=old, text="payslip")["message_id"]
    bot.take(needs_trust)
    bot.call("trustChat", chat_id="@carl")
    event = bot.take(of_type("notDelivered"))[-1]["roost_event"]
    assert event["message_id"] == payslip
    refusal(bot.ask("sendMessage", chat_id=event["chat"]["id"], text="payslip again"), 403)
    bot.call("sendMessage", chat_id="@carl", text="welcome")
    holder.see("robot> welcome")
    assert "payslip" not in holder.printed()


def test_a_file_that_waits_for_its_upload_is_reported_at_the_trust(stage, bot):
    former = stage.terminal("eve")
    bot.call("sendMessage", chat_id="@eve", text="for the first")
    former.see("for the first")
    # Her receipt is ahead of this. Without it, the next message would wait for a check of her name.
    former.write("robot", "I am the first eve")
    bot.take(with_text("I am the first eve"))
    former.leave()
    give_out_again(stage.node, "eve")
    stage.terminal("eve-second").write("robot", "I am the second eve")
    bot.take(needs_trust)
    stage.node.kill()
    stage.run("robot", "send", "@eve", "--file", __file__, "--timeout", 1, code=75)
    bot.call("trustChat", chat_id="@eve")
    assert "has not reached eve" in bot.take(of_type("notDelivered"))[-1]["roost_event"]["text"]
    stage.revive()


@pytest.mark.long
def test_alerts_that_the_outbox_had_no_room_for_do_not_reach_a_new_holder(stage, bot):
    former = stage.terminal("dan")
    bot.restart("--hook", "@dan").call("sendMessage", chat_id="@dan", text="for the first")
    former.see("for the first")
    former.leave()
    bot.kill()
    give_out_again(stage.node, "dan")
    holder = stage.terminal("dan-second")
    stage.node.kill()
    bot.start("--hook", "@dan")
    # The outbox takes 1,000 messages for one chat.
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda _: bot.call("sendMessage", chat_id="@dan", text="payslip"), range(1000)))
    request("POST", bot.hooks["@dan"], b"payslip in the spool").ok()
    stage.revive()
    bot.take(needs_trust)
    bot.call("trustChat", chat_id="@dan")
    stage.run("robot", "send", "@dan", "welcome")
    holder.see("robot> welcome")
    assert "payslip" not in holder.printed()


def test_a_group_that_bars_the_bot_refuses_its_messages_and_changes(bot, bob):
    bob.enter("/group hens robot", "welcome")
    group = bot.take(with_text("welcome"))[-1]["message"]["chat"]["id"]
    own = {"chat_id": group, "message_id": bot.call("sendMessage", chat_id=group, text="thanks")["message_id"]}
    bob.see("thanks")
    bob.enter("/admins-only on")
    wait_for("the rule", lambda: bot.ask("sendMessage", chat_id=group, text="barred").status == 403)
    bot.call("setMessageReaction", **own, reaction=[{"type": "emoji", "emoji": "👍"}])
    bob.enter("/remove robot")
    bot.take(lambda update: "left_chat_member" in update.get("message", {}))
    assert "no longer in the group" in refusal(bot.ask("deleteMessage", **own), 403)


def test_a_message_that_is_deleted_before_its_update_gives_one_event(bot, bob):
    bob.enter("regret")
    has_tick(bob, "regret")
    bob.enter("/delete", "after the regret")
    has_tick(bob, "after the regret")
    assert len([*filter(of_type("deleted"), bot.take(with_text("after the regret")))]) == 1


def test_a_message_that_fails_after_its_200_is_reported(stage, bot):
    leaving = stage.terminal("tom")
    chat = bot.call("sendMessage", chat_id="@tom", text="hello")["chat"]["id"]
    leaving.see("robot> hello")
    leaving.leave()
    stage.run("operator", "user", "delete", "tom", "--yes", "--data", stage.node.folder / "data")
    sent = bot.call("sendMessage", chat_id=chat, text="too late")
    *_, update = bot.take(lambda update: update.get("roost_event", {}).get("message_id") == sent["message_id"])
    assert (update["roost_event"]["type"], update["roost_event"]["chat"]["id"]) == ("notDelivered", chat)
    wait_for("the warning", lambda: "has not reached tom" in bot.log.read_text())
    assert "too late" not in bot.log.read_text()


def test_an_own_message_that_expires_is_reported_with_the_id_that_it_had(stage, bot):
    away = stage.terminal("lea")
    away.to("robot", "hello", "/disappear 1s")
    bot.take(of_type("info"))
    away.leave()
    sent = bot.call("sendMessage", chat_id="@lea", text="brief")["message_id"]
    assert bot.take(of_type("notDelivered"))[-1]["roost_event"]["message_id"] == sent


def give_out_without_chain(stage, name):
    """The nodes keep the chains of a name's last eight holders."""
    give_out_again(stage.node, name)
    for number in range(8):
        stage.terminal(f"{name}-later{number}").leave()
        give_out_again(stage.node, name)


def test_a_message_opens_after_the_release_of_its_author_s_name_and_is_not_the_new_holder_s(stage, bot):
    bot.kill()
    stage.run("mia", "send", "robot", "from the first", "--user", "mia", "--node", stage.node.url, "--register")
    give_out_again(stage.node, "mia")
    stage.terminal("mia-second").write("robot", "from the second")
    updates = bot.start().take(with_text("from the second"))
    [first] = (update["message"] for update in updates if with_text("from the first")(update))
    assert first["from"]["id"] != updates[-1]["message"]["from"]["id"]
    refusal(bot.ask("sendMessage", chat_id=first["chat"]["id"], text="for the first"), 400, 403)


def test_a_message_whose_author_is_gone_before_it_opens_waits_and_is_then_missed(stage, bot):
    bot.kill()
    stage.run("max", "send", "robot", "my first and last", "--user", "max", "--node", stage.node.url, "--register")
    give_out_without_chain(stage, "max")
    holder = stage.terminal("max-second")
    waiting = bot.start().take(of_type("waiting"))[-1]["roost_event"]
    assert waiting["from"]["username"] == "max"
    # Only a device that talks to the bot says that it lacks the message. Otherwise the gateway asks for five hours.
    holder.write("robot", "I am the second max")
    missed = bot.take(of_type("missed"))[-1]["roost_event"]
    assert (missed["message_id"], missed["from"]) == (waiting["message_id"], waiting["from"])
    assert waiting["from"]["id"] != bot.call("getChat", chat_id="@max")["id"]


def test_a_group_keeps_its_number_when_a_former_holder_has_written_there(stage, bot):
    stage.terminal("ned").write("robot", "I am the first ned")
    bot.take(with_text("I am the first ned"))
    bot.kill()
    give_out_again(stage.node, "ned")
    second = stage.terminal("ned-second")
    second.enter("/group larks robot", "my last words")
    second.see("✓ larks< my last words")
    give_out_without_chain(stage, "ned")
    stage.terminal("ned-third")
    chat = bot.start().take(of_type("waiting"))[-1]["roost_event"]["chat"]
    assert chat["id"] == bot.call("getChat", chat_id=chat["roost_address"])["id"]


def test_a_message_that_has_expired_on_the_nodes_is_missed(stage, bot):
    brief = stage.terminal("kim")
    brief.to("robot", "hello")
    has_tick(brief, "hello")
    bot.kill()
    brief.enter("/disappear 1s", "too brief")
    brief.see("expired")
    brief.enter("/disappear off", "afterwards")
    assert bot.start().take(of_type("missed"))[-1]["roost_event"]["chat"]["username"] == "kim"
