"""Tests/ArchitectureTests reads only text. So it is compiled without SwiftPM, and does not wait for the build."""

import hashlib
import os

import pytest
from harness import build

from .running import check, swift_tests


@pytest.mark.swift("ArchitectureTests")
def test_architecture(request):
    sources = [build.ROOT / "Tests/XCTMain.swift", *sorted((build.ROOT / "Tests/ArchitectureTests").rglob("*.swift"))]
    inputs = [check("swiftc", "--version"), *((path, path.read_bytes()) for path in sources)]
    program = build.REPORTS / f"architecture-{hashlib.sha256(repr(inputs).encode()).hexdigest()[:8]}"
    if not program.exists():
        unfinished = program.with_suffix(f".{os.getpid()}")
        check("swiftc", "-Onone", "-wmo", "-swift-version", "6", "-parse-as-library", "-o", unfinished,
              "-module-name", "ArchitectureTests", *sources)
        unfinished.replace(program)
    swift_tests(request, r"ArchitectureTests\.", program)
