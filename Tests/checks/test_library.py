"""RoostClient as app developers get it: the sample app of its page, its documentation, and its backend for Apple."""

import re
import shlex

import pytest
from harness import build

from .running import check

PAGE = (build.ROOT / "Sources/Docs/Apps/Swift.md").read_text()
MANIFEST, APP, OUTPUT = re.findall(r"^```.*?\n(.*?)^```", PAGE, re.M | re.S)[:3]
URL = "https://example.org/roost.git"
NOT_FOR_APPS = [
    f"/{path.name}{ending}" for folders in ("Server/*/*", "Commands/*")
    for path in (build.ROOT / "Sources").glob(folders) for ending in (".build/", ".o")]


def objects(product):
    return shlex.split((product.with_suffix(".product") / "Objects.LinkFileList").read_text())


def is_for_apps(path):
    return not any(name in path.rsplit("-linux-", 1)[-1] for name in NOT_FOR_APPS)


def assert_that_it_works(app, cluster, folder):
    assert "liblz4" not in check("readelf", "--dynamic", app)
    assert check(app, cluster.nodes[0].url, cwd=folder, timeout=120) == OUTPUT
    # The second run finds the devices and the message of the first.
    assert check(app, cluster.nodes[0].url, cwd=folder, timeout=120) == OUTPUT.replace("1\n", "2\n")


@pytest.mark.builds("roost")
def test_the_sample_app_links_without_the_server_and_prints_what_the_page_says(cluster, tmp_path):
    assert len(APP.splitlines()) <= 30
    (tmp_path / "main.swift").write_text(APP)
    linked = filter(is_for_apps, objects(build.DIRECTORY / "roost"))
    (tmp_path / "objects").write_text("".join(f'"{path}"\n' for path in linked))
    check("swiftc", "-swift-version", "6", *build.import_options(), "main.swift", "@objects", "-lstdc++",
          "-Xlinker", "--gc-sections", "-o", "dinner", cwd=tmp_path)
    assert_that_it_works(tmp_path / "dinner", cluster, tmp_path)


def test_the_manifest_of_the_sample_app_asks_for_our_library(tmp_path):
    (tmp_path / "Package.swift").write_text(MANIFEST)
    package = check("swift", "package", "dump-package", cwd=tmp_path)
    assert URL in package and '"RoostClient"' in package
    assert '.library(name: "RoostClient", targets: ["RoostClient"])' in (build.ROOT / "Package.swift").read_text()


@pytest.mark.long
def test_swiftpm_builds_the_sample_app_from_the_url_of_the_last_commit(start_cluster, tmp_path):
    check("git", "init", "--bare", tmp_path / "roost.git")
    check("git", "push", tmp_path / "roost.git", "HEAD:refs/heads/main")
    package = tmp_path / "dinner"
    (package / "Sources/dinner").mkdir(parents=True)
    (package / "Sources/dinner/main.swift").write_text(APP)
    (package / "Package.swift").write_text(MANIFEST.replace(URL, (tmp_path / "roost.git").as_uri()))
    check("swift", "build", "--build-system", "native", "--product", "dinner", cwd=package)
    app = package / ".build/debug/dinner"
    assert any("/RoostClient.build/" in path for path in objects(app))
    assert all(map(is_for_apps, objects(app)))
    assert_that_it_works(app, start_cluster(), package)


@pytest.mark.builds("roost")
def test_the_backend_for_the_systems_of_apple():
    check("Tests/cryptokit", build.DIRECTORY)


@pytest.mark.builds("roost")
def test_the_documentation_has_no_dead_link():
    check("Tests/documentation", "--skip-build", *(["--draft"] if build.IS_DRAFT else []))
