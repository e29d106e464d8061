"""What the next holder of a lost name inherits, and what a holder who gets the name back keeps."""

import concurrent.futures
import itertools
import json
import shutil
import signal

import pytest

from harness import build, nodes
from harness.http_client import request
from harness.operating import run
from harness.regions import peer_address, wait_until_linked
from harness.waiting import wait_for
from operators.damage import segments
from operators.damage.servers import admin, eventually
from operators.restoring.case import OPTIONS
from operators.test_losses import losses, open_loss, operate, sign_up, start
from push.device import Device, frame

LOST = "bobby"
CAPABILITIES = "identities,gaps,admission,backup,questions"
# Limits.groupChangesPendingMax
CHANGES_MAX = 32


def join(node, name):
    nodes.register(node, name)
    return Device(node, name)


def create(admin, *members):
    return admin.request("POST", "/v1/groups", {"name": "club", "members": members})["group"]


def members(device, group):
    """Whether each member is an admin."""
    return {each["user"]: each["admin"] for each in device.request("GET", f"/v1/groups/{group}")["members"]}


def groups(device):
    return {each["group"] for each in device.request("GET", "/v1/groups")["groups"]}


def waiting(device):
    """The messages that a new session gets."""
    found = []
    with device.session() as socket:
        while "drained" not in (received := json.loads(socket.recv(60))):
            found += [received["message"]] if "message" in received else []
    return found


def give_back(node, name):
    run(build.ROOST, "user", "add", name, "--data", node.folder / "data", input="correct horse\n")
    return Device(node, name)


def damage(node, blocks_in):
    for path in segments.paths(node.folder / "data"):
        content = bytearray(path.read_bytes())
        for block in blocks_in(path):
            content[block.end - 1] ^= 1
        path.write_bytes(content)


def lose(node, *names, also=()):
    """Damages each record of these accounts, but not their parts. After a crash, no index says whose they were."""
    for each in node, *also:
        each.kill()
    for each in node, *also:
        damage(each, lambda path: [
            block for block in segments.blocks(path.read_bytes())
            if any(record.kind == segments.REGISTER and record.address in names for record in block.records)])
    for each in also:
        each.start()
    start(node)
    wait_for("the end of the repairs", lambda: losses(node)["isComplete"], pause=0.3)
    found = [loss for loss in losses(node)["losses"] if loss["cause"] == "damagedLog"]
    assert found and not any(loss["lost"]["accounts"] for loss in found)
    return found[0]["id"]


def bundles_with_messages(path, name):
    """The blocks in which messages wait for this idle account."""
    return [
        block for block in segments.blocks(path.read_bytes()) for record in block.records
        if record.kind == segments.BUNDLE and record.address == name and record.waiting_messages]


def lose_idle(cluster, name):
    [node] = cluster.nodes
    node.kill(signal.SIGTERM)
    damage(node, lambda path: bundles_with_messages(path, name))
    start(node)
    assert open_loss(node)["lost"]["accounts"] == [name]


def restore_without(cluster, name):
    """Restores a backup in which one entry is damaged: that of this account, with all its parts."""
    first = cluster.nodes[0]
    target = first.folder / "backups"
    operate(first, "backup", target, "--pace", 100)
    [pack] = target.glob("*.pack")
    content = bytearray(pack.read_bytes())
    content[content.index(f"{name}/created".encode())] ^= 1
    pack.write_bytes(content)
    for node in cluster.nodes:
        node.kill()
        shutil.rmtree(node.folder / "data")
    for node in cluster.nodes:
        node.start()
    for node in cluster.nodes:
        node.wait_until_ready("/livez")
    operate(first, "restore", target, "--expect", len(cluster.nodes), "--partial")
    for node in cluster.nodes:
        node.wait_until_ready()
    assert open_loss(first)["lost"]["accounts"] == [name]


@pytest.fixture
def cluster(start_cluster):
    return start_cluster(1, OPTIONS, 8)


def test_a_stranger_inherits_nothing_of_accounts_in_unknown_slots(cluster):
    [node] = cluster.nodes
    alice = join(node, "alice")
    operate(node, "sign-up", "--users-invite")
    names = LOST, "second", "contact", "inviter", "reader"
    devices = {name: join(node, name) for name in names}
    bobby = devices[LOST]
    hers, his, alone = create(alice, LOST), create(bobby, "second", "alice"), create(bobby)
    assert alice.request("PUT", "/v1/contacts/contact") is None
    assert bobby.request("PUT", "/v1/contacts/alice") is None
    code = devices["inviter"].request("POST", "/v1/invitations", {})["code"]
    alice.send(LOST, "reader", hers)
    lose(node, *names)

    operate(node, "losses", "accept", "--all")
    assert [members(alice, group) for group in (hers, his)] == [{"alice": True}] * 2
    assert alice.request("GET", "/v1/contacts") == {"contacts": []}
    strangers = [join(node, name) for name in names]
    alice.send(hers)
    for _ in "before", "and after a restart":
        for stranger in strangers:
            assert (groups(stranger), waiting(stranger)) == (set(), [])
            assert stranger.request("GET", "/v1/contacts") == {"contacts": []}
        assert strangers[0].request("GET", f"/v1/groups/{alone}") == "UNKNOWN_GROUP"
        node.kill()
        start(node)
    body = {"name": "guest", "password": "correct horse", "invitation": code}
    assert request("POST", node.url + "/v1/users", body).json()["error"]["code"] == "BAD_INVITATION"

    assert create(alice, LOST) in groups(strangers[0])
    with strangers[0].session() as socket:
        alice.send(LOST)
        while frame(socket, "message")["from"] != "alice":
            pass


def test_groups_that_have_lost_their_sequence_do_not_prevent_the_acceptance(start_cluster):
    """From cluster version 8 on, the cluster would rewind, and let its groups go on."""
    node, other = start_cluster(2, [*OPTIONS, "--pretend-versions", f"6,7,{CAPABILITIES}"], 8).nodes
    alice, _, _ = (join(node, name) for name in ("alice", LOST, "stuck"))
    group, full = create(alice, LOST), create(alice, "stuck")
    # A round with a change ends before the next begins. A sequence that has published nothing could begin anew.
    for count in 4, 6:
        alice.send(group, full)
        wait_for("the groups' messages", lambda count=count: len(waiting(alice)) >= count)
    lose(node, LOST, "stuck", f"{group}/order", f"{full}/order", also=[other])
    bodies = ({"name": f"{number}"} for number in itertools.count())

    def fill():
        """Changes that compete can be refused."""
        with concurrent.futures.ThreadPoolExecutor(CHANGES_MAX) as pool:
            for body in itertools.islice(bodies, CHANGES_MAX):
                pool.submit(alice.request, "PATCH", f"/v1/groups/{full}", body)
        return int(alice.request("GET", f"/v1/groups/{full}")["version"]) > CHANGES_MAX

    wait_for("a full list of changes", fill)
    assert "stuck stays taken" in operate(node, "losses", "accept", "--all")
    assert members(alice, group) == {"alice": True}
    assert waiting(join(node, LOST)) == []
    assert ("stuck" in members(alice, full), sign_up(node, "stuck")) == (True, "NAME_TAKEN")


def test_who_gets_the_name_back_keeps_the_groups_until_the_account_is_deleted(cluster):
    [node] = cluster.nodes
    alice, _ = join(node, "alice"), join(node, LOST)
    group = create(alice, LOST)
    alice.request("PUT", f"/v1/contacts/{LOST}")
    restore_without(cluster, LOST)
    bobby = give_back(node, LOST)
    operate(node, "losses", "accept", "--all")
    assert groups(bobby) == {group}
    assert alice.request("GET", "/v1/contacts") == {"contacts": [LOST]}
    operate(node, "user", "delete", LOST, "--yes")
    assert members(alice, group) == {"alice": True}


def test_an_account_that_was_given_back_and_deleted_leaves_and_keeps_its_name(cluster):
    [node] = cluster.nodes
    alice, _ = join(node, "alice"), join(node, LOST)
    group = create(alice, LOST)
    restore_without(cluster, LOST)
    give_back(node, LOST)
    operate(node, "user", "delete", LOST, "--yes")
    assert "see roost losses" in operate(node, "user", "release", LOST, "--yes", code=1)
    operate(node, "losses", "accept", "--all")
    assert members(alice, group) == {"alice": True}
    assert sign_up(node, LOST) == "NAME_TAKEN"


def test_a_loss_stays_open_until_all_nodes_answer(start_cluster):
    cluster = start_cluster(3, OPTIONS, 8)
    first, *others = cluster.nodes
    alice, _ = join(first, "alice"), join(first, LOST)
    group = create(alice, LOST)
    restore_without(cluster, LOST)
    for node, reason in zip(others, ("n1 does not answer", "too few owners of slot"), strict=True):
        node.kill()
        said = operate(first, "losses", "accept", "--all", code=1)
        assert "nothing was accepted" in said and reason in said
        assert len(losses(first)["losses"]) == 1
    for node in others:
        node.start()
    for node in cluster.nodes:
        node.wait_until_ready()
    open_loss(first)
    assert sign_up(first, LOST) == "SIGN_UP_CLOSED"
    operate(first, "losses", "accept", "--all")
    assert members(alice, group) == {"alice": True}
    assert sign_up(first, LOST) is None


def test_an_encrypted_group_goes_on_without_its_lost_admin(cluster, person):
    [node] = cluster.nodes
    chats = []
    for name in LOST, "alice", "carol", "dave":
        chats.append(person(name, node))
        chats[-1].enter("/groups")
        chats[-1].prints("no group")
    bobby, alice, carol, dave = chats
    with bobby:
        bobby.enter("/group club alice carol", "welcome")
        for each in alice, carol:
            each.prints("welcome")
    lose(node, LOST)
    operate(node, "losses", "accept", "--all")
    alice.prints(f"{LOST} left")
    alice.enter("/to club", "/add dave")
    carol.prints("added dave")
    carol.enter("/to club", "we go on")
    for each in alice, dave:
        each.prints("we go on")


@pytest.mark.parametrize("loss, is_given_back", [(lose_idle, False), (lose_idle, True), (restore_without, True)])
def test_the_sender_of_a_message_that_went_with_an_account_is_told(start_cluster, person, loss, is_given_back):
    cluster = start_cluster(1, [*OPTIONS, "--cached-accounts", "0"], 8)
    [node] = cluster.nodes
    with person("alice", node) as alice:
        with person(LOST, node) as bobby:
            bobby.enter("/groups")
            bobby.prints("no group")
        alice.enter(f"/to {LOST}", "are you there")
        alice.prints("✓")
        # She stays in memory meanwhile, so that her own bundle is not in the same block.
        wait_for("an idle reader", lambda: any(
            bundles_with_messages(path, LOST) for path in segments.paths(node.folder / "data")), pause=0.3)
    loss(cluster, LOST)
    if is_given_back:
        give_back(node, LOST)
    person("alice", node, registers=False).prints(f"the account of {LOST} was deleted")


def linked_regions(start_cluster):
    europe, asia = (start_cluster(1, OPTIONS, slots).nodes[0] for slots in (8, 16))
    operate(europe, "region", "link", peer_address(asia), "--name", "asia", "--own-name", "europe", "--yes")
    wait_until_linked([europe, asia])
    return europe, asia


def test_a_name_is_given_back_twice_in_a_region(start_cluster):
    europe, asia = linked_regions(start_cluster)
    priya, times = join(asia, "priya"), []
    join(europe, LOST)
    for _ in range(2):
        lose(europe, LOST)
        wait_until_linked([europe, asia])
        give_back(europe, LOST)
        times.append(priya.request("GET", f"/v1/users/{LOST}")["returnedAtMs"])
    assert times[0] < times[1]


def test_senders_learn_that_a_name_of_an_unlinked_region_was_given_back(start_cluster):
    europe, asia = linked_regions(start_cluster)
    priya = join(asia, "priya")
    join(europe, LOST)
    create(priya, LOST)
    europe.kill()
    operate(asia, "region", "unlink", "europe", "--yes")
    eventually(give_back, asia, LOST)
    give_back(asia, "newcomer")
    assert ["returnedAtMs" in priya.request("GET", f"/v1/users/{name}") for name in (LOST, "newcomer")] == [True, False]


def test_a_lost_name_leaves_the_groups_and_contacts_of_other_regions(start_cluster):
    europe, asia = linked_regions(start_cluster)
    priya = join(asia, "priya")
    join(europe, LOST)
    group = create(priya, LOST)
    priya.request("PUT", f"/v1/contacts/{LOST}")
    asia.kill()
    lose(europe, LOST)
    assert "region asia" in operate(europe, "losses", "accept", "--all", code=1)
    start(asia)
    wait_until_linked([europe, asia])
    operate(europe, "losses", "accept", "--all")
    assert members(priya, group) == {"priya": True}
    assert priya.request("GET", "/v1/contacts") == {"contacts": []}
    stranger = join(asia, LOST)
    assert (groups(stranger), waiting(stranger)) == (set(), [])


def test_a_stranger_inherits_nothing_of_an_account_that_went_with_its_owners(start_cluster):
    node, *others = start_cluster(4, OPTIONS, 8).nodes

    def person(is_kept):
        for name in (f"{'kept' if is_kept else 'lost'}{number}" for number in itertools.count()):
            device = join(node, name)
            if ("n0" in admin(node, f"user?user={name}")["owners"]) == is_kept:
                return name, device

    def is_at_rest(group):
        assert not admin(node, f"group?group={group}")["underWay"]

    (kept, alice), (lost, _) = person(is_kept=True), person(is_kept=False)
    made = (create(alice, lost) for _ in itertools.count())
    group = next(each for each in made if "n0" in admin(node, f"group?group={each}")["owners"])
    eventually(is_at_rest, group)
    for other in others:
        other.kill()
    eventually(operate, node, "forget", "n1", "n2", "n3", "--accept-loss", "--yes")
    assert open_loss(node)["cause"] == "lostOwners"
    assert eventually(sign_up, node, lost) == "SIGN_UP_CLOSED"
    eventually(operate, node, "losses", "accept", "--all")
    stranger = join(node, lost)
    alice.send(group)
    assert (members(alice, group), waiting(stranger)) == ({kept: True}, [])


def test_a_loss_of_owners_that_has_taken_no_account_closes_no_name(start_cluster):
    node, other = start_cluster(2, OPTIONS, 8).nodes
    alice, _ = join(node, "alice"), join(node, LOST)
    group = create(alice, LOST)
    other.kill()
    eventually(operate, node, "forget", "n1", "--accept-loss", "--yes")
    wait_for("free names", lambda: [loss["cause"] for loss in losses(node)["losses"]] == ["uncheckedChanges"], 0.3)
    assert (len(members(alice, group)), sign_up(node, "carol")) == (2, None)


def test_a_name_waits_for_each_loss_that_holds_it(cluster):
    [node] = cluster.nodes
    alice, _, _ = (join(node, name) for name in ("alice", LOST, "other"))
    group = create(alice, LOST)
    restore_without(cluster, LOST)
    # A restored account is a bundle, and gets a record of its own by a change.
    operate(node, "user", "disable", "other")
    operate(node, "losses", "accept", lose(node, "other"))
    assert LOST in members(alice, group)
    operate(node, "losses", "accept", "--all")
    assert LOST not in members(alice, group)
