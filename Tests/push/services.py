"""Stand-ins for push services and webhook receivers."""

import base64
import collections
import contextlib
import http.server
import queue
import socketserver
import ssl
import threading
import time

from harness import packages
from harness.waiting import wait_for

packages.modules("crypto")
import h2.config
import h2.connection
import h2.events

Request = collections.namedtuple("Request", "path headers body time client")


def encode(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class HTTP1(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self):
        answer = self.server.take(
            self.path, self.headers.items(), self.rfile.read(int(self.headers["content-length"])), self.client_address)
        if callable(answer):
            self.close_connection = True
            return answer(self.connection)
        status, headers, body = answer
        self.send_response(status)
        for header in {"content-length": len(body), **headers}.items():
            self.send_header(*header)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class HTTP2(socketserver.BaseRequestHandler):
    def handle(self):
        assert self.request.selected_alpn_protocol() == "h2"
        peer = h2.connection.H2Connection(h2.config.H2Configuration(client_side=False, header_encoding="ascii"))
        peer.initiate_connection()
        self.request.sendall(peer.data_to_send())
        requests = {}
        while data := self.request.recv(65536):
            for event in peer.receive_data(data):
                if isinstance(event, h2.events.RequestReceived):
                    requests[event.stream_id] = dict(event.headers), bytearray()
                elif isinstance(event, h2.events.DataReceived):
                    requests[event.stream_id][1].extend(event.data)
                    peer.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
                elif isinstance(event, h2.events.StreamEnded):
                    headers, body = requests.pop(event.stream_id)
                    status, _, text = self.server.take(headers[":path"], headers.items(), body, self.client_address)
                    peer.send_headers(event.stream_id, [(":status", str(status))])
                    peer.send_data(event.stream_id, text, end_stream=True)
            self.request.sendall(peer.data_to_send())


class Service(socketserver.ThreadingTCPServer):
    """Sorts requests into queues by `key`. Answers from the list for that key, then with 200.

    An answer is a status, headers and a body, or a function that takes the socket."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, host="127.0.0.1", certificate=None, handler=HTTP1, key=lambda request: request.path):
        super().__init__((host, 0), handler)
        self.port = self.server_address[1]
        self.url = f"https://localhost:{self.port}" if certificate else f"http://{host}:{self.port}"
        self.key, self.queues, self.answers, self.connections, self.tls = key, {}, {}, 0, None
        if certificate:
            self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            self.tls.load_cert_chain(*certificate)
            self.tls.set_alpn_protocols(["h2" if handler is HTTP2 else "http/1.1"])
        threading.Thread(target=self.serve_forever, args=[0.1], daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def finish_request(self, request, client):
        self.connections += 1
        # Nodes close connections at any time, and tests kill them.
        with contextlib.suppress(OSError):
            with self.tls.wrap_socket(request, server_side=True) if self.tls else request as connection:
                super().finish_request(connection, client)

    def take(self, path, headers, body, client):
        request = Request(path, {name.lower(): value for name, value in headers}, body, time.monotonic(), client)
        answers = self.answers.get(self.key(request))
        answer = answers.pop(0) if answers else (200, {}, b"")
        self.queue(self.key(request)).put(request)
        return answer

    def queue(self, key):
        return self.queues.setdefault(key, queue.Queue())

    def next(self, key):
        wait_for(f"a request for {key}", self.queue(key).qsize)
        return self.queue(key).get()
