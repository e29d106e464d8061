"""People who need no browser."""

from harness import nodes
from harness.http_client import request


class Account:
    """A name and a login. It has no keys, so nobody can write to it."""

    def __init__(self, world, name, display_name=None):
        self.name, self.node = world.new_name(name), world.nodes[-1]
        self.token = nodes.register(self.node, self.name)
        if display_name:
            self.api("PATCH", "me", {"displayName": display_name})

    def api(self, method, path, body=None):
        return request(method, f"{self.node.url}/v1/{path}", body, token=self.token).ok().json()
