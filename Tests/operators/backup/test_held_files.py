"""Pictures and the files of chat backups outlive their uploads, also after older records and a late restore."""

import datetime
import hashlib
import signal

import pytest

from harness import nodes
from harness.http_client import request
from harness.operating import finish
from media.stored import File, open_losses, start, upload
from released.samples.clock import Clock
from released.samples.terminal import Terminal

from .followed_site import PASSWORD, Site


@pytest.fixture
def site(roost, port):
    with Site(roost, port) as site:
        site.begin(1)
        yield site


def records(node):
    return {path: path.read_bytes() for path in node.folder.glob("data/media*/??/*.info")}


def put_back(node, older):
    node.kill(signal.SIGTERM)
    for path, content in older.items():
        assert path.read_bytes() != content
        path.write_bytes(content)
    start(node)


def show(node, file):
    request("PATCH", node.url + "/v1/me", {"avatar": file.id}, token=file.token).ok()


def restore_two_months_later(site):
    clock = Clock(datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=60), site.folder).command()
    site.start(1)
    site.node.kill()
    site.node.command = [*clock, *site.node.command, "--clock-jump-wait-seconds", "0"]
    site.node.start()
    site.wait_until_ready("/livez")
    finish(*clock, site.roost, "restore", site.backups, "--expect", 1, "--data", site.node.folder / "data")
    site.wait_until_ready()


@pytest.mark.needs("libfaketime")
def test_chats_and_a_picture_outlast_older_records_and_a_restore_two_months_later(site):
    login = ["--register", "--password", PASSWORD, "--node", site.node.url]
    photo = nodes.random_file(site.folder, 1000)
    bobby = Terminal(site, "bobby", *login)
    bobby.see("connected to")
    alice = Terminal(site, "alice", *login)
    alice.see("connected to")
    alice.to("bobby", f"/send {photo}")
    bobby.has("alice", photo.name)
    alice.leave()
    bobby.leave()
    picture = upload(site.node, nodes.register(site.node, "carol"))
    older = records(site.node)
    code = site.new_code()
    show(site.node, picture)
    plain = upload(site.node, picture.token)
    put_back(site.node, older)
    site.ask("backup", site.backups, "--pace", 100)
    digest = hashlib.sha256(photo.read_bytes()).hexdigest()
    photo.unlink()

    restore_two_months_later(site)
    picture.token = plain.token = nodes.register(site.node, "david")
    assert (plain.get(site.node).status, picture.get(site.node).body) == (404, picture.content)
    site.recovery("use", device="alice-next", input=code + "\n")
    alice = Terminal(site, "alice-next")
    alice.see("connected to")
    assert alice.save("bobby", photo.name) == digest
    assert not open_losses(site.node)


def test_deletions_end_the_holds_that_older_records_have_got_back(site):
    node = site.node
    alice, bobby = nodes.register(node, "alice"), nodes.register(node, "bobby")
    shared, picture = upload(node, alice), upload(node, bobby)
    older = records(node)
    File(shared.id, shared.content, bobby, "").begin(node).send(node)
    show(node, picture)
    put_back(node, older)
    for file in shared, picture:
        request("DELETE", f"{node.url}/v1/media/{file.id}", token=file.token).ok()
        assert file.get(node).body == file.content
    request("DELETE", f"{node.url}/v1/media/{shared.id}", token=bobby).ok()
    site.ask("user", "delete", "bobby", "--yes")
    assert not shared.path(node).exists() and not picture.path(node).exists()
    put_back(node, older)
    assert shared.get(node).status == 404
