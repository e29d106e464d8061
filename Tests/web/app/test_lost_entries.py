"""A browser brings back the removal of a device that a restore has lost."""

from operators.test_identities import OlderBackup

from .test_recovery import act, link
from .world import PASSWORD, until


def test_a_lost_removal_returns_with_its_proof(start_cluster, world_of):
    world = world_of(start_cluster(1, slots=8))
    first, _ = world.pair()
    second = link(world, first)
    first.page.close()
    point = OlderBackup(world.nodes)
    act(second, "await home.client.removeDevice(home.client.trust.devices[0], value)", PASSWORD)
    act(second, "await home.client.ownChain()")
    point.strike()
    until("the removal", lambda: len(second.api("GET", "devices")["devices"]) == 1)
