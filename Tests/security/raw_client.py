"""A TLS client whose tests decide when each encrypted byte is sent."""

import contextlib
import socket
import ssl
import struct

from harness.waiting import PATIENCE


class RawClient:
    def __init__(self, address, context):
        self.socket = socket.socket()
        self.socket.settimeout(PATIENCE)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # A small buffer makes the node wait with the end of a response.
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 16384)
        self.socket.connect(address)
        self.incoming, self.outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self.tls = context.wrap_bio(self.incoming, self.outgoing, server_hostname="localhost")
        self.retry(self.tls.do_handshake)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.socket.close()

    def retry(self, action):
        while True:
            try:
                return action()
            except ssl.SSLWantReadError:
                if self.outgoing.pending:
                    self.socket.sendall(self.outgoing.read())
                if not self.incoming.write(self.socket.recv(65536)):
                    raise ConnectionResetError from None

    def encrypt(self, data):
        self.tls.write(data)
        return self.outgoing.read()

    def close_notify(self):
        with contextlib.suppress(ssl.SSLWantReadError):
            self.tls.unwrap()
        return self.outgoing.read()

    def read(self):
        """Returns the next decrypted bytes; none at the end of the connection."""
        try:
            return self.retry(lambda: self.tls.read(65536))
        except (ConnectionError, ssl.SSLError):
            return b""

    def reset_at_close(self):
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
