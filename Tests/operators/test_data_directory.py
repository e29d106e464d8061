"""Checks what a single node keeps in its data directory, and what it removes."""

import datetime
import signal
import subprocess

import pytest

from harness.http_client import request
from harness.nodes import register
from harness.waiting import wait_for
from released.samples.clock import Clock


def test_a_node_survives_a_flipped_bit_in_each_control_file(start_cluster):
    node = start_cluster(1).nodes[0]
    token = register(node, "alice")
    node.kill()
    for name in ("ring", "identity", "address"):
        path = node.folder / "data" / name
        content = bytearray(path.read_bytes())
        content[-1] ^= 1
        path.write_bytes(content)
    node.start()
    node.wait_until_ready()
    request("GET", node.url + "/v1/users/alice", token=token).ok()


@pytest.mark.needs("libfaketime")
def test_a_deleted_address_leaves_the_log_after_a_week(roost, start_cluster):
    node = start_cluster(1).nodes[0]
    data = node.folder / "data"
    tokens = [register(node, f"user{number}") for number in range(2)]
    node.kill(signal.SIGTERM)
    node.start()
    node.wait_until_ready()
    secret = "q7zk4xw9vj2m"
    request("PUT", node.url + "/v1/me/email", {"email": f"{secret}@example.org"}, token=tokens[0]).ok()
    subprocess.run([roost, "user", "delete", "user0", "--yes", "--data", data], check=True)
    node.kill(signal.SIGTERM)
    segments = list(data.glob("log/*.segment"))
    assert any(secret.encode() in path.read_bytes() for path in segments)

    later = datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=7)
    node.command[:0] = Clock(later, node.folder).command()
    node.start()
    node.wait_until_ready()
    wait_for("the old segments are gone", lambda: not any(path.exists() for path in segments))
    request("GET", node.url + "/v1/users/user1", token=tokens[1]).ok()
    node.kill(signal.SIGTERM)
    assert not any(secret.encode() in path.read_bytes() for path in data.glob("log/*.segment"))
