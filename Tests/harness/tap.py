"""A proxy between clients and one node."""

import contextlib
import socket
import threading
import time
import urllib.parse


class Tap:
    """Stands in for a node, and records both directions of each connection.

    `holds(sent)` keeps back what the node answers on a connection whose client has sent these bytes.
    """

    def __init__(self, node):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        self.connections = []
        self.holds = lambda _: False
        self.sockets = contextlib.ExitStack()
        self.acceptor = threading.Thread(target=self.accept, args=[urllib.parse.urlsplit(node.url).port], daemon=True)
        self.acceptor.start()

    def close(self):
        self.holds = lambda _: False
        self.listener.shutdown(socket.SHUT_RDWR)
        self.acceptor.join()
        self.listener.close()
        self.sockets.close()

    def accept(self, port):
        with contextlib.suppress(OSError):
            while True:
                client = self.sockets.enter_context(self.listener.accept()[0])
                node = self.sockets.enter_context(socket.create_connection(("127.0.0.1", port)))
                sent, received = bytearray(), bytearray()
                self.connections.append((sent, received))
                for way in (client, node, sent, None), (node, client, received, sent):
                    threading.Thread(target=self.forward, args=way, daemon=True).start()

    def forward(self, source, target, record, asked):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                record += data
                while asked is not None and self.holds(asked):
                    time.sleep(0.01)
                target.sendall(data)
            target.shutdown(socket.SHUT_WR)
