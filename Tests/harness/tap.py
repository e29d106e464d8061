"""A proxy between clients and one node."""

import contextlib
import socket
import threading
import time
import urllib.parse


class Tap:
    """Stands in for a node, and records both directions of each connection.

    `passes(sent, received)` says how many of the node's bytes on a connection may reach the client so far.
    """

    def __init__(self, node=None):
        self.node = node
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        self.connections = []
        self.passes = lambda _, received: len(received)
        self.sockets = contextlib.ExitStack()
        self.acceptor = threading.Thread(target=self.accept, daemon=True)
        self.acceptor.start()

    def close(self):
        self.passes = lambda _, received: len(received)
        self.listener.shutdown(socket.SHUT_RDWR)
        self.acceptor.join()
        self.listener.close()
        self.sockets.close()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                client = self.sockets.enter_context(self.listener.accept()[0])
                port = urllib.parse.urlsplit(self.node.url).port
                try:
                    node = self.sockets.enter_context(socket.create_connection(("127.0.0.1", port)))
                except ConnectionError:
                    client.close()
                    continue
                self.join(client, node)

    def join(self, client, node):
        sent, received = bytearray(), bytearray()
        self.connections.append((sent, received))
        ways = (client, node, sent, lambda: len(sent)), (node, client, received, lambda: self.passes(sent, received))
        for way in ways:
            threading.Thread(target=self.forward, args=way, daemon=True).start()

    @staticmethod
    def forward(source, target, record, limit):
        done = 0
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                record += data
                while True:
                    part = record[done:limit()]
                    target.sendall(part)
                    done += len(part)
                    if done == len(record):
                        break
                    time.sleep(0.01)
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_WR)
