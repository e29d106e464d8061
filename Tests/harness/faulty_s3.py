"""A stand-in for S3 with faults."""

import contextlib
import http.server
import pathlib
import threading
import time


class FaultyS3(http.server.ThreadingHTTPServer):
    """A bucket that forgets its objects. `refusal` is an error code for all requests, `seconds` the time of a PUT."""

    def __init__(self, folder: pathlib.Path, host: str = "127.0.0.1") -> None:
        super().__init__((host, 0), Handler)
        self.refusal: str | None = None
        self.seconds, self.version = 0, "null"
        keys = folder / "keys"
        keys.touch(0o600)
        keys.write_text("aws_access_key_id = a\naws_secret_access_key = b\n")
        endpoint = f"http://{host}:{self.server_port}"
        self.node_options = ["--media-store", "s3://hens", "--s3-endpoint", endpoint, "--s3-credentials", str(keys)]
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def handle(self):
        # Tests kill nodes.
        with contextlib.suppress(ConnectionError):
            super().handle()

    def answer(self, status, body="", headers=()):
        if self.server.refusal:
            status, body = 403, f"<Error><Code>{self.server.refusal}</Code></Error>"
        self.send_response(status)
        for header in [("content-length", len(body)), *headers]:
            self.send_header(*header)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body.encode())

    def do_GET(self):
        self.answer(200, "<ListBucketResult/>")

    def do_HEAD(self):
        self.answer(404)

    def do_PUT(self):
        for _ in range(self.server.seconds):
            time.sleep(1)
            self.rfile.read(1)
        self.rfile.read(int(self.headers["content-length"]) - self.server.seconds)
        self.answer(200, headers=[("x-amz-version-id", self.server.version)])

    def log_message(self, *_):
        pass
