"""Files are used before they have followed a change of the ring."""

import signal
import urllib.parse

from harness.http_client import request
from harness.nodes import Node, register
from harness.operating import run
from harness.waiting import wait_for

from .stored import overview, start, upload


def test_a_file_that_no_owner_has_yet_can_be_read_and_deleted(start_cluster, roost):
    cluster = start_cluster(1, slots=8)
    (old,) = cluster.nodes
    token = register(old, "alice")
    files = [upload(old, token) for _ in range(24)]
    port = urllib.parse.urlsplit(old.url).port
    # These have no room for files, so all stay on the first node.
    new = [Node(roost, cluster.folder, number, port, f"127.0.0.1:{port + 1}", ["--media-free-percent", "99"])
           for number in range(1, 6)]
    cluster.nodes += new
    for node in new:
        node.start()
    wait_for("the new nodes", lambda: len(overview(old)["nodes"]) == 6, 0.5)
    run(roost, "add", "n1", "n2", "n3", "n4", "n5", "--yes", "--data", old.folder / "data")
    gateway = new[0]
    gateway.kill(signal.SIGTERM)
    start(gateway)
    wait_for("the links", lambda: all(file.get(gateway).body == file.content for file in files), 0.5)
    assert not any(file.is_whole_at(node) for file in files for node in new)
    for file in files:
        assert request("DELETE", f"{gateway.url}/v1/media/{file.id}", token=token).status == 204
    assert {file.get(node).status for file in files for node in (gateway, old)} == {404}
