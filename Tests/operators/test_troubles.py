"""Commands name a trouble of a running node, and do not call it well."""

import itertools
import re
import shutil
import signal

import pytest

from harness import network
from harness.http_client import request
from harness.nodes import Cluster, Node, register
from harness.operating import admin_port, finish
from harness.waiting import wait_for
from media.stored import upload


def test_send_names_a_full_disk(roost, start_cluster, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    monkeypatch.setenv("ROOST_PASSWORD", "correct horse")
    [node] = start_cluster(1, slots=8).nodes
    for name in "ada", "bob":
        finish(roost, "chat", name, "--register", "--node", node.url)
    send = roost, "send", "bob", "hello", "--user", "ada", "--node", node.url
    finish(*send)
    node.kill()
    node.command += ["--free-bytes-min", "100000G"]
    node.start()
    # A busy machine needs longer to connect.
    seconds = (2 * 2 ** attempt for attempt in itertools.count())
    wait_for("the cause", lambda: "are full" in finish(*send, "--timeout", next(seconds), code=None).stderr)


def test_a_running_node_writes_a_deleted_identity_again_or_warns(roost, start_cluster):
    [node] = start_cluster(1, slots=8).nodes
    data = node.folder / "data"
    check = roost, "status", "--check", "--data", data
    # The second time, the first pass over the log is long over.
    for _ in range(2):
        for name in "identity.copy", "identity":
            (data / name).unlink()
        wait_for("the files", lambda: (data / "identity").exists() and (data / "identity.copy").exists())
    (data / "identity.new").mkdir()
    (data / "identity").unlink()
    wait_for("the problem", lambda: "cannot read" in finish(*check, code=None).stdout)
    (data / "identity.new").rmdir()
    wait_for("the file", (data / "identity").exists)
    node.kill()
    node.start()
    node.wait_until_ready()


def test_a_data_key_that_does_not_fit_the_log_fails_the_check_of_the_settings(roost, start_cluster, tmp_path):
    for name in "right", "other":
        finish(roost, "key", "new", tmp_path / name)
    [node] = start_cluster(1, [f"--data-key={tmp_path / 'right'}"], slots=8).nodes
    node.kill()
    settings = tmp_path / "roost.yaml"
    for key, data, code in ("right", "data", 0), ("other", "new", 0), ("other", "data", 1):
        settings.write_text(f"data: {node.folder / data}\ndata-key: {tmp_path / key}\n")
        result = finish(roost, "config", "check", "--config", settings, code=None)
        assert (bool(result.returncode), "contains this key" in result.stdout + result.stderr) == (code, code), result
    assert "contains this key" in finish(roost, "doctor", "--config", settings, code=1).stdout
    settings.write_text(f"data: {node.folder / 'data'}\n")
    # The node has got its key as a flag so far.
    assert "valid only if the node gets --data-key" in finish(roost, "config", "check", settings).stdout
    without_key = settings.read_text()
    settings.write_text(f"{without_key}data-key: {tmp_path / 'right'}\n")
    node.command = [word for word in node.command if not str(word).startswith("--data-key")] + ["--config", settings]
    node.start()
    node.wait_until_ready()
    settings.write_text(without_key)
    result = finish(roost, "config", "check", settings, code=None)
    assert result.returncode != 0 and "Error: data-key is not set" in result.stderr
    findings = finish(roost, "doctor", "--config", settings, code=1).stdout
    assert re.search("failed +settings +data-key is not set", findings)
    node.kill()
    node.command = ["env", f"ROOST_DATA_KEY={tmp_path / 'right'}", *node.command]
    node.start()
    node.wait_until_ready()
    (tmp_path / "variables").touch()
    finish(roost, "config", "check", settings)
    assert finish(roost, "config", "check", settings, "--env-file", tmp_path / "variables", code=None).returncode != 0


def test_the_check_of_the_settings_names_files_that_were_not_moved(roost, start_cluster, tmp_path):
    [node] = start_cluster(1, slots=8).nodes
    upload(node, register(node, "ada"))
    node.kill()
    data, settings = node.folder / "data", tmp_path / "roost.yaml"

    def check(lines):
        settings.write_text(f"data: {data}\n{lines}")
        result = finish(roost, "config", "check", settings, code=None)
        return result.returncode != 0, "files are not in" in result.stderr

    elsewhere = f"media-data: {tmp_path / 'disk'}"
    assert (check(""), check(elsewhere)) == ((False, False), (True, True))
    (data / "media").rename(tmp_path / "disk")
    assert (check(""), check(elsewhere)) == ((False, True), (False, False))
    (data / "media").symlink_to(tmp_path / "disk")
    assert check("") == (False, False)
    # A start writes the records into an empty folder. Deleted files leave only theirs too.
    shutil.copytree(tmp_path / "disk", tmp_path / "records", ignore=shutil.ignore_patterns("?" * 64))
    assert check(f"media-data: {tmp_path / 'records'}") == (True, True)
    (data / "media").unlink()
    assert check(f"media-data: {tmp_path / 'records'}") == (False, False)
    assert "more than its disk has" in finish(roost, "config", "check", "--free-bytes-min", "900T", settings).stderr


def test_doctor_follows_the_settings_that_send_people_to_the_cluster(roost, start_cluster, tmp_path):
    [node] = start_cluster(1, slots=8).nodes
    address, settings = node.url.removeprefix("http://"), tmp_path / "roost.yaml"
    with network.free_ports() as former, network.free_ports() as port, Cluster(roost, 1, port, slots=8) as other:
        for setting, text in [
            (f"public-url: {node.url}", f"{node.url} leads to this cluster"),
            (f"public-url: http://127.0.0.1:{former}", "Connection refused"),
            (f"public-url: https://{address}", "the TLS handshake failed"),
            (f"public-url: http://127.0.0.1:{admin_port(node)}", "it is no client port"),
            (f"client-advertise: 127.0.0.1:{port}", f"{other.nodes[0].url}: no node of this cluster"),
            (f"advertise: 127.0.0.1:{former}", f"advertise has port {former} of this host"),
        ]:
            settings.write_text(f"data: {node.folder / 'data'}\nlisten: {address}\n{setting}\n")
            assert text in finish(roost, "doctor", "--config", settings, code=None).stdout


def test_a_node_that_the_others_cannot_dial_is_not_ready(roost, start_cluster):
    first, second, node = start_cluster(3, slots=8).nodes

    def ask(asked, *words, code=None):
        return finish(roost, *words, "--data", asked.folder / "data", code=code).stdout

    command = node.command
    with network.free_ports() as nowhere:
        node.kill()
        links = (node.folder / "log").read_text().count("link up")
        node.command = [*command, "--advertise", f"127.0.0.1:{nowhere}"]
        node.start()
        node.wait_until_ready("/livez")
        wait_for("its own links", lambda: (node.folder / "log").read_text().count("link up") >= links + 2)
        reason = f"have not connected to this one at 127.0.0.1:{nowhere}"
        wait_for("the reason", lambda: reason in request("GET", node.url + "/readyz").text)
        wait_for("the hint", lambda: f"check its advertise (127.0.0.1:{nowhere})" in ask(first, "status", "--check"))
        assert [request("GET", one.url + "/readyz").status for one in (first, node)] == [200, 503]
        assert "no user is served through n2" in ask(node, "status", "--check", code=2)
        for asked in first, second, node:
            assert "n1 must not stop" in ask(asked, "node", "safe-to-stop", "n1", code=1)
        assert "n2 can stop" in ask(first, "node", "safe-to-stop", "n2")
        assert "is cut off: ask another" in ask(node, "node", "safe-to-stop", "n2", code=1)
        second.kill()
        said = wait_for("the absence", lambda: re.search(".*n1 is not running.*", ask(node, "status", "--check")))
        assert "everybody is served" not in said[0]
        second.start()
    node.kill()
    node.command = command
    node.start()
    node.wait_until_ready()
    register(node, "ada")


def test_a_node_survives_that_another_advertises_its_address(roost, start_cluster):
    first, victim, node = start_cluster(3, slots=8).nodes
    for one in victim, node, node:
        one.kill(signal.SIGTERM)
        one.start()
        one.wait_until_ready()
    node.kill()
    node.command += ["--advertise", victim.command[victim.command.index("--peer-listen") + 1]]
    node.start()
    wait_for("the wrong link", lambda: victim.process.poll() is not None or re.search(
        r"is node \S+, not", (first.folder / "log").read_text()))
    assert victim.process.poll() is None and not (victim.folder / "data/refused").exists()
    register(victim, "ada")


def test_doctor_knows_the_address_of_a_restored_cluster_and_what_opens_it(roost, start_cluster, tmp_path):
    [node] = start_cluster(1, slots=8).nodes
    settings, data = tmp_path / "roost.yaml", node.folder / "data"
    settings.write_text(f"data: {data}\nlisten: {node.url.removeprefix('http://')}\npublic-url: {node.url}\n")
    finish(roost, "backup", tmp_path / "backups", "--pace", 100, "--data", data)
    node.kill()
    shutil.rmtree(data)
    node.start()
    node.wait_until_ready("/livez")
    finish(roost, "restore", tmp_path / "backups", "--expect", 1, "--closed", "--data", data)
    said = finish(roost, "doctor", "--config", settings, code=None).stdout
    assert f"{node.url} leads to this cluster" in said and "`roost reopen`" in said


@pytest.mark.parametrize("end", [signal.SIGKILL, signal.SIGTERM])
def test_doctor_warns_of_an_absent_member_that_has_no_slots(roost, start_cluster, tmp_path, end):
    [node] = start_cluster(1, slots=8).nodes
    settings, data = tmp_path / "roost.yaml", node.folder / "data"
    settings.write_text(f"data: {data}\n")
    finish(roost, "rebalance", "pause", "--data", data)
    with network.free_ports() as port:
        other = Node(roost, tmp_path, 1, port, f"127.0.0.1:{admin_port(node) - 1}", [])
        other.start()
        try:
            wait_for("the node", lambda: "n1 waits" in finish(roost, "status", "--data", data).stdout)
            finish(roost, "add", "n1", "--yes", "--detach", "--data", data)
        finally:
            other.kill(end)
    line = wait_for("the absence", lambda: re.search(
        "(?m)^.*n1 (does not answer|was stopped)", finish(roost, "doctor", "--config", settings, code=None).stdout))
    assert line[0].startswith("warning")
