"""Alerts from common tools, and the secrets of a gateway."""

import base64
import json
import os
import signal
import stat
import subprocess
import sys
import urllib.parse

import pytest

from harness import nodes, packages, plaintext
from harness.http_client import request
from harness.operating import finish, run
from harness.waiting import wait_for

from .stage import of_type, refusal, upload

HOOKS = "--hook", "ops", "--hook", "@ann"
FIRING = {
    "status": "firing", "labels": {"alertname": "DiskFull", "host": "db1"}, "annotations": {"summary": "5 % left"}}


@pytest.fixture(scope="module")
def group(shared_bot, ann):
    return shared_bot.call("createGroup", name="Ops", members=["ann"], key="ops")["roost_address"]


@pytest.fixture
def hook(bot, group):
    """The address that writes to the group."""
    if "ops" not in bot.hooks:
        bot.restart(*HOOKS)
    return bot.hooks["ops"]


def post(hook, body):
    assert request("POST", hook, body).ok().text == "ok"


def expect_no_word_on_the_nodes(stage, *words):
    disks = list(plaintext.stored(stage.node.folder))
    # The name of a group is not encrypted, so this shows that the search can find something.
    assert plaintext.found(["Ops", *words], disks) == ["Ops"]


@pytest.mark.parametrize(("body", "text"), [
    (b"backup done: a=1&b=100%\n", "backup done: a=1&b=100%"),
    (b"<script>alert(1)</script> **bold**", "<script>alert(1)</script> **bold**"),
    (b"[1, 2]", "[1, 2]"),
    ({"text": "the text", "title": "no", "message": "no", "alerts": [FIRING]}, "the text"),
    ({"title": "[FIRING:1] Grafana", "message": "CPU", "alerts": [FIRING]}, "[FIRING:1] Grafana\nCPU"),
    ({"alerts": [FIRING], "attachments": [{"title": "no"}]}, "[FIRING] DiskFull\n5 % left\nhost=db1"),
    ({"attachments": [{"title": "Build 7", "text": "failed"}]}, "Build 7\nfailed"),
    (urllib.parse.urlencode({"payload": '{"text": "as a form"}'}).encode(), "as a form"),
], ids=range(8))
def test_a_hook_takes_the_first_text_that_it_finds(hook, ann, group, body, text):
    post(hook, body)
    ann.see(text=text, conversation=group)


def test_unknown_json_arrives_whole(hook, ann):
    body = {"job": "unknown-shape", "steps": [1, 2.5, True, None], "url": "https://ci.example/7"}
    post(hook, body)
    assert json.loads(ann.see_text_with("unknown-shape")) == body


def test_a_long_text_goes_as_a_file(hook, ann):
    text = "".join(f"line {number} of the log\n" for number in range(5000)).strip().encode()
    post(hook, text)
    assert ann.file("alert.txt") == text
    ann.see_text_with("line 0 of the log")


def test_each_hook_writes_to_its_own_conversation_and_opens_nothing_else(bot, hook, ann, group):
    post(bot.hooks["@ann"], {"text": "only for ann", "channel": "ops", "chat_id": group})
    assert ann.see(text="only for ann")["conversation"] == "robot"
    secret = hook.split("/")[-1]
    refusal(request("GET", hook), 404)
    refusal(request("POST", f"{bot.url}/bot{secret}/getUpdates"), 401)
    for wrong in secret[:-1], bot.token:
        refusal(request("POST", f"{bot.url}/hooks/{wrong}", b"never"), 404)
    refusal(request("POST", hook, b"never", headers={"Origin": "null"}), 403)


@pytest.mark.parametrize(("body", "reason"), [
    (b"", "empty"), (b" \n", "empty"), ("Grüße".encode("latin-1"), "UTF-8"),
    ({"message": "x", "attachments": [{"filename": "a", "base64": "?"}]}, "base64")], ids=range(4))
def test_a_bad_alert_is_refused(hook, body, reason):
    assert reason in refusal(request("POST", hook, body), 400)


def test_an_alert_survives_a_kill_while_the_node_is_away(stage, bot, hook, ann):
    stage.node.kill()
    post(hook, b"kept 1")
    bot.restart(*HOOKS)
    file = {"filename": "../kept.bin", "base64": base64.b64encode(b"\0kept").decode()}
    post(hook, {"message": "kept 2", "attachments": [file]})
    bot.kill()
    stage.revive()
    bot.start(*HOOKS)
    post(hook, b"kept 3")
    ann.see(text="kept 3")
    assert ann.file(ann.see_text_with("kept.bin")) == b"\0kept"
    texts = [event["text"] for event in ann.events(event="message", type="text")]
    assert [text for text in texts if text.startswith("kept")] == ["kept 1", "kept 2", "kept 3"]


def test_an_alert_for_a_group_that_the_account_has_left_is_refused(bot, ann):
    left = bot.call("createGroup", name="Left", members=["ann"], key="left")["roost_address"]
    bot.restart("--hook", left).call("leaveChat", chat_id=left)
    assert "no longer in the group" in refusal(request("POST", bot.hooks[left], b"nobody hears this"), 403)
    refusal(bot.ask("createGroup", name="Left", members=["ann"], key="left"), 400)


def test_a_form_gives_its_fields_and_its_files(bot, ann):
    upload(bot.restart(*HOOKS).hooks["@ann"], {"text": "from a form"}, ("file", "form.bin", b"\0form")).ok()
    assert ann.see(text="from a form") and ann.file("form.bin") == b"\0form"


def test_an_alert_that_never_becomes_a_message_is_reported(stage, bot):
    nodes.register(stage.node, "tom")
    bot.restart("--hook", "@tom")
    stage.run("operator", "user", "delete", "tom", "--yes", "--data", stage.node.folder / "data")
    post(bot.hooks["@tom"], b"too late for tom")
    wait_for("the warning", lambda: "has not reached tom" in bot.log.read_text())
    assert "too late" not in bot.log.read_text()
    assert "has not reached tom" in bot.take(of_type("notDelivered"))[-1]["roost_event"]["text"]


@pytest.mark.needs("prometheus-alertmanager")
def test_alertmanager_delivers_in_three_ways(stage, bot, hook, ann, group):
    summary = "quokka <b>disk</b> < 5 % & falling"
    receiver = {
        "name": "roost", "webhook_configs": [{"url": hook}],
        "slack_configs": [{"api_url": hook, "text": "by Slack: {{ .CommonAnnotations.summary }}"}],
        "telegram_configs": [{
            "api_url": bot.url, "bot_token": bot.token, "chat_id": bot.call("getChat", chat_id=group)["id"],
            "parse_mode": "HTML"}]}
    settings, address = stage.folder / "alertmanager.json", f"127.0.0.1:{next(stage.ports)}"
    settings.write_text(json.dumps({"route": {"receiver": "roost", "group_wait": "0s"}, "receivers": [receiver]}))
    manager = stage.spawn(
        "alertmanager.txt", "prometheus-alertmanager", f"--config.file={settings}", "--cluster.listen-address=",
        f"--storage.path={stage.folder / 'alertmanager'}", f"--web.listen-address={address}", stderr=subprocess.STDOUT)

    def is_taken():
        assert manager.poll() is None, (stage.folder / "alertmanager.txt").read_text()
        alert = {"labels": {"alertname": "Wombat"}, "annotations": {"summary": summary}}
        try:
            return request("POST", f"http://{address}/api/v2/alerts", [alert]).ok()
        except OSError:
            return None

    wait_for("Alertmanager", is_taken)
    ann.see(text=f"[FIRING] Wombat\n{summary}", conversation=group)
    assert "Wombat" in ann.see_text_with(f"by Slack: {summary}")
    assert "alertname = Wombat" in ann.see_text_with(f"summary = {summary}")
    manager.kill()
    expect_no_word_on_the_nodes(stage, "quokka", "Wombat")


def test_apprise_delivers_a_file_by_json_and_a_text_by_mattermost(stage, bot, hook, ann):
    file = stage.folder / "numbat-report.txt"
    file.write_text("the dugong is fine")
    address, secret = bot.url.removeprefix("http://"), hook.split("/")[-1]

    def notify(url, *words):
        variables = os.environ | {"PYTHONPATH": str(packages.install("bots")), "HOME": str(stage.folder)}
        run(sys.executable, "-c", "import apprise.cli; apprise.cli.main()", *words, url, env=variables)

    notify(f"json://{address}/hooks/{secret}", "--title", "Nightly", "--body", "platypus done", "--attach", file)
    ann.see(text="Nightly\nplatypus done")
    assert ann.file(file.name) == file.read_bytes()
    notify(f"mmost://{address}/{secret}", "--body", "echidna done")
    ann.see(text="echidna done")
    expect_no_word_on_the_nodes(stage, "numbat", "dugong", "platypus", "echidna")


def test_secrets_last_until_they_are_replaced(stage, bot, hook):
    token, hooks = bot.token, bot.hooks
    printed = stage.run("robot", "bot", "secrets").stdout
    assert all(each in printed for each in (bot.url, token, *hooks.values()))
    [stored] = (stage.folder / "robot").rglob("bot.json")
    assert stat.S_IMODE(stored.parent.stat().st_mode) == 0o700

    assert bot.kill(signal.SIGTERM) in (0, -signal.SIGTERM)
    bot.start("--hook", "@ann", "--hide-secrets").call("getMe")
    post(hooks["@ann"], b"hidden")
    refusal(request("POST", hooks["ops"], b"not served"), 404)
    assert not any(secret[-20:] in bot.log.read_text() for secret in (token, *hooks.values()))
    assert (bot.restart(*HOOKS).token, bot.hooks) == (token, hooks)

    bot.restart(*HOOKS, "--new-secrets").call("getMe")
    refusal(request("POST", f"{bot.url}/bot{token}/getMe"), 401)
    for old in hooks.values():
        refusal(request("POST", old, b"old secret"), 404)
    assert bot.token.split(":")[0] == token.split(":")[0]
    bot.restart("--hook", "ops", "--new-secrets")
    assert "@ann" not in stage.run("robot", "bot", "secrets").stdout


@pytest.mark.parametrize(("options", "code", "advice"), [
    (["--hook", "nowhere"], 1, "no group nowhere"), (["--hook", "@nobody"], 1, "no user nobody"),
    (["--listen", "here"], 64, "--listen")])
def test_a_wrong_start_says_what_to_do(bot, options, code, advice):
    bot.kill()
    result = finish(*bot.command(*options), code=code)
    assert advice in result.stderr and not result.stdout


def test_a_port_in_use_is_named(stage, bot):
    bot.kill()
    result = finish(*bot.command("--listen", stage.node.url.removeprefix("http://")), code=1)
    assert "--listen" in result.stderr and not result.stdout


def test_an_invitation_takes_the_place_of_register(stage):
    link = stage.run("operator", "invite", "--data", stage.node.folder / "data").stdout
    invited = stage.gateway("invited")
    invited.login = ["--user", "invited", "--invitation", next(word for word in link.split() if "#" in word)]
    assert invited.start().call("getMe")["username"] == "invited"
    invited.login = []
    assert invited.restart().call("getMe")["username"] == "invited"
    invited.kill()
