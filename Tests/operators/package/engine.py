"""A podman with its own storage, inside the sandbox."""

import os
import subprocess

from .sandbox import run

PACKAGES = ["podman", "crun"]
IMAGE = "localhost/roost"
RESTRICTED = ["--read-only", "--cap-drop", "all", "--security-opt", "no-new-privileges", "--pull", "never"]


def podman(*arguments, **options):
    return run("podman", *arguments, **{"errors": subprocess.PIPE, **options})


def load_image(options):
    folder = options.folder
    (folder / "containers.conf").write_text(f"""
        [containers]
        cgroups = "disabled"
        default_ulimits = []
        log_driver = "k8s-file"
        [network]
        network_config_dir = "{folder}/networks"
        [engine]
        cgroup_manager = "cgroupfs"
        events_logger = "file"
        lock_type = "file"
        runtime = "crun"
        """)
    (folder / "storage.conf").write_text(
        f'[storage]\ndriver = "overlay"\ngraphroot = "{folder}/storage"\nrunroot = "/run/storage"\n')
    os.environ.update(CONTAINERS_CONF=f"{folder}/containers.conf", CONTAINERS_STORAGE_CONF=f"{folder}/storage.conf")
    # podman keeps caches and addresses there, whatever its settings say.
    run("mount", "-t", "tmpfs", "tmpfs", "/var/lib")
    # crun does not support the hybrid layout.
    if os.path.ismount("/sys/fs/cgroup/unified"):
        run("umount", "/sys/fs/cgroup/unified")
    podman("load", "--input", options.packages / "roost-image.tar")
