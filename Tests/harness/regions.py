"""Clusters as the regions of one service."""

from collections.abc import Iterable

from .http_client import Refusal
from .nodes import Node
from .operating import admin_port, admin_request
from .waiting import wait_for


def peer_address(node: Node) -> str:
    return f"127.0.0.1:{admin_port(node) - 1}"


def reaches_all_regions(node: Node) -> bool:
    """Only all regions together can say that a name is free."""
    try:
        admin_request(node, "/admin/v1/user?user=nobody.at.all")
    except Refusal as refusal:
        return refusal.status == 404
    return False


def wait_until_linked(nodes: Iterable[Node]) -> None:
    for node in nodes:
        wait_for(f"{node.url} reaches all regions", lambda node=node: reaches_all_regions(node))


def link(own: Node, other: Node, name: str) -> None:
    """Adds the cluster of `other` to that of `own`, which is called europe."""
    admin_request(own, "/admin/v1/regions/link", {"address": peer_address(other), "name": name, "ownName": "europe"})
