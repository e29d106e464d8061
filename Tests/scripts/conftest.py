import os

import pytest


@pytest.fixture
def stand_in(tmp_path, monkeypatch):
    """`stand_in(name, script)` puts a shell script in front of the PATH."""
    folder = tmp_path / "bin"
    folder.mkdir()
    monkeypatch.setenv("PATH", f"{folder}:{os.environ['PATH']}")

    def write(name, script):
        (folder / name).write_text(f"#!/bin/bash\n{script}\n")
        (folder / name).chmod(0o755)
        return folder / name
    return write
