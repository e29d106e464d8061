"""An ACME authority on loopback: Debian's pebble, with a name server that gives 127.0.0.1 for every name."""

import json
import os
import pathlib
import shutil
import socket
import ssl
import subprocess

from .certificates import Authority
from .http_client import request
from .waiting import wait_for


def is_open(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Pebble:
    """Uses four ports from `port` on, and checks challenges at `http_port`. It refuses a quarter of all nonces.

    `trust` is the file for SSL_CERT_FILE. Each start forgets all accounts, and adds a new root to that file.
    """

    def __init__(self, folder: pathlib.Path, port: int, http_port: int) -> None:
        self.folder = pathlib.Path(folder) / "pebble"
        self.folder.mkdir()
        self.port, self.http_port = port, http_port
        self.directory = f"https://localhost:{port}/dir"
        self.name_server = f"127.0.0.1:{port + 2}"
        authority = Authority(self.folder)
        self.certificate, self.key = authority.issue("server")
        self.trust = str(shutil.copy(authority.certificate, self.folder / "trust.pem"))
        self.processes: list[subprocess.Popen[bytes]] = []

    def start(self, lifetime_seconds: int = 90 * 86400, reuses_checks: bool = False) -> None:
        acme, management, names, names_management = (f"127.0.0.1:{self.port + offset}" for offset in range(4))
        settings = self.folder / "pebble.json"
        settings.write_text(json.dumps({"pebble": {
            "listenAddress": acme, "managementListenAddress": management, "certificate": self.certificate,
            "privateKey": self.key, "httpPort": self.http_port, "certificateValidityPeriod": lifetime_seconds}}))
        environment = {**os.environ, "PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "25",
                       "PEBBLE_AUTHZREUSE": "100" if reuses_checks else "0"}
        for port, command in [
            (self.port + 2, ["pebble-challtestsrv", "-http01", "", "-https01", "", "-tlsalpn01", "", "-dns01", names,
                             "-management", names_management, "-defaultIPv6", ""]),
            (self.port, ["pebble", "-strict", "-config", str(settings), "-dnsserver", names]),
        ]:
            with open(self.folder / "log", "ab") as log:
                self.processes.append(subprocess.Popen(command, stdout=log, stderr=log, env=environment))
            wait_for(command[0], lambda port=port: is_open(port) and is_open(port + 1))
        context = ssl.create_default_context(cafile=self.trust)
        with open(self.trust, "ab") as trust:
            trust.write(request("GET", f"https://{management}/roots/0", context=context).ok().body)

    def stop(self) -> None:
        while self.processes:
            process = self.processes.pop()
            process.kill()
            process.wait()

    def issued(self) -> int:
        """The number of certificates of all starts."""
        return (self.folder / "log").read_text().count("Issued certificate serial")

    def __enter__(self) -> "Pebble":
        try:
            self.start()
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()
