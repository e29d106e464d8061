"""A stored note of a release keeps its meaning."""

import shutil

from harness import build
from harness.regions import wait_until_linked
from push.device import Device

from .globe import Globe

# Asia's backup has bob and kim. Then bob's name was released and taken again, and ada added both as contacts.
# Europe's backup is from after that. Never write them again.
SAMPLE = build.ROOT / "Tests/released/releasenote-1"


class ReleaseNote(Globe):
    def test_the_former_holder_of_the_sample_is_no_contact_in_place_of_the_later_one(self):
        europe, asia = (self.enterContext(self.cluster(place)).nodes[0] for place in (0, 1))
        for node, name, words in (europe, "europe", ["--alone"]), (asia, "asia", []):
            shutil.copytree(SAMPLE / name, node.folder / "backups")
            self.restore(node, *words)
        ada = Device(europe, "ada")
        self.assertEqual(ada.request("GET", "/v1/contacts")["contacts"], ["bob", "kim"])
        self.link(europe, asia, "asia", "--own-name", "europe")
        wait_until_linked([europe, asia])
        self.assertEqual(ada.request("GET", "/v1/contacts")["contacts"], ["kim"])
