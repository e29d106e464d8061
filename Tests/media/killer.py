"""Kills the node that receives an upload, in the middle of a request."""

import contextlib
import socket
import socketserver
import threading
import urllib.parse

from harness.waiting import wait_for


class Killer(socketserver.ThreadingTCPServer):
    """A relay between a client and one node at a time. It counts the bytes of the upload, and kills the node instead
    of passing on the byte at each of the offsets `kills`."""

    daemon_threads = True

    def __init__(self, cluster, kills):
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        self.cluster = cluster
        self.kills = list(kills)
        self.at = 0
        self.has_killed = False
        self.confirmed = self.relayed = 0
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    @property
    def node(self):
        """The node that receives the upload."""
        return self.cluster.nodes[self.at]

    def progressed(self, offset):
        """The server has confirmed this offset, and the next request follows."""
        if offset < self.confirmed:
            raise AssertionError(f"the offset went back from {self.confirmed} to {offset}")
        self.confirmed = self.relayed = offset

    def failed(self):
        """A request has failed: continues at the next node, and starts the killed one again."""
        if not self.has_killed:
            raise AssertionError(f"{self.node.url} refused a part, though nobody killed it")
        self.has_killed = False
        wait_for("the end of the node", lambda: self.node.process is None)
        self.node.start()
        self.at = (self.at + 1) % len(self.cluster.nodes)
        for node in self.cluster.nodes:
            node.wait_until_ready()

    def finish_request(self, client, _):
        node = self.node
        address = urllib.parse.urlsplit(node.url)
        with contextlib.suppress(OSError), socket.create_connection((address.hostname, address.port)) as server:
            threading.Thread(target=self.pass_answers, args=[server, client], daemon=True).start()
            while data := client.recv(65536):
                self.relayed += len(data)
                if self.kills and self.relayed >= self.kills[0]:
                    self.kills.pop(0)
                    self.has_killed = True
                    node.kill()
                    return
                server.sendall(data)

    @staticmethod
    def pass_answers(server, client):
        with contextlib.suppress(OSError):
            while data := server.recv(65536):
                client.sendall(data)
        with contextlib.suppress(OSError):
            client.shutdown(socket.SHUT_RDWR)
