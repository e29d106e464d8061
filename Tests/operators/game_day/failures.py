"""The ten failures, and what the operator must be told. Each function breaks something, yields, and repairs it."""

import dataclasses
import os
import shutil
import subprocess
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager

from harness.nodes import MIB
from harness.operating import run

from .crowd import Person, repeat
from .stage import HOSTS, NETWORK, Stage


@dataclasses.dataclass
class Failure:
    make: Callable[[Stage], AbstractContextManager[None]]
    alert: str
    # The kind of the overview's first problem, a pattern for its cause, and the beginning of its command.
    kind: str
    cause: str
    command: str
    # Whether the alert must name n3, and no other node.
    blames_n3: bool = False
    # Further alerts that may fire.
    also: tuple[str, ...] = ()
    is_outage: bool = False


@contextmanager
def dead_node(stage: Stage) -> Iterator[None]:
    stage.n3.kill()
    yield
    stage.n3.start()


@contextmanager
def two_dead_nodes(stage: Stage) -> Iterator[None]:
    stage.n2.kill()
    with dead_node(stage):
        yield
    stage.n2.start()


@contextmanager
def full_disk(stage: Stage) -> Iterator[None]:
    ballast = stage.n3.data / "ballast"
    with ballast.open("wb") as file:
        os.posix_fallocate(file.fileno(), 0, shutil.disk_usage(ballast).free - 8 * MIB)
    yield
    ballast.unlink()


@contextmanager
def slow_disk(stage: Stage) -> Iterator[None]:
    tracer = subprocess.Popen([
        "strace", "-qq", "-f", "-p", str(stage.n3.process.pid), "-o", os.devnull, "-e", "trace=fdatasync",
        "-e", "inject=fdatasync:delay_enter=600ms"])
    yield
    tracer.terminate()
    tracer.wait()


@contextmanager
def partition(stage: Stage) -> Iterator[None]:
    for pair in ((1, 3), (3, 1), (2, 3), (3, 2)):
        run(HOSTS, "cut", NETWORK, *pair)
    yield
    run(HOSTS, "heal", NETWORK)


@contextmanager
def wrong_clock(stage: Stage) -> Iterator[None]:
    stage.n3.kill()
    stage.n3.start("--clock", "600")
    stage.n3.wait_until("/readyz")
    yield
    stage.n3.kill()
    stage.n3.start()


@contextmanager
def expiring_certificate(stage: Stage) -> Iterator[None]:
    stage.n3.certify(days=3)
    yield
    stage.n3.certify(days=90)


@contextmanager
def failing_s3(stage: Stage) -> Iterator[None]:
    stage.s3.refusal = "InvalidAccessKeyId"
    yield
    stage.s3.refusal = None


@contextmanager
def failing_push(stage: Stage) -> Iterator[None]:
    stage.webhook.answers["/events"] = [(503, {}, b"")] * 10_000
    yield
    stage.webhook.answers.clear()


@contextmanager
def reconnect_storm(stage: Stage) -> Iterator[None]:
    ends = [repeat(Person(f"restless{number}", host).look_in, 0.8) for number, host in enumerate(stage.hosts * 8)]
    yield
    for end in ends:
        end.set()


START, JOURNAL = "sudo systemctl start roost", "journalctl -u roost"
FAILURES = {failure.make.__name__.replace("_", "-"): failure for failure in [
    Failure(dead_node, "RoostNodeAway", "nodeAway", "n3 is not running", START, blames_n3=True),
    Failure(two_dead_nodes, "RoostNoMajority", "noMajority", "n2 and n3 are not running", START,
            also=("RoostNodeAway",), is_outage=True),
    Failure(full_disk, "RoostDiskFull", "diskFull", "disk of n3 is full", "df -h", blames_n3=True),
    Failure(slow_disk, "RoostSlowDisk", "slowDisk", "disk of n3 is slow", "iostat", blames_n3=True),
    Failure(partition, "RoostPartition", "partition", "n3.*partition|partition.*n3", "ping"),
    Failure(wrong_clock, "RoostWrongClock", "wrongClock", "clock of n3", "sudo timedatectl", blames_n3=True),
    Failure(expiring_certificate, "RoostCertificateExpiring", "certificate", "certificate.* n3.* expires in",
            "sudo systemctl reload roost", blames_n3=True),
    Failure(failing_s3, "RoostS3Failing", "s3", "S3", JOURNAL),
    Failure(failing_push, "RoostPushFailing", "push", "push.*webhook|webhook.*push", JOURNAL),
    Failure(reconnect_storm, "RoostReconnectStorm", "reconnectStorm", "reconnect storm", "roost top"),
]}
