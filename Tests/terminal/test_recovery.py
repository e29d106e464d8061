"""`roost recovery` after somebody else has learnt the password, and after the server has lost files."""

import os

import pytest

from harness.http_client import request
from harness.operating import run
from harness.waiting import wait_for
from media.stored import flip, start


@pytest.mark.parametrize(("options", "status"), [([], 200), (["--remove-others"], 401)], ids=["kept", "removed"])
def test_a_login_that_was_never_linked_ends_with_the_other_devices(start_cluster, roost, tmp_path, options, status):
    [node] = start_cluster(1, slots=8).nodes

    def on(device, *words, typed=""):
        variables = {**os.environ, "XDG_STATE_HOME": str(tmp_path / device)}
        return run(roost, *words, "--user", "alice", "--node", node.url, env=variables, input=typed)

    on("lost", "listen", "--count", 0, "--register", "--password", "correct horse")
    code = on("lost", "recovery", "new", "--password", "correct horse")
    login = request("POST", f"{node.url}/v1/sessions", {"name": "alice", "password": "correct horse"}).ok().json()

    output = on("new", "recovery", "use", "--password", "battery staple", *options, typed=code)
    assert request("GET", f"{node.url}/v1/me", token=login["token"]).status == status
    assert (f"Device {login['device']} is still logged in" in output) == (status == 200)


@pytest.mark.parametrize("is_accepted", [False, True], ids=["flipped", "removed and accepted"])
def test_a_save_uploads_the_messages_that_the_node_has_lost(start_cluster, roost, tmp_path, is_accepted):
    [node] = start_cluster(1, slots=8).nodes
    data = node.folder / "data"

    def on(device, *words, typed=""):
        variables = {**os.environ, "XDG_STATE_HOME": str(tmp_path / device), "ROOST_PASSWORD": "correct horse"}
        return run(roost, *words, "--user", "alice", "--node", node.url, env=variables, input=typed)

    on("lost", "listen", "--count", 0, "--register")
    (tmp_path / "recipe").write_text("marmalade")
    on("lost", "send", "alice", "--file", tmp_path / "recipe")
    code = on("lost", "recovery", "new")

    node.kill()
    files = [path for path in data.glob("media/??/*") if not path.suffix]
    assert len(files) >= 3, "the head, a part and the attachment"
    for path in files:
        path.unlink() if is_accepted else flip(path, 5)
    start(node)
    wait_for("the losses", lambda: len(list(data.glob("media-records/??/*.lost"))) == len(files))
    if is_accepted:
        run(roost, "losses", "accept", "--all", "--data", data)

    status, saved = on("lost", "recovery", "status"), on("lost", "recovery", "save")
    assert "Messages restored: 1." in on("new", "recovery", "use", typed=code)
    assert "Not checked" in status and "Not checked" not in saved
    assert "were lost or did not fit: 1." in saved
