"""Alice first sees the new holder of a name after a restore, so her groups leave him out until she trusts him."""

from released.samples.stage import PASSWORD
from released.samples.terminal import Terminal

from .service import Service


def test_the_author_can_send_again_what_a_trusted_identity_has_missed(own_network, roost, port):
    with Service(roost, roost, port) as service:
        service.start(1)
        service.operate("init", "--expect", 1, "--slots", 8)
        service.wait_until_ready()
        login = "--register", "--password", PASSWORD, "--node", service.nodes[0].url
        people = alice, carol, dave = [Terminal(service, name, *login) for name in ("alice", "carol", "dave")]
        for terminal in people:
            terminal.see("connected to")
        carol.enter("/group hens alice dave", "/link", "/link off")
        hens = carol.see(r"/join (\S+) ")[1]
        carol.write(hens, "Hello")
        alice.has(hens, "Hello")
        alice.write(hens, "To the first")
        dave.has(hens, "To the first")
        dave.leave()
        for command in "delete", "release":
            service.operate("user", command, "dave", "--yes")
        dave = Terminal(service, "dave-2", *login)
        dave.see("connected to")
        carol.enter("/add dave")
        for terminal in alice, dave:
            terminal.see("carol added dave")
        for terminal in alice, carol, dave:
            terminal.leave()
        service.operate("backup", service.folder / "backup", "--pace", 100)

        service.start(1)
        service.operate("restore", service.folder / "backup", "--expect", 1, "--slots", 8)
        service.wait_until_ready()
        alice, dave = Terminal(service, "alice"), Terminal(service, "dave-2")
        alice.see("Groups leave dave out")
        alice.write(hens, "Meanwhile")
        number = alice.see(r"(#\d+) ✓ .*Meanwhile")[1]
        alice.enter("/trust dave")
        alice.see("not delivered to hens: Meanwhile")
        alice.enter(f"/again {number}")
        dave.has(hens, "Meanwhile")
        assert "To the first" not in dave.printed()
