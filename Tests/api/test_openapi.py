"""The OpenAPI files of both ports. Tests/security/access compares routes.txt with the routers."""

import re

import pytest

from harness import openapi
from harness.http_client import request
from harness.operating import admin_request
from security.access.routes import ROWS

PAGES = {"/", "/dashboard"}
PORTS = ["client", "admin"]


@pytest.mark.parametrize("name", PORTS)
def test_a_file_has_each_route_and_says_whether_it_needs_a_token(name):
    file = openapi.read(name)
    described = {
        route: {} not in (operation.get("security", file["security"]) or [{}])
        for route, operation in openapi.operations(file).items()}
    assert described == {
        (path, method): admitted != "anybody"
        for (side, path, method), admitted in ROWS.items() if side == name and path not in PAGES}


@pytest.mark.parametrize("name", PORTS)
def test_each_id_is_unique_and_each_component_is_defined_and_used(name):
    file = openapi.read(name)
    ids = [operation["operationId"] for operation in openapi.operations(file).values()]
    assert len(ids) == len(set(ids))
    kinds = file["components"].keys() - {"securitySchemes"}
    defined = {f"#/components/{kind}/{each}" for kind in kinds for each in file["components"][kind]}
    assert {each["$ref"] for each in openapi.objects(file) if "$ref" in each} == defined


@pytest.mark.parametrize("name", PORTS)
def test_each_error_code_is_in_the_manual(name):
    pages = "".join((openapi.FOLDER / "../../../Docs" / page).read_text() for page in [
        "Apps/Protocol.md", "Run/AdminAPI.md"])
    codes = set(re.findall(r"\b[A-Z]+(?:_[A-Z]+)+\b", str(openapi.read(name))))
    assert codes and {code for code in codes if f"`{code}`" not in pages} == set()


def test_a_node_serves_both_files_also_without_the_browser_client(start_cluster):
    [node] = start_cluster(1, ["--no-web"], slots=8).nodes
    answer = request("GET", node.url + "/v1/openapi.json").ok()
    assert (answer.headers["Content-Type"], answer.json()) == ("application/json", openapi.read("client"))
    assert admin_request(node, "/admin/v1/openapi.json") == (openapi.FOLDER / "admin.json").read_text()
