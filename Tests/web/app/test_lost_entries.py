"""A restore loses the removal or the addition of a device."""

import pytest

from operators.test_identities import OlderBackup

from .test_recovery import act, link
from .world import PASSWORD, until


def test_a_lost_removal_returns_with_its_proof(start_cluster, world_of):
    world = world_of(start_cluster(1, slots=8))
    first = world.person("mira")
    second = link(world, first)
    first.page.close()
    point = OlderBackup(world.nodes)
    act(second, "await home.client.removeDevice(home.client.trust.devices[0], value)", PASSWORD)
    act(second, "await home.client.ownChain()")
    point.strike()
    until("the removal", lambda: len(second.api("GET", "devices")["devices"]) == 1)


@pytest.mark.slow
def test_the_message_of_a_device_from_the_lost_time_is_marked(start_cluster, world_of):
    world = world_of(start_cluster(1, slots=8))
    first, reader = world.pair()
    reader.page.close()
    point = OlderBackup(world.nodes)
    second = link(world, first)
    second.open_chat(reader.name)
    second.say("Orphan")
    first.open_chat(reader.name)
    first.tick("Orphan", "Sent")
    second.page.close()
    point.strike()
    first.tick("Orphan", "Not delivered")
