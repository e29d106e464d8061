"""Runs inside schemathesis, in the folder that `openapi.fuzz` has prepared."""

import json
import pathlib
from typing import Any

import schemathesis

ADDRESSES = json.loads(pathlib.Path("addresses.json").read_text())
schemathesis.serializer.alias("application/offset+octet-stream", "application/octet-stream")


def with_own_addresses(value: Any) -> Any:
    if isinstance(value, dict):
        return {name: ADDRESSES.get(name) or with_own_addresses(inner) for name, inner in value.items()}
    return [with_own_addresses(inner) for inner in value] if isinstance(value, list) else value


@schemathesis.hook
def before_call(context: Any, case: Any, kwargs: Any) -> None:
    case.body = with_own_addresses(case.body)


@schemathesis.hook
def after_call(context: Any, case: Any, response: Any) -> None:
    with open("statuses", "a") as file:
        print(case.operation.definition.raw["operationId"], response.status_code, file=file)
