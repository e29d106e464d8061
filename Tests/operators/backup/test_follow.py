"""`roost backup --follow` saves the changes between backups, and a restore replays them."""

import datetime
import json
import shutil

import pytest

from harness import build, nodes, people
from harness.http_client import request
from harness.memory_s3 import MemoryS3
from harness.operating import admin_request, finish
from harness.waiting import wait_for
from operators.restored.letters import Letters, LostLetters
from released.samples.terminal import Terminal

from .followed_site import PASSWORD, Site

# Every later release must restore this target. Never write it again.
SAMPLE = build.ROOT / "Tests/released/changes-1"


@pytest.fixture
def site(roost, port):
    with Site(roost, port) as site:
        yield site


@pytest.mark.needs("chromium", "chromium-headless-shell")
def test_what_was_ended_stays_ended_when_all_disks_are_lost(own_network, site):
    site.begin(3)
    finish(site.roost, "key", "new", site.folder / "key")
    site.target += ["--key", site.folder / "key"]
    tokens = {name: nodes.register(site.node, name) for name in ["disabled", "deleted", "released", "stays"]}
    login = {"name": "stays", "password": PASSWORD}
    stolen = request("POST", site.node.url + "/v1/sessions", login).ok().json()["token"]
    sender = people.PlainClient("sender", site.node)
    with sender.socket:
        for name in tokens:
            sender.write({"send": {"to": name, "stream": "1", "n": "1", "body": "cGF5c2xpcA=="}})
            sender.read_until(b'"sent"')
    letters, lost = Letters(site), LostLetters(site)
    old_code = site.new_code("--register")
    site.follow()
    letters.write()
    lost.write()
    assert "changes.lock" in site.ask("backup", *site.target, "--follow", code=75).stderr

    for words in ["disable", "disabled"], ["delete", "deleted", "--yes"], ["delete", "released", "--yes"]:
        site.ask("user", *words)
    site.ask("user", "release", "released", "--yes")
    successor = nodes.register(site.node, "released")
    site.stop_following()
    site.nodes[1].kill()
    request("DELETE", site.node.url + "/v1/sessions", token=stolen).ok()
    new_code = site.new_code()
    alice = Terminal(site, "alice")
    bobby = Terminal(site, "bobby", "--register", "--password", PASSWORD, "--node", site.node.url)
    bobby.see("connected to")
    alice.enter("/group hens bobby stays")
    [hens] = [each["group"] for each in site.get(tokens["stays"], "/v1/groups")["groups"]]
    alice.to(hens, "/remove stays")
    alice.leave()
    bobby.leave()
    site.ask("sign-up", "closed")
    site.follow()
    assert site.series() == 1
    assert "Changes are saved to" in site.ask("status").stdout
    assert "\nroost_backup_lag_seconds " in admin_request(site.node, "/metrics")
    site.stop_following()
    assert not any(b"disabled" in file.read_bytes() for file in site.backups.iterdir())

    assert site.restore("--closed")["groups"] == 2
    assert site.status(successor) == 503
    letters.write_without_nodes()
    assert "disabled" in site.ask("audit").stdout
    site.ask("user", "delete", "sender", "--yes")
    site.ask("reopen")
    site.wait_until_ready()
    assert {name for name, state in site.users().items() if state != "active"} == {"disabled", "deleted", "sender"}
    tokens |= {"stolen": stolen, "successor": successor}
    assert {name for name, token in tokens.items() if site.status(token) == 200} == {"stays", "successor"}
    waiting = [json.loads(site.ask("queue", "show", name, "--json").stdout) for name in ["stays", "released"]]
    assert [each["messages"] for each in waiting] == [1, 0]
    assert site.get(tokens["stays"], "/v1/groups")["groups"] == []
    assert request("POST", site.node.url + "/v1/users", {"name": "late", "password": PASSWORD}).status == 403
    assert "not the recovery code" in site.recovery("use", device="thief", input=old_code + "\n", code=1).stderr
    alice, bobby = Terminal(site, "alice"), Terminal(site, "bobby")
    alice.write(hens, "We are back.")
    bobby.has(hens, "We are back.")
    letters.expect_each_once()
    lost.expect_marks()
    alice.leave()
    site.recovery("save")
    site.recovery("use", device="next", input=new_code + "\n")


def test_a_target_that_has_lost_only_changes_is_noticed_without_the_follower(site):
    site.begin(1)
    site.ask("backup", site.folder / "another disk")
    site.follow()
    site.stop_following()
    older = shutil.copytree(site.backups, site.folder / "older")
    nodes.register(site.node, "alice")
    site.follow()
    site.stop_following()
    site.ask("backup", "prune", site.backups)
    assert "at another path: it lacks what the follower" in site.ask("backup", "prune", older).stderr
    shutil.rmtree(site.backups)
    (site.folder / "another disk").rename(site.backups)
    site.ask("backup", "prune", site.backups)
    shutil.rmtree(site.backups)
    older.rename(site.backups)
    lost = "has lost what the follower saved last"
    assert lost in site.ask("backup", "prune", site.backups, code=2).stderr
    assert lost in str(site.overview()["problems"])
    assert lost in site.ask("backup", site.backups).stderr
    assert lost not in site.ask("backup", site.backups).stderr


def test_a_follower_that_starts_on_an_older_copy_warns(site):
    site.begin(1)
    site.follow()
    site.stop_following()
    older = shutil.copytree(site.backups, site.folder / "older")
    site.follow()
    site.stop_following()
    shutil.rmtree(site.backups)
    older.rename(site.backups)
    site.follow()
    assert "or is an older copy" in str(site.overview()["problems"])


def test_changes_whose_backup_is_gone_are_a_fault_that_the_follower_mends(site):
    site.begin(1)
    for _ in range(2):
        site.ask("backup", site.backups)
    site.follow()
    site.stop_following()
    for file in site.backups.glob("backup-000002*"):
        file.unlink()
    assert "backup-000002.index is missing" in site.ask("backup", "verify", site.backups, code=2).stderr
    for options in [], ["--until", datetime.datetime.now(datetime.UTC).isoformat()]:
        assert "backup-000002.index is missing" in site.ask("restore", site.backups, *options, code=2).stderr
    site.follow()
    assert "has lost backup 2" in str(site.overview()["problems"])
    site.ask("backup", "verify", site.backups, "--number", 2)


def test_a_new_backup_needs_none_that_have_vanished_before_it(site):
    site.begin(1)
    for _ in range(3):
        site.ask("backup", site.backups)
    site.follow()
    site.stop_following()
    for file in site.backups.glob("backup-00000[23]*"):
        file.unlink()
    assert "has lost backup 2" in site.ask("backup", site.backups).stderr
    site.ask("backup", "verify", site.backups)
    site.follow()
    nodes.register(site.node, "alice")
    site.wait_until_saved()
    site.restore()
    assert set(site.users()) == {"alice"}


def test_a_chosen_time_needs_no_later_key_and_hides_no_damage(site):
    site.begin(1)
    site.follow()
    nodes.register(site.node, "alice")
    site.wait_until_saved()
    until = datetime.datetime.now(datetime.UTC).isoformat()
    nodes.register(site.node, "bobby")
    site.wait_until_saved()
    site.stop_following()
    finish(site.roost, "key", "new", site.folder / "key")
    site.target = [site.backups, "--key", site.folder / "key"]
    site.follow()
    nodes.register(site.node, "carol")
    site.wait_until_saved()
    site.target = [site.backups]
    site.restore("--number", 1, "--until", until)
    assert set(site.users()) == {"alice"}
    (site.backups / "changes-000002.head").write_bytes(b"")
    refused = site.ask("restore", site.backups, "--number", 1, "--until", until, code=2)
    assert "changes-000002.head is damaged" in refused.stderr


def test_a_closed_restore_names_unknown_data_and_accepts_no_loss(site):
    site.begin(1)
    site.ask("backup", site.backups)
    site.restore("--closed")
    admin_request(site.node, "/admin/v1/restore/losses", {"accounts": ["bobby"], "files": [], "hasUnknown": True})
    said = site.ask("losses", code=None)
    assert "1 account and unknown data" in said.stdout and "has not opened the cluster" in said.stdout + said.stderr
    assert "roost reopen" in site.ask("losses", "accept", "--all", code=1).stderr
    site.ask("reopen")
    site.wait_until_ready()
    site.ask("losses", "accept", "--all")


def test_disks_that_take_turns_under_the_follower_each_get_all_changes(site):
    site.begin(1)
    site.follow()
    site.stop_following()
    first = site.backups.rename(site.folder / "first")
    site.follow()
    nodes.register(site.node, "alice")
    site.wait_until_saved()
    site.backups.rename(site.folder / "second")
    first.rename(site.backups)
    nodes.register(site.node, "bobby")
    site.wait_until_saved()
    site.restore()
    assert set(site.users()) == {"alice", "bobby"}


def test_a_bucket_that_is_away_and_a_restart_of_the_only_node_lose_no_change(site):
    site.begin(1)
    with MemoryS3(site.folder) as bucket:
        site.target = [*bucket.target, "--wait", 0]
        site.follow()
        bucket.before = lambda asked: 403
        nodes.register(site.node, "alice")
        wait_for("the warning", lambda: "backupLags" in [each["kind"] for each in site.overview()["problems"]], 0.2)
        site.node.kill()
        site.node.start()
        site.wait_until_ready()
        nodes.register(site.node, "bobby")
        bucket.before = lambda asked: None
        site.wait_until_saved()
        assert "backupLags" not in [each["kind"] for each in site.overview()["problems"]]
        site.stop_following()
        site.ask("backup", "unfollow")
        wait_for("the status forgets it", lambda: "follower" not in site.overview())
        assert site.restore()["number"] == 1
    assert site.users().keys() == {"alice", "bobby"}


def test_a_follower_that_starts_without_a_majority_waits_for_it(site):
    site.begin(3)
    for node in site.nodes[1:]:
        node.kill()
    log = site.folder / "follower.log"
    with log.open("w") as file:
        site.start_following(file)
    wait_for("the warning", lambda: "too many nodes are away" in log.read_text(), 0.2)
    for node in site.nodes[1:]:
        node.start()
    site.wait_until_ready()
    site.wait_until_saved()


def test_a_nightly_run_deletes_old_pieces_and_a_restore_stops_at_a_time(site):
    site.begin(1)
    site.follow()
    site.ask("sign-up", "open")
    site.wait_until_saved()
    old = set(site.backups.glob("*.piece"))
    site.ask("backup", *site.target, "--pace", 100, "--keep", 1)
    assert old and old.isdisjoint(site.backups.iterdir())
    nodes.register(site.node, "alice")
    site.wait_until_saved()
    before = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=2))).isoformat()
    site.ask("user", "delete", "alice", "--yes")
    site.stop_following()
    site.follow()

    assert site.restore("--closed")["users"] == 0
    assert "another backup or time" in site.ask("restore", *site.target, "--until", before, code=1).stderr
    assert "after --until" in site.ask("restore", *site.target, "--until", "2020-01-01T00:00:00Z", code=1).stderr
    site.ask("restore", *site.target, "--until", "14:05", code=64)
    site.restore("--until", before)
    assert site.users() == {"alice": "active"}
    site.wait_until_ready()
    assert "--closed" in site.ask("reopen", code=1).stderr
    site.follow()
    assert site.restore()["number"] == 3
    assert site.users() == {"alice": "active"}


@pytest.mark.parametrize("harm", ["deleted changes", "old head"])
def test_a_new_piece_never_takes_a_position_that_a_backup_has_noted(site, harm):
    site.begin(1)
    site.follow()
    [head] = site.backups.glob("*.head")
    old = head.read_bytes()
    nodes.register(site.node, "alice")
    site.wait_until_saved()
    site.stop_following()
    site.ask("backup", *site.target, "--pace", 100, "--keep", 1)
    if harm == "old head":
        head.write_bytes(old)
    else:
        head.unlink()
        site.ask("backup", *site.target, "--pace", 100, "--keep", 2)
    nodes.register(site.node, "bobby")
    site.follow()
    site.ask("backup", "prune", *site.target)
    site.restore()
    assert site.users().keys() == {"alice", "bobby"}


def test_the_follower_replaces_files_that_are_cut_or_damaged(site):
    site.begin(1)
    nodes.register(site.node, "alice")
    site.follow()
    for name, pattern, new in ("bobby", "*.pack", "*2.index"), ("carol", "*.piece", "*2.head"):
        nodes.register(site.node, name)
        site.wait_until_saved()
        file = max(site.backups.glob(pattern))
        site.ask("user", "disable", name)
        site.wait_until_saved()
        file.write_text("damaged")
        wait_for(new, lambda new=new: list(site.backups.glob(new)), 0.2)
        wait_for("the warning", lambda file=file: f"follower: {file}" in str(site.overview()["backupRun"]), 0.2)
        assert "backupWarns" in [each["kind"] for each in site.overview()["problems"]]
        site.wait_until_saved()
    site.restore()
    assert site.users().keys() == {"alice", "bobby", "carol"}


def test_a_slow_report_claims_no_later_time_than_it_names(site):
    site.begin(1)
    report = {"target": "/mnt/backup", "lagMs": 0, "savedAtMs": 1000}
    assert json.loads(admin_request(site.node, "/admin/v1/backup/follower", report))["savedAtMs"] == 1000


def test_a_loss_that_was_accepted_while_the_follower_was_away_gets_a_new_backup(site):
    site.begin(1)
    site.follow()
    site.stop_following()
    site.node.kill()
    for name in "losses", "losses.copy":
        (site.node.folder / "data" / name).write_text("damaged")
    site.node.start()
    site.wait_until_ready()
    site.ask("losses", "accept", "--all")
    site.follow()
    assert len(list(site.backups.glob("*.index"))) == 2


def test_the_sample_is_restored_with_its_changes_or_without(site):
    site.target = [SAMPLE]
    site.restore()
    assert site.users() == {"alice": "disabled", "bobby": "active"}
    assert "changesUntil" not in site.restore("--without-changes")
    assert site.users() == {"alice": "active"}


def test_the_sample_with_an_arrival_has_its_message(site):
    site.target = [SAMPLE.with_name("arrival-1")]
    # The backup has only the copy for the sender's second device.
    assert site.restore("--alone")["messages"] == 2
    assert site.users() == {"ada": "active", "bob": "active"}


@pytest.mark.parametrize(("ending", "harm", "users"), [
    ("2.piece", "delete", {"alice": "active"}),
    ("2.piece", "exchange", {"alice": "active"}),
    ("3.piece", "delete", {"alice": "disabled"}),
    ("3.piece", "cut", {"alice": "disabled"}),
    (".head", "delete", {"alice": "disabled", "bobby": "active"}),
])
def test_an_unusable_file_is_named_and_ends_the_replay(site, ending, harm, users):
    shutil.copytree(SAMPLE, site.backups)
    [file], [first] = site.backups.glob(f"*{ending}"), site.backups.glob("*1.piece")
    if harm == "delete":
        file.unlink()
        assert file.name in finish(site.roost, "backup", "list", site.backups, code=2).stderr
    else:
        file.write_bytes(file.read_bytes()[:-1] if harm == "cut" else first.read_bytes())
    said = finish(site.roost, "backup", "verify", site.backups, "--data", site.backups, code=2).stderr
    assert file.name in said and ("a new head" if ending == ".head" else "A new backup needs no") in said
    assert file.name in finish(site.roost, "restore", site.backups, code=2).stderr
    assert file.name in site.restore("--partial")["warnings"][0]
    assert "incompleteBackup" in admin_request(site.node, "/admin/v1/losses")
    assert site.users() == users
