"""Takes all lists from a build."""

import pathlib
import tempfile

from harness import network, nodes

from . import commands, library, node, settings, sources
from .build import Build
from .outputs import Outputs


def take(directory: pathlib.Path, known_paths: set[str]) -> dict[str, set[str]]:
    """Returns the lists by name. The node is asked for `known_paths`, and for the paths in the sources."""
    with tempfile.TemporaryDirectory(prefix="roost-surface-") as scratch, network.free_ports() as port:
        build = Build(directory, pathlib.Path(scratch), port)
        lists = {
            "commands": set(commands.entries(commands.description(build))), "swift": set(library.entries(build)),
            "errors": set(sources.error_codes(build)), "frames": set(sources.frames(build))}
        lists["settings"] = {*settings.entries(build, lists["commands"]), *sources.variables(build)}
        return lists | take_from_node(build, known_paths)


def take_from_node(build: Build, known_paths: set[str]) -> dict[str, set[str]]:
    for name in "cluster.key", "data.key":
        build.output("key", "new", name)
    options = [
        "--cluster-key", str(build.scratch / "cluster.key"), "--data-key", str(build.scratch / "data.key"),
        "--loops", "1", "--free-bytes-min", "1", "--media-free-percent", "0", "--sends-per-second", "0"]
    running = nodes.Node(build.roost, build.scratch, 0, build.port, f"127.0.0.1:{build.port + 1}", options)
    running.start()
    try:
        running.wait_until_ready("/livez")
        outputs = Outputs(build, running)
        return {
            "chat": set(outputs.chat_commands()), "json": set(outputs.json_keys()),
            "metrics": {*node.metrics(running), *sources.metric_names(build)},
            "routes": set(node.routes(running, known_paths | sources.paths(build))),
            "exits": set(outputs.exit_codes())}
    finally:
        running.kill()
