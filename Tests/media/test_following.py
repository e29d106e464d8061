"""Files are used before they have followed a change of the ring."""

import hashlib
import json
import shutil
import signal
import urllib.parse

import pytest

from harness.http_client import request
from harness.nodes import Node, register
from harness.operating import admin_request, run
from harness.waiting import wait_for

from .stored import overview, start, upload


@pytest.mark.parametrize("full", [5, 1])
def test_a_file_that_is_still_with_a_former_owner_can_be_read_and_deleted(start_cluster, roost, full):
    cluster = start_cluster(1, slots=8)
    (old,) = cluster.nodes
    token = register(old, "alice")
    files = [upload(old, token) for _ in range(24)]
    port = urllib.parse.urlsplit(old.url).port
    # While an owner has no room for a file, the first node keeps it.
    limits = [["--media-free-percent", "90"]] * full + [[]] * (5 - full)
    new = [Node(roost, cluster.folder, number, port, f"127.0.0.1:{port + 1}", limit)
           for number, limit in enumerate(limits, 1)]
    cluster.nodes += new
    for node in new:
        node.start()
    wait_for("the new nodes", lambda: len(overview(old)["nodes"]) == 6, 0.5)
    run(roost, "add", "n1", "n2", "n3", "n4", "n5", "--yes", "--data", old.folder / "data")
    gateway = new[0]
    gateway.kill(signal.SIGTERM)
    start(gateway)
    wait_for("the links", lambda: all(file.get(gateway).body == file.content for file in files), 0.5)
    # No limit makes a node refuse files on a nearly empty disk.
    disk = shutil.disk_usage(old.folder)
    if full == 5 and disk.free < 0.89 * disk.total:
        assert not any(file.is_whole_at(node) for file in files for node in new)
    if full == 1:
        wait_for("the copies", lambda: all(any(file.is_whole_at(node) for node in new) for file in files))
    ring = json.loads(admin_request(old, "/admin/v1/ring"))["slots"]
    for file in files:
        status = request("DELETE", f"{gateway.url}/v1/media/{file.id}", token=token).status
        # Where the first node is still an owner, it deletes the file, and a majority answers that there is none.
        is_outvoted = full == 5 and "n0" in ring[hashlib.sha256(file.id.encode()).digest()[0] >> 5]
        assert status in ((204, 404) if is_outvoted else (204,))
    assert {file.get(node).status for file in files for node in (gateway, old)} == {404}
