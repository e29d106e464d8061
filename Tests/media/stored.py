"""Files on real nodes: their uploads, their places on disk, and what the operator is told."""

import base64
import dataclasses
import json
import pathlib

from harness import nodes
from harness.http_client import Answer, request
from harness.operating import admin_request

TUS = {"Tus-Resumable": "1.0.0"}


@dataclasses.dataclass
class File:
    id: str
    content: bytes
    token: str
    upload: str

    def path(self, node: nodes.Node) -> pathlib.Path:
        name = base64.urlsafe_b64decode(self.id + "=").hex()
        return node.folder / "data/media" / name[:2] / name

    def is_whole_at(self, node: nodes.Node) -> bool:
        try:
            return self.path(node).read_bytes() == self.content
        except FileNotFoundError:
            return False

    def flip(self, node: nodes.Node, offset: int = 5) -> None:
        flip(self.path(node), offset)

    def get(self, node: nodes.Node) -> Answer:
        return request("GET", f"{node.url}/v1/media/{self.id}", token=self.token)

    def send(self, node: nodes.Node) -> "File":
        headers = {**TUS, "Content-Type": "application/offset+octet-stream", "Upload-Offset": "0"}
        request("PATCH", node.url + self.upload, self.content, token=self.token, headers=headers).ok()
        return self

    def begin(self, node: nodes.Node) -> "File":
        metadata = f"id {base64.b64encode(self.id.encode()).decode()}"
        headers = {**TUS, "Upload-Length": str(len(self.content)), "Upload-Metadata": metadata}
        answer = request("POST", node.url + "/v1/media", token=self.token, headers=headers).ok()
        self.upload = answer.headers["Location"]
        return self


def begin(node: nodes.Node, token: str, length: int = 1000) -> File:
    path = nodes.random_file(node.folder, length)
    return File(nodes.file_id(path), path.read_bytes(), token, "").begin(node)


def upload(node: nodes.Node, token: str, length: int = 1000) -> File:
    return begin(node, token, length).send(node)


def flip(path: pathlib.Path, offset: int) -> None:
    with path.open("r+b") as file:
        file.seek(offset)
        byte = file.read(1)[0]
        file.seek(offset)
        file.write(bytes([byte ^ 1]))


def overview(node: nodes.Node) -> dict:
    return json.loads(admin_request(node, "/admin/v1/overview"))


def problems(node: nodes.Node) -> dict[str, str]:
    return {problem["kind"]: problem["severity"] for problem in overview(node)["problems"]}


def has_checked(node: nodes.Node) -> bool:
    return all(member.get("figures", {}).get("mediaCheckedAtMs") for member in overview(node)["nodes"])


def open_losses(node: nodes.Node) -> list[dict]:
    return json.loads(admin_request(node, "/admin/v1/losses"))["losses"]


def lost_files(node: nodes.Node) -> set[str]:
    return {file for loss in open_losses(node) for file in loss["lost"]["files"]}


def start(*stopped: nodes.Node) -> None:
    for node in stopped:
        node.start()
    for node in stopped:
        node.wait_until_ready()
