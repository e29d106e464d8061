"""Follows "Compose" in Containers.md with Docker Compose, podman as its engine, and pebble."""

import json
import os
import shutil

from harness.waiting import wait_for

from . import engine, internet, sandbox
from .sandbox import DOMAIN, GATEWAY, contains, run, step

SOCKET = "/run/engine.sock"


def check_compose(options):
    folder = options.folder
    engine.load_image(options)
    internet.start_name_server(folder)
    internet.add_record(DOMAIN, GATEWAY)
    authority = internet.PublicAuthority(folder)
    sandbox.spawn(folder / "podman.log", "podman", "system", "service", "--time", 0, f"unix://{SOCKET}")
    wait_for("podman", lambda: os.path.exists(SOCKET))
    shutil.copy(sandbox.PACKAGING / "compose.yaml", folder)
    (folder / "compose.override.yaml").write_text(json.dumps({"services": {"roost": {
        "environment": {"ROOST_ACME_DIRECTORY": internet.DIRECTORY, "SSL_CERT_FILE": "/etc/trust.pem"},
        "volumes": [f"{authority.trust}:/etc/trust.pem:ro"], "pull_policy": "never"}}}))

    def compose(words, **more):
        return run("docker-compose", "--host", f"unix://{SOCKET}", *words.split(), cwd=folder, **more)

    with step("without a domain, Compose says what to write"):
        contains(compose("config", status=1), "DOMAIN=")
    with step("the node gets a certificate, and prints an invitation"):
        (folder / ".env").write_text(f"DOMAIN={DOMAIN}\n")
        compose("run --rm roost key new cluster.key")
        compose("up --detach")
        wait_for("the node", lambda: "waiting" in compose("exec roost roost status", status=None), pause=0.5)
        compose("exec roost roost init")
        contains(compose("exec roost roost invite"), f"https://{DOMAIN}/#invite=")
        serial = wait_for("a certificate", lambda: authority.serial_at(GATEWAY))
    with step("a new container keeps the certificate, and people talk over HTTPS"):
        compose("exec roost roost sign-up open")
        compose("down")
        compose("up --detach")
        wait_for("the node", lambda: internet.fetch(f"https://{DOMAIN}/readyz", authority.context))
        assert authority.serial_at(GATEWAY) == serial
        contains(run(options.roost, "demo", "--nodes", f"https://{DOMAIN}"), "bob comes back")
    compose("down --volumes")
