"""`roost recovery use` after somebody else has learnt the password."""

import os

import pytest

from harness.http_client import request
from harness.operating import run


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
