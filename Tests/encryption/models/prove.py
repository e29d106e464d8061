#!/usr/bin/env python3
"""Runs ProVerif on the models and their mutants: Tests/encryption/models/prove.py [MODEL…]

It needs `proverif` 2.05 in the PATH. Debian 12 and conda-forge lack it, so ./Tests/run does not run this."""

import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time
from typing import NamedTuple

HERE = pathlib.Path(__file__).resolve().parent

# How many queries must be true, and how many after them must be false.
MODELS = {"handshake": (2, 1), "link": (2, 1), "chain": (5, 2), "members": (4, 2), "group": (3, 2)}


class Mutant(NamedTuple):
    """A model without one check. The prover must find an attack on each of the queries."""

    model: str
    fault: str
    old: str
    new: str
    queries: list[int]


MUTANTS = [
    Mutant("link", "the answer's tag is not checked", "if tag = hmac(k, (answer, hash(entry))) then", "", [1]),
    Mutant("link", "the request's tag is not checked", "if tag = hmac(k, (request, u, keys)) then", "", [2]),
    Mutant("chain", "the signature is not checked", "if signed(key, e) then", "", [1, 2]),
    Mutant("chain", "the hash before is not checked", "if before = head then", "", [1]),
    Mutant(
        "chain", "the last device may sign its own entry", "let listed(key) = stateOf(by, known) in",
        "let listed(key) = (let (3, add(=by, own)) = (position, what) in listed(own) else stateOf(by, known)) in",
        [1, 2, 3]),
    Mutant(
        "chain", "a removed device may sign", "let listed(key) = stateOf(by, known) in",
        "let listed(key) = (let removed(old) = stateOf(by, known) in listed(old) else stateOf(by, known)) in", [4]),
    Mutant("chain", "an id may be added again", "if stateOf(d, known) = unknown then", "", [5]),
    Mutant("members", "a stranger may sign", "if has(l, by) then", "", [1, 3]),
    Mutant(
        "members", "the list's signature is not checked",
        "if signed(publicKey(by), (members, hash((g, v, n, rest))), signature) then", "", [2, 3]),
    Mutant(
        "members", "the invitation's signature is not checked",
        "if signed(publicKey(by), (invitation, g, at, n), signature) then", "", [2, 3]),
    Mutant("members", "an invitation outlasts a removal", "if at > leftAt(d, n) then", "", [4]),
    Mutant(
        "members", "only the removal of a member is noted", "(without(l, n), left(n, v, d))",
        "(without(l, n), if has(l, n) then left(n, v, d) else d)", [4]),
    Mutant("group", "anybody gets the sender key", "if has(l, n) then\n      event Gave", "event Gave", [1, 2]),
    Mutant("group", "a removal keeps the chain key", "fresh, pair)", "nextKey(k), pair)", [2]),
    Mutant("group", "a new member gets an earlier chain key", "(with(n, l), nextKey(k), s)", "(with(n, l), k, s)", [2]),
    Mutant("group", "the signature is not checked", "if signed(public, (sealed, payload), signature) then", "", [3]),
]


def results(text: str) -> list[str]:
    """For each query "is true", "is false" or "cannot be proved". "is false" means that an attack was found."""
    with tempfile.NamedTemporaryFile("w", suffix=".pv") as file:
        file.write(text)
        file.flush()
        run = subprocess.run(["proverif", file.name], capture_output=True, text=True, timeout=600, check=False)
    if run.returncode:
        sys.exit(run.stdout[-2000:] + run.stderr)
    return re.findall(r"^RESULT (?!\().* (is true|is false|cannot be proved)\.$", run.stdout, re.MULTILINE)


def check(name: str, text: str, expected: dict[int, str], count: int) -> bool:
    began = time.monotonic()
    found = dict(enumerate(results(text), start=1))
    passes = len(found) == count and expected.items() <= found.items()
    print(f"{'✓' if passes else '✗'} {name} ({time.monotonic() - began:.1f} s)", flush=True)
    if not passes:
        print(f"  expected {expected}\n  found {found}")
    return passes


def prove(model: str) -> list[bool]:
    text = (HERE / f"{model}.pv").read_text()
    true, false = MODELS[model]
    expected = dict(enumerate(["is true"] * true + ["is false"] * false, start=1))
    outcomes = [check(model, text, expected, len(expected))]
    for mutant in (each for each in MUTANTS if each.model == model):
        if text.count(mutant.old) != 1:
            sys.exit(f"{model}.pv must contain this exactly once: {mutant.old}")
        changed, attacks = text.replace(mutant.old, mutant.new), dict.fromkeys(mutant.queries, "is false")
        outcomes.append(check(f"{model}, if {mutant.fault}", changed, attacks, len(expected)))
    return outcomes


if __name__ == "__main__":
    if not set(sys.argv[1:]) <= set(MODELS) or not shutil.which("proverif"):
        sys.exit(f"{__doc__}\nThe models: {', '.join(MODELS)}")
    passed = [outcome for name in sys.argv[1:] or MODELS for outcome in prove(name)]
    print(f"{passed.count(True)} passed, {passed.count(False)} failed")
    sys.exit(not all(passed))
