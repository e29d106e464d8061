"""People talk through three real nodes, while these are killed."""

import re


def test_sent_messages_survive_kills_and_arrive_once_and_in_order(cluster, person):
    first, second, third = cluster.nodes
    alice = person("alice", first)
    with person("bob", second) as bob:
        bob.prints("* connected to")
        alice.enter("/to bob", "good morning")
        bob.prints("good morning")
        bob.process.stdin.close()
        bob.process.wait()

    third.kill()
    texts = [f"egg {number}" for number in range(1, 6)]
    alice.enter(*texts)
    alice.process.stdin.close()
    # After its input, the chat ends well only when all of its messages are `sent`.
    assert alice.process.wait() == 0

    # Of the two nodes that come back, only one has the messages.
    first.kill()
    second.kill()
    second.start()
    third.start()
    third.wait_until_ready()
    bob = person("bob", third, registers=False)
    bob.prints(texts[-1])
    assert re.findall(r"egg \d", bob.output.read_text()) == texts
