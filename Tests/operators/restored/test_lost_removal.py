"""Eve is removed after the backup. Only Bob sees that, and Alice, the admin, returns last."""

from harness.waiting import wait_for
from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal

from .service import Service


def test_nobody_writes_to_a_returned_member(own_network, roost, port):
    with Service(roost, roost, port) as service:
        service.start(1)
        service.operate("init", "--expect", 1, "--slots", 8)
        service.wait_until_ready()
        login = "--register", "--password", PASSWORD, "--node", service.nodes[0].url
        people = alice, bob, carol, eve = [Terminal(service, name, *login) for name in ("alice", "bob", "carol", "eve")]
        for terminal in people:
            terminal.see("connected to")
        alice.enter("/group hens bob carol eve", "/link", "/link off")
        hens = alice.see(r"/join (\S+) ")[1]
        alice.write(hens, "Hello")
        for terminal in bob, carol, eve:
            terminal.has(hens, "Hello")
        for terminal in carol, eve:
            terminal.leave()
        service.operate("backup", service.folder / "backup", "--pace", 100)
        bob.write(hens, "Lost")
        alice.has(hens, "Lost")
        alice.enter("/remove eve")
        bob.see("alice removed eve")
        for terminal in alice, bob:
            terminal.leave()

        service.start(1)
        service.operate("restore", service.folder / "backup", "--expect", 1, "--slots", 8)
        service.wait_until_ready()
        carol, eve = Terminal(service, "carol"), Terminal(service, "eve")
        carol.see("may have brought removed people back")
        carol.write(hens, "Careless")
        eve.has(hens, "Careless")
        bob = Terminal(service, "bob")
        bob.has(hens, "Careless")
        carol.see("has brought eve back")
        for terminal in bob, carol:
            terminal.write(hens, f"Secret of {terminal.user}")

        alice = Terminal(service, "alice")
        for name in "bob", "carol":
            alice.has(hens, f"Secret of {name}")
        carol.has(hens, "Lost")
        # The first line is from the lost removal.
        wait_for("bob's second line about eve",
                 lambda: sum("eve is no longer in the group" in line for line in bob.history(hens)) >= 2, 0.2)
        eve.see("alice removed eve")
        assert "Secret" not in eve.printed()
