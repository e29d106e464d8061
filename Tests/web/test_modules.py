"""The tests of the browser client that are written in JavaScript."""

import os
import subprocess

import pytest

from harness import build

pytestmark = pytest.mark.needs("nodejs")


def run(script, *arguments, **variables):
    subprocess.run(
        ["node", f"Tests/web/{script}", *arguments], cwd=build.ROOT, env={**os.environ, **variables}, check=True)


@pytest.mark.needs("node-typescript")
def test_modules_in_node():
    run("run.js", *([] if build.IS_LONG else ["--node-only"]))


def test_devices_with_a_real_node(roost, port):
    run("with-node.js", roost, ROOST_CLUSTER_PORT=str(port))


@pytest.mark.needs("node-typescript")
def test_client_as_it_is_served(roost, port):
    run("served.js", roost, ROOST_CLUSTER_PORT=str(port))


@pytest.mark.needs("chromium", "chromium-headless-shell")
def test_modules_in_chromium(own_network):
    run("browser.js", "chromium" if build.IS_LONG else "chromium-headless-shell")
