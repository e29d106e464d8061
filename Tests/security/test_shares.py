"""What a flood cannot take from others, at a real node."""

import base64
import contextlib
import json
import socket
import urllib.parse

from harness import nodes
from harness.http_client import request
from harness.operating import run
from harness.waiting import PATIENCE, wait_for


def test_a_logged_out_terminal_logs_in_while_its_name_has_no_attempts(start_cluster, person, roost):
    [node] = start_cluster(1, ["--logins-per-minute", "1"], 8).nodes
    data = "--data", node.folder / "data"
    with person("ada", node) as ada:
        ada.prints("* connected to")
        [device] = json.loads(run(roost, "user", "show", "ada", "--json", *data))["devices"]
        run(roost, "user", "log-out", "ada", device["device"], *data)
        ada.process.wait(PATIENCE)
    guess = {"name": "ada", "password": "wrong horse"}
    wait_for("the limit", lambda: request("POST", node.url + "/v1/sessions", guess).status == 429)
    person("ada", node, registers=False).prints("/add-device")


def test_small_downloads_that_nobody_reads_use_up_only_their_account(start_cluster, tmp_path):
    [node] = start_cluster(1, slots=8).nodes
    eve, ada = nodes.register(node, "eve"), nodes.register(node, "ada")
    path = nodes.random_file(tmp_path, 256 * 1024)
    file, tus = nodes.file_id(path), {"Tus-Resumable": "1.0.0"}
    terms = {"Upload-Length": str(256 * 1024), "Upload-Metadata": f"id {base64.b64encode(file.encode()).decode()}"}
    place = request("POST", node.url + "/v1/media", token=eve, headers=tus | terms).ok().headers["Location"]
    part = {"Content-Type": "application/offset+octet-stream", "Upload-Offset": "0"}
    request("PATCH", node.url + place, path.read_bytes(), token=eve, headers=tus | part).ok()
    url = f"{node.url}/v1/media/{file}"

    with contextlib.ExitStack() as stack:
        def begins_download():
            link = stack.enter_context(socket.socket())
            link.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2048)
            link.settimeout(PATIENCE)
            link.connect(("127.0.0.1", urllib.parse.urlsplit(node.url).port))
            link.sendall(f"GET /v1/media/{file} HTTP/1.1\r\nAuthorization: Bearer {eve}\r\n\r\n".encode())
            return link.recv(12) == b"HTTP/1.1 200"

        assert all(begins_download() for _ in range(256))
        assert not all(begins_download() for _ in range(64))
        request("GET", url, token=ada).ok()
    wait_for("the share's return", lambda: request("GET", url, token=eve).status == 200)
