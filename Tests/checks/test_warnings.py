"""The tested compiler has no warning about our code.

The option -warnings-as-errors would stop users with a newer compiler. Passing it only for tests would compile
everything twice. So this reads the diagnostics that the compiler keeps for each module.
"""

import re

import pytest
from harness import build
from runner import swift

from .running import check

pytestmark = pytest.mark.needs("tested-swift")


def diagnostics(path):
    """The files and the messages. They stand as plain text in LLVM's bitstream."""
    return [text.decode() for text in re.findall(rb"[ -~]{12,}", path.read_bytes())]


@pytest.mark.builds("everything")
def test_no_target_has_a_warning():
    names = [name for name, target in swift.targets().items() if any((build.ROOT / target.folder).rglob("*.swift"))]
    modules = [name.replace("-", "_") for name in names]
    if found := [line for name in modules for line in diagnostics(build.DIRECTORY / f"{name}.build/{name}.dia")]:
        pytest.fail("\n".join(found), pytrace=False)


def test_a_warning_is_found(tmp_path):
    (tmp_path / "a.swift").write_text("func f() { let unused = 1 }")
    check("swiftc", "-frontend", "-typecheck", "a.swift", "-serialize-diagnostics-path", "a.dia", cwd=tmp_path)
    assert "'unused' was never used" in "".join(diagnostics(tmp_path / "a.dia"))
