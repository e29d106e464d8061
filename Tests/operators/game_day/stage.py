"""Three nodes, each on its own host and disk, and the services around them. Only for use in story.py."""

import base64
import json
import os
import pathlib
import ssl
import subprocess
from typing import Any

from harness.certificates import Authority
from harness.faulty_s3 import FaultyS3
from harness.http_client import request
from harness.nodes import ROOT
from harness.operating import fetch, run
from harness.waiting import wait_for
from push.services import Service

HOSTS = ROOT / "cluster/hosts"
NETWORK = "gameday"


def mount_disk(path: pathlib.Path) -> None:
    path.mkdir(exist_ok=True)
    run("mount", "-t", "tmpfs", "-o", "size=512m,mode=700", "game-day", path)


def answers(url: str) -> bool:
    try:
        return request("GET", url).status < 300
    except OSError:
        return False


class Host:
    def __init__(self, stage: "Stage", number: int) -> None:
        self.stage, self.number, self.name = stage, number, f"n{number}"
        self.address, self.data = f"{stage.subnet}.{number}", stage.folder / self.name
        self.admin = f"{self.address}:7402"
        run(HOSTS, "add", NETWORK, number)
        mount_disk(self.data)
        certificate, key = self.certify(days=90)
        self.command = [
            stage.roost, "node", "--name", self.name, "--data", self.data, "--listen", f"{self.address}:7400",
            "--peer-listen", f"{self.address}:7401", "--admin-listen", self.admin, "--tls-certificate", certificate,
            "--tls-key", key, *stage.options]
        self.start()

    def certify(self, days: int) -> tuple[str, str]:
        return self.stage.authority.issue(self.name, f"IP:{self.address}", days)

    def start(self, *host_options: str) -> None:
        with self.data.with_suffix(".log").open("a") as log:
            self.process = subprocess.Popen(
                [HOSTS, "run", NETWORK, str(self.number), *host_options, *self.command], stdout=log, stderr=log)

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def wait_until(self, path: str) -> None:
        def is_there() -> bool:
            assert self.process.poll() is None, f"{self.name} has ended"
            return answers(f"http://{self.admin}{path}")

        wait_for(f"{path} of {self.name}", is_there, 0.2)

    def roost(self, *arguments: object) -> str:
        return run(self.stage.roost, *arguments, "--data", self.data)

    def read(self, path: str) -> str:
        return fetch(f"http://{self.admin}{path}", self.stage.token.read_text().strip())

    def overview(self) -> Any:
        return json.loads(self.read("/admin/v1/overview"))


class Stage:
    def __init__(self, roost: pathlib.Path, folder: pathlib.Path) -> None:
        self.roost, self.folder, self.client_numbers = roost, folder, iter(range(100, 250))
        # cluster/hosts and libfaketime leave files there.
        for path in ("/run", "/etc/netns", "/dev/shm"):
            mount_disk(pathlib.Path(path))
        run("ip", "link", "set", "lo", "up")
        run(HOSTS, "open", NETWORK)
        self.subnet = run(HOSTS, "address", NETWORK, 1).rsplit(".", 1)[0]
        here = f"{self.subnet}.254"
        self.authority, self.s3, self.webhook = Authority(folder), FaultyS3(folder, here), Service(here)
        self.tls = ssl.create_default_context(cafile=self.authority.certificate)
        run(roost, "key", "new", folder / "cluster.key")
        secret = self.secret("webhook", "whsec_" + base64.b64encode(os.urandom(32)).decode())
        self.options = [
            "--cluster-key", folder / "cluster.key", "--seeds", f"{self.subnet}.1:7401", "--loops", "1", "--no-web",
            "--password-cost", "4", "--sign-up", "open", "--free-bytes-min", "32M", "--media-uploads", "64",
            *self.s3.node_options, "--push-delay-seconds", "1", "--webhook-url", f"{self.webhook.url}/events",
            "--webhook-secrets", secret, "--webhook-private", here, "--accounts-per-minute", "0"]
        self.hosts = self.n1, self.n2, self.n3 = [Host(self, number) for number in (1, 2, 3)]
        self.wait_until("/livez")
        self.n1.roost("init", "--expect", 3, "--slots", 8)
        self.wait_until("/readyz")
        self.token = self.secret("roost-read-token", self.n1.roost("read-token"))
        mount_disk(folder / "backup")
        self.n1.roost("backup", folder / "backup/night", "--pace", 100)

    def client_address(self) -> str:
        """A new one. Nodes slow down an address that connects often, which would calm a storm."""
        address = f"{self.subnet}.{next(self.client_numbers)}"
        run("ip", "address", "add", f"{address}/24", "dev", f"{NETWORK}-leg")
        return address

    def secret(self, name: str, text: str) -> pathlib.Path:
        path = self.folder / name
        path.touch(0o600)
        path.write_text(text)
        return path

    def wait_until(self, path: str) -> None:
        for host in self.hosts:
            host.wait_until(path)
