"""Unchanged libraries for Telegram talk to a person in a real browser."""

import contextlib
import os
import pathlib
import subprocess
import sys
import types

import pytest

from harness import build, packages, plaintext
from harness.gateway import Gateway
from harness.http_client import request
from harness.operating import run

LIBRARIES = packages.install("bots")
PROGRAMS = pathlib.Path(__file__).with_name("programs")
SAMPLE = build.ROOT / "Sources/Samples/python-bot/bot.py"


@pytest.fixture(scope="module")
def gateway(shared_world, roost, port):
    with Gateway.of_new_user(roost, shared_world.folder, "robot", shared_world.nodes, port + 50) as gateway:
        yield gateway.start()


@pytest.fixture(scope="module")
def mira(shared_world, gateway):
    """She has the chat of a group with the bot on her screen."""
    mira = shared_world.person("mira")
    mira.make_group("Bot garden", types.SimpleNamespace(name="robot"))
    gateway.take(lambda update: "new_chat_members" in update.get("message", {}))
    return mira


@contextlib.contextmanager
def running(program, gateway):
    """The libraries log what they cannot read and go on, so the program must print nothing."""
    gateway.call("deleteWebhook", drop_pending_updates=True)
    variables = {"PYTHONPATH": str(LIBRARIES), "BASE": gateway.url, "TOKEN": gateway.token}
    log = gateway.log.with_name("program.txt")
    with log.open("wb") as output, subprocess.Popen(
            [sys.executable, program], env=variables, stdout=output, stderr=output) as process:
        try:
            yield
        finally:
            process.kill()
            print(log.read_text())
    assert log.read_text() == ""


@pytest.mark.parametrize("library", ["telegram", "aiogram", "telebot"])
def test_a_library_replies_reacts_and_returns_a_file(world, gateway, mira, library):
    text, name, content = f"kumquat für {library}", f"Plän {library}.pdf", f"tamarind {library}\r\n".encode() * 9000
    with running(PROGRAMS / f"with_{library}.py", gateway):
        mira.say(text)
        mira.see(f".msg:has(.quote:has-text('{text}'))", f"mira said {text.upper()}")
        mira.see(f".mine:has-text('{text}') .eggs", "👍")
        mira.attach({"name": name, "mimeType": "application/pdf", "buffer": content})
        mira.say("")
        with mira.page.expect_download() as download:
            mira.push(f"Save back {name}")
        assert download.value.path().read_bytes() == content[::-1]
    disks = [place for node in world.nodes for place in plaintext.stored(node.folder)]
    # The name of a group is not encrypted, so this shows that the search can find something.
    words = ["Bot garden", "kumquat", "KUMQUAT", "tamarind", "tamarind"[::-1], name]
    assert plaintext.found(words, disks) == ["Bot garden"]


def test_the_sample_answers_ping(world, gateway, mira):
    with running(SAMPLE, gateway):
        mira.say("/ping")
        mira.see(".msg:has(.quote:has-text('/ping'))", "pong")


def test_markup_in_an_alert_stays_text(world, gateway, mira):
    alert = "<img src=x onerror=alert(1)><b>down</b> [click](javascript:alert(1))"
    request("POST", gateway.restart("--hook", "bot garden").hooks["bot garden"], alert.encode()).ok()
    shown = mira.see(".bubble > p", "onerror")
    assert shown.inner_text() == alert and shown.locator("img, b, a").count() == 0


@pytest.mark.long
def test_the_sample_has_the_types_of_its_library(tmp_path):
    path = os.pathsep.join(map(str, [packages.install("lint"), LIBRARIES]))
    run(sys.executable, "-m", "mypy", "--strict", "--config-file=", "--cache-dir", tmp_path, SAMPLE,
        env={"PYTHONPATH": path})
