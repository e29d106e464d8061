"""The methods of the Bot API, and their refusals."""

import datetime
import shutil
import time
import urllib.parse

import pytest

from harness import build, nodes
from harness.http_client import request
from harness.waiting import wait_for
from released.samples.clock import Clock

from .stage import download, refusal, upload, with_text

FORM = {"Content-Type": "application/x-www-form-urlencoded"}
TEXT_BYTES_MAX = 50 * 1024
# It has the word Secret as its camera and its city.
PHOTO = (build.ROOT / "Tests/web/app/samples/place.heic").read_bytes()


def received(bot, ann, text):
    ann.send("robot", text)
    return bot.take(with_text(text))[-1]["message"]


def test_the_bot_knows_itself_and_has_no_webhook(bot):
    me = bot.call("getMe")
    assert (me["username"], me["is_bot"], me["id"]) == ("robot", True, int(bot.token.split(":")[0]))
    assert bot.call("getWebhookInfo")["url"] == ""
    assert bot.call("deleteWebhook") is True


def test_options_come_in_four_ways(bot, ann):
    def options(way):
        return {"chat_id": "@ann", "text": f"{way} 1+1 & 100% = \"ü\" 🐓\r\nend"}

    url = bot.address("sendMessage")
    request("GET", f"{url}?{urllib.parse.urlencode(options('query'))}").ok()
    request("POST", url, urllib.parse.urlencode(options("form")).encode(), headers=FORM).ok()
    upload(url, options("multipart")).ok()
    request("POST", url, options("JSON")).ok()
    for way in "query", "form", "multipart", "JSON":
        ann.see(text=options(way)["text"], conversation="robot")


def test_a_chat_has_a_number_a_name_and_for_a_group_an_id(bot, ann):
    person, made = bot.call("getChat", chat_id="@ann"), bot.call("createGroup", name="Hens", members=["ann"], key="a")
    assert (person["type"], person["username"]) == ("private", "ann")
    assert bot.call("getChat", chat_id=made["id"])["title"] == "Hens"
    bot.call("sendMessage", chat_id=made["id"], text="by the group's number")
    group = ann.see(text="by the group's number")["conversation"]
    for chat, conversation in (person["id"], "robot"), (str(person["id"]), "robot"), (group, group):
        sent = bot.call("sendMessage", chat_id=chat, text=f"to {chat!r}")
        assert (sent["text"], sent["chat"]["id"]) == (f"to {chat!r}", (made if chat == group else person)["id"])
        ann.see(text=f"to {chat!r}", conversation=conversation)
    assert received(bot, ann, "from a number")["from"]["id"] == person["id"]


@pytest.mark.parametrize(("mode", "written", "shown"), [
    ("HTML", "<b>disk</b> &lt; 5 %", "disk < 5 %"),
    ("HTML", '<a href="https://wiki.example/?a=1&amp;b=2">runbook</a>', "runbook (https://wiki.example/?a=1&b=2)"),
    ("MarkdownV2", r"*load* is 0\.5 \(C:\\\)", r"*load* is 0.5 (C:\)"),
    (None, r"<b>as</b> *it* is\.", r"<b>as</b> *it* is\."),
])
def test_texts_are_plain(bot, ann, mode, written, shown):
    assert bot.call("sendMessage", chat_id="@ann", text=written, parse_mode=mode)["text"] == shown
    ann.see(text=shown)


def test_options_for_the_look_have_no_effect(bot, ann):
    bot.call("sendMessage", chat_id="@ann", text="quiet", disable_notification=True,
             link_preview_options={"is_disabled": True}, entities=[{"type": "bold", "offset": 0, "length": 5}])
    ann.see(text="quiet")
    assert bot.call("sendChatAction", chat_id="@ann", action="typing") is True


def test_a_reply_names_its_message_in_both_ways(bot, ann):
    first = bot.call("sendMessage", chat_id="@ann", text="question")["message_id"]
    bot.call("sendMessage", chat_id="@ann", text="new way", reply_parameters={"message_id": first})
    bot.call("sendMessage", chat_id="@ann", text="old way", reply_to_message_id=first)
    assert ann.see(text="new way")["replyTo"] == ann.see(text="old way")["replyTo"] == ann.see(text="question")["id"]


def test_an_own_message_is_edited_reacted_to_and_deleted(bot, ann):
    message = {"chat_id": "@ann", "message_id": bot.call("sendMessage", chat_id="@ann", text="draft")["message_id"]}
    number = ann.see(text="draft")["id"]
    assert bot.call("editMessageText", **message, text="<i>final</i>", parse_mode="HTML")["text"] == "final"
    ann.see(event="changed", id=number, text="final")
    bot.call("setMessageReaction", **message, reaction=[{"type": "emoji", "emoji": "👍"}])
    ann.see(event="changed", id=number, reactions={"robot": "👍"})
    bot.call("setMessageReaction", **message, reaction=[])
    ann.wait("no reaction", lambda: not ann.events(id=number)[-1].get("reactions"))
    assert bot.call("deleteMessage", **message) is True
    ann.see(event="changed", id=number, type="deleted")


def test_a_message_of_another_person_or_chat_is_not_changed(bot, ann):
    hers, own = received(bot, ann, "hers")["message_id"], bot.call("sendMessage", chat_id="@ann", text="stays")
    group = bot.call("createGroup", name="Owls", members=["ann"], key="b")["id"]
    for chat, number in ("@ann", hers), (group, own["message_id"]), ("@ann", 10**9):
        refusal(bot.ask("editMessageText", chat_id=chat, message_id=number, text="changed"), 400)
        refusal(bot.ask("deleteMessage", chat_id=chat, message_id=number), 400)
    refusal(bot.ask("sendMessage", chat_id=group, text="changed", reply_to_message_id=hers), 400)
    bot.call("sendMessage", chat_id="@ann", text="after the refusals")
    ann.see(text="after the refusals")
    assert not ann.events(text="changed") and not ann.events(event="changed", id=ann.see(text="stays")["id"])


def test_a_document_keeps_each_byte_and_its_caption_is_the_reply(bot, ann):
    content = b"\r\n--roost\r\n" + nodes.RANDOM.randbytes(100_000) + b"\r\n"
    first = bot.call("sendMessage", chat_id="@ann", text="the plan?")["message_id"]
    fields = {"chat_id": "@ann", "caption": "<b>here</b>", "parse_mode": "HTML", "reply_to_message_id": first}
    sent = upload(bot.address("sendDocument"), fields, ("document", "Plän 1.bin", content)).ok().json()["result"]
    assert ann.file("Plän 1.bin") == content == download(bot, sent["document"]["file_id"])
    assert ann.see(text="here")["replyTo"] == ann.see(text="the plan?")["id"]


def test_a_photo_loses_its_place_only_with_send_photo(bot, ann):
    upload(bot.address("sendPhoto"), {"chat_id": "@ann"}, ("photo", "clean.heic", PHOTO)).ok()
    upload(bot.address("sendDocument"), {"chat_id": "@ann"}, ("document", "whole.heic", PHOTO)).ok()
    assert b"ftyp" in ann.file("clean.heic") and b"Secret" not in ann.file("clean.heic")
    assert ann.file("whole.heic") == PHOTO


def test_a_photo_arrives_as_a_document_and_goes_on_by_its_id(stage, bot, ann):
    (stage.folder / "hers.heic").write_bytes(PHOTO)
    ann.send("robot", "--keep-metadata", "--file", stage.folder / "hers.heic")
    file = bot.take(lambda update: "document" in update.get("message", {}))[-1]["message"]["document"]
    assert (file["file_name"], file["file_size"], download(bot, file["file_id"])) == ("hers.heic", len(PHOTO), PHOTO)
    for count, (method, option) in enumerate([("sendDocument", "document"), ("sendPhoto", "photo")], 1):
        bot.call(method, chat_id="@ann", **{option: file["file_id"]})
        saved = ann.wait(method, lambda count=count: ann.events(event="saved", text="hers.heic")[count - 1:])[0]
        with open(saved["path"], "rb") as copy:
            assert (b"Secret" in copy.read()) == (method == "sendDocument")
    path = bot.call("getFile", file_id=file["file_id"])["file_path"]
    refusal(request("GET", f"{bot.url}/file/bot1:wrong/{path}"), 401)


def test_an_earlier_copy_of_the_directory_gives_no_id_to_another_file(stage, ann):
    def send(name):
        return upload(bot.address("sendDocument"), {"chat_id": "@ann"}, ("document", name, b"x")).ok().json()["result"]

    bot = stage.gateway("copied").start()
    bot.call("getChat", chat_id="@ann")
    bot.kill()
    shutil.copytree(stage.folder / "copied", stage.folder / "copy")
    bot.start()
    menu = send("menu.txt")
    bot.kill()
    shutil.rmtree(stage.folder / "copied")
    shutil.move(stage.folder / "copy", stage.folder / "copied")
    wait_for("a later second", lambda: time.time() > menu["date"] + 3)
    bot.start()
    payslip = send("payslip.txt")
    assert payslip["message_id"] > menu["message_id"]
    stale = menu["document"]["file_id"].replace(str(menu["message_id"]), str(payslip["message_id"]))
    assert "no file" in refusal(bot.ask("sendDocument", chat_id="@ann", document=stale), 400)


def test_a_repeated_key_gives_the_same_group_also_after_a_kill(bot, ann):
    order = {"name": "Order 7", "members": ["ann"], "key": "order-7"}
    first = bot.call("createGroup", **order)["id"]
    assert bot.call("createGroup", **order)["id"] == first
    assert bot.restart().insist("createGroup", **order)["id"] == first
    assert bot.call("createGroup", **order | {"key": "order-8"})["id"] != first


def test_the_last_admin_leaves_after_its_last_words_and_passes_the_role_on(bot, ann):
    group = bot.call("createGroup", name="Done", members=["ann"], key="c")["id"]
    bot.call("sendMessage", chat_id=group, text="last words")
    assert bot.call("leaveChat", chat_id=group) is True
    ann.see(text="last words")
    ann.see_text_with("robot made ann an admin")
    ann.see_text_with("robot left")
    assert bot.call("leaveChat", chat_id=bot.call("createGroup", name="Alone", members=[], key="e")["id"]) is True
    for chat in "@ann", group:
        refusal(bot.ask("leaveChat", chat_id=chat), 400)


@pytest.mark.parametrize(("method", "options", "named"), [
    ("sendMessage", {"chat_id": "@ann", "text": "x", "reply_markup": {"inline_keyboard": []}}, "reply_markup"),
    ("sendMessage", {"chat_id": "@ann"}, "text"),
    ("sendMessage", {"chat_id": "@ann", "text": ""}, "empty"),
    ("sendMessage", {"text": "x"}, "chat_id"),
    ("sendMessage", {"chat_id": 12, "text": "x"}, "chat"),
    ("sendMessage", {"chat_id": "@nobody", "text": "x"}, "chat"),
    ("sendMessage", {"chat_id": "~5f0c2a91d3e4b687", "text": "x"}, "group"),
    ("sendMessage", {"chat_id": "@ann", "text": "x", "parse_mode": "LaTeX"}, "parse_mode"),
    ("sendMessage", {"chat_id": "@ann", "text": "x", "reply_parameters": "{"}, "reply_parameters"),
    ("sendDocument", {"chat_id": "@ann"}, "document"),
    ("sendDocument", {"chat_id": "@ann", "document": "/etc/hostname"}, "file"),
    ("getFile", {"file_id": "none"}, "file"),
    ("getUpdates", {"offset": "first"}, "offset"),
    ("getUpdates", {"timeout": 2**80}, "timeout"),
    ("createGroup", {"name": "Bad", "members": "ann", "key": "d"}, "members"),
])
def test_a_wrong_option_is_refused_by_name(bot, ann, method, options, named):
    assert named in refusal(bot.ask(method, **options), 400)


def test_a_reaction_is_one_emoji(bot, ann):
    number = bot.call("sendMessage", chat_id="@ann", text="react here")["message_id"]
    two = [{"type": "emoji", "emoji": emoji} for emoji in "👍🔥"]
    for reaction in two, [{"type": "custom_emoji", "custom_emoji_id": "1"}]:
        answer = bot.ask("setMessageReaction", chat_id="@ann", message_id=number, reaction=reaction)
        assert "reaction" in refusal(answer, 400)


@pytest.mark.parametrize(("kind", "body"), [
    ("application/json", b'{"chat_id": '), ("application/json", b"[]"), ("application/json", b"[" * 100_000),
    (FORM["Content-Type"], b"chat_id=@ann&text=%ff"), ("multipart/form-data; boundary=x", b"--x\r\n"),
    ("multipart/form-data", b"x")], ids=range(6))
def test_a_broken_body_is_refused(bot, kind, body):
    refusal(request("POST", bot.address("sendMessage"), body, headers={"Content-Type": kind}), 400)


def test_a_wrong_token_an_unknown_method_and_a_web_page_are_refused(bot):
    for token in "", bot.token[:-1], bot.token + "x", "1" + bot.token:
        refusal(request("POST", f"{bot.url}/bot{token}/getMe"), 401)
    refusal(request("POST", f"{bot.url}/bot1:wrong/setWebhook"), 401)
    assert "setWebhook" in refusal(bot.ask("setWebhook"), 404)
    refusal(request("POST", bot.address("getMe"), headers={"Origin": "https://shop.example"}), 403)
    assert bot.log.read_text().count(bot.token[:-1].split(":")[1]) == 1


def test_a_text_has_at_most_50_kib(bot, ann):
    longest = "ü" * (TEXT_BYTES_MAX // 2 - 50)
    bot.call("sendMessage", chat_id="@ann", text=longest)
    ann.see(text=longest)
    refusal(bot.ask("sendMessage", chat_id="@ann", text=longest + "x" * 101), 400, 413)


def test_without_a_node_a_text_waits_and_a_file_or_a_new_chat_is_refused(stage, bot, ann):
    nodes.register(stage.node, "newcomer")
    bot.call("sendMessage", chat_id="@ann", text="before the outage")
    ann.see(text="before the outage")
    stage.node.kill()
    bot.call("sendMessage", chat_id="@ann", text="waits")
    bot.restart().call("sendMessage", chat_id="@ann", text="waits too")
    fields = {"chat_id": "@ann", "caption": "never"}
    refusal(upload(bot.address("sendDocument"), fields, ("document", "never", b"x")), 503)
    refusal(bot.ask("sendMessage", chat_id="@newcomer", text="never"), 503)
    stage.revive()
    bot.restart().call("sendMessage", chat_id="@ann", text="after the outage")
    ann.see(text="after the outage")
    texts = [event["text"] for event in ann.events(event="message")]
    assert texts[texts.index("before the outage") + 1:] == ["waits", "waits too", "after the outage"]


@pytest.mark.long
@pytest.mark.needs("libfaketime")
def test_an_edit_has_15_minutes_and_a_deletion_48_hours(stage, ann):
    bot = stage.gateway("late").start()
    first, second = (bot.call("sendMessage", chat_id="@ann", text=f"old {count}")["message_id"] for count in (1, 2))
    ann.see(text="old 2")
    # The gateway would learn the right time from the node.
    stage.node.kill()
    program = bot.program

    def after(**time):
        clock = Clock(datetime.datetime.now(datetime.UTC) + datetime.timedelta(**time), stage.folder)
        bot.kill()
        bot.program = [*clock.command(), *program]
        return bot.start()

    after(minutes=10).call("editMessageText", chat_id="@ann", message_id=first, text="in time")
    refusal(after(minutes=16).ask("editMessageText", chat_id="@ann", message_id=first, text="late"), 400)
    after(hours=47).call("deleteMessage", chat_id="@ann", message_id=first)
    refusal(after(hours=49).ask("deleteMessage", chat_id="@ann", message_id=second), 400)
    bot.kill()
