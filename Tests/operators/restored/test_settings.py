"""A terminal goes on with the sample of its settings. One that it cannot decode would stop the step that reads it."""

import base64
import json

from harness import build
from harness.operating import run
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal

from .service import Service

SAMPLE = build.ROOT / "Tests/released/records/settings"


def test_stored_settings_open(own_network, roost, port):
    sample = dict(line.split("\t") for line in SAMPLE.read_text().splitlines())
    with Service(roost, roost, port) as service:
        service.start(1)
        service.operate("init", "--expect", 1, "--slots", 8)
        service.wait_until_ready()
        login = "--register", "--password", PASSWORD, "--node", service.nodes[0].url
        ada, bob = Terminal(service, "ada", *login), Terminal(service, "bob", *login)
        for terminal in ada, bob:
            terminal.see("connected to")
        ada.enter("/group hens bob", "/link", "Before")
        hens = ada.see(r"/join (\S+) ")[1]
        bob.see("Before")
        ada.leave()
        bob.write("ada", "Skipped")
        bob.write("ada", "Shown")
        bob.has("ada", "Shown", "✓")
        bob.leave()
        [[skipped]] = service.execute("bob", "SELECT hash FROM message WHERE text = ?", b"Skipped")
        [[shown]] = service.execute("bob", "SELECT hash FROM message WHERE text = ?", b"Shown")
        bob = Terminal(service, "bob")
        for name, value in sample.items():
            key = f"reach {hens}" if name.startswith("reach ") else name
            message = shown if name.startswith("place ") else skipped
            key = key.replace("+G/9uJcbYHZnwEWQadaZXw==", base64.b64encode(message).decode())
            service.execute("ada", "INSERT OR REPLACE INTO setting VALUES (?, ?)", key, value.encode())
        run(*service.command("recovery", "status", device="ada"))

        service.operate("backup", service.folder / "backup", "--pace", 100)
        service.start(1)
        service.operate("restore", service.folder / "backup", "--expect", 1, "--slots", 8)
        service.wait_until_ready()
        ada = Terminal(service, "ada")
        ada.write(hens, "Afterwards")
        ada.has(hens, "Afterwards", "✓✓")
        ada.has("bob", "Shown")
        assert "Skipped" not in str(ada.history("bob"))
        ada.enter("/block bob")
        ada.leave()
        [[place]] = service.execute("ada", "SELECT id FROM message WHERE text = ?", b"Shown")
        assert int(place) == 5000
        [[blocks]] = service.execute("ada", "SELECT json FROM setting WHERE name = 'blocks'")
        assert json.loads(blocks)[:-1] == json.loads(sample["blocks"])
        [[times]] = service.execute("ada", "SELECT json FROM setting WHERE name = 'lostTimes'")
        assert json.loads(times)[:-1] == json.loads(sample["lostTimes"])
        run(*service.command("recovery", "new", "--password", PASSWORD, device="ada"))
        [[proofs]] = service.execute("ada", "SELECT json FROM setting WHERE name = 'entryProofs'")
        assert json.loads(proofs).items() > json.loads(sample["entryProofs"]).items()
