"""Uploads 30 MB with two third-party TUS clients, tuspy and aiotus, and repeatedly kills the receiving node with
SIGKILL. Checks that the offset never goes back, then reads the file with curl from each node, whole and in ranges.

--long uploads 200 MB. With the variable WITH_MINIO, the nodes keep the files in a bucket; that needs minio in the PATH.
"""

import asyncio
import base64
import contextlib
import io
import os
import subprocess
import time

import pytest

from harness import build, nodes, packages

from .bucket import Bucket
from .killer import Killer

BYTES, CHUNK = (200_000_000, 8 * nodes.MIB) if build.IS_LONG else (30_000_000, 3 * nodes.MIB)
# The offsets at which the receiving node is killed. The upload then continues at the next node.
KILLS = [BYTES * percent // 100 for percent in (15, 40, 65)]


def upload_with_tuspy(killer, path, token, file):
    client, errors = packages.modules("tus", "tusclient.client", "tusclient.exceptions")
    tus = client.TusClient(killer.url + "/v1/media", headers={"Authorization": f"Bearer {token}"})
    uploader = tus.uploader(str(path), chunk_size=CHUNK, metadata={"id": file})
    while uploader.offset < BYTES:
        try:
            uploader.upload_chunk()
        except (errors.TusCommunicationError, errors.TusUploadFailed):
            killer.failed()
            uploader.offset = uploader.get_offset()
        killer.progressed(uploader.offset)


class WatchedFile(io.FileIO):
    """aiotus reads each part when the server has confirmed the last one."""

    def __init__(self, path, killer):
        super().__init__(path)
        self.killer = killer

    def read(self, size=-1):
        self.killer.progressed(self.tell())
        return super().read(size)


async def upload_with_aiotus(killer, path, token, file):
    aiotus, aiohttp, yarl = packages.modules("tus", "aiotus", "aiohttp", "yarl")
    headers = {"Authorization": f"Bearer {token}"}
    async with aiohttp.ClientSession() as session:
        with WatchedFile(path, killer) as buffer:
            place = await aiotus.creation.create(
                session, yarl.URL(killer.url + "/v1/media"), buffer, {"id": file.encode()}, headers=headers)
            url = yarl.URL(killer.url + place.path)
            while True:
                try:
                    return await aiotus.core.upload_buffer(session, url, buffer, chunksize=CHUNK, headers=headers)
                except aiohttp.ClientError:
                    await asyncio.to_thread(killer.failed)


def check_downloads(cluster, path, token, file):
    """Reads the file with curl from each node."""
    for node in cluster.nodes:
        for span in [None, "0-0", f"{BYTES - 5_000_000}-", f"{BYTES // 2 - 1}-{BYTES * 5 // 8}"]:
            command = ["curl", "--silent", "--fail", "-H", f"Authorization: Bearer {token}"]
            command += ["--range", span] if span else []
            url = f"{node.url}/v1/media/{file}"
            got = subprocess.run([*command, url], check=True, capture_output=True).stdout
            first, _, last = (span or "0-").partition("-")
            with open(path, "rb") as whole:
                whole.seek(int(first))
                if got != whole.read(int(last) - int(first) + 1 if last else -1):
                    pytest.fail(f"{node.url} sent wrong bytes for the range {span}")


def check_bucket(bucket, cluster, path, token, file):
    """Reads the file from the bucket with boto3, then through nodes that no longer have a copy."""
    name = base64.urlsafe_b64decode(file + "=").hex()
    if bucket.read(name) != path.read_bytes():
        pytest.fail("boto3 read wrong bytes from the bucket")
    # The nodes would delete their copies only after ten minutes.
    copies = [copy for node in cluster.nodes for copy in node.folder.glob(f"data/media/??/{name}")]
    if len(copies) < 2:
        pytest.fail(f"expected the file on a majority of the nodes, found {copies}")
    for copy in copies:
        copy.unlink()
    check_downloads(cluster, path, token, file)
    print("  boto3 and every node read the same bytes from the bucket")


@pytest.fixture(scope="module")
def bucket(port):
    with Bucket(port + 90) if "WITH_MINIO" in os.environ else contextlib.nullcontext() as bucket:
        yield bucket


@pytest.fixture(scope="module")
def cluster(roost, port, bucket):
    options = ["--media-file-mib", "256", *(bucket.node_options if bucket else [])]
    with nodes.Cluster(roost, 3, port, options, slots=64) as cluster:
        yield cluster


@pytest.mark.needs("curl")
@pytest.mark.parametrize("name", ["tuspy", "aiotus"])
def test_an_upload_goes_on_while_nodes_are_killed(cluster, bucket, name):
    token = nodes.register(cluster.nodes[0], name)
    path = nodes.random_file(cluster.folder, BYTES)
    file = nodes.file_id(path)
    start = time.monotonic()
    with Killer(cluster, KILLS) as killer:
        if name == "tuspy":
            upload_with_tuspy(killer, path, token, file)
        else:
            asyncio.run(upload_with_aiotus(killer, path, token, file))
    seconds = time.monotonic() - start
    if killer.kills or killer.has_killed:
        pytest.fail(f"{name} finished before its nodes were killed")
    check_downloads(cluster, path, token, file)
    print(f"{name}: {BYTES // 1_000_000} MB in {seconds:.1f} s, while {len(KILLS)} nodes were killed")
    if bucket:
        check_bucket(bucket, cluster, path, token, file)
