"""One person of an app keeps one account across regions and a restore."""

import concurrent.futures
import re

from harness.regions import wait_until_linked
from operators.single_sign_on.app import App
from operators.single_sign_on.test_app_login import Shop

from .globe import Globe


class AppLogin(Globe):
    def test_two_regions_agree_on_an_account_and_it_outlasts_the_first(self):
        app = App(self.folder)
        west, east = (Shop(self.enterContext(self.cluster(place, *app.settings)), app) for place in (0, 1))
        [europe], [asia] = west.nodes, east.nodes
        self.link(europe, asia, "asia", "--own-name", "europe")
        wait_until_linked([europe, asia])
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            for subject in "race 1", "race 2", "race 3", "race 4":
                [name] = set(pool.map(Shop.name, [west, east] * 2, [subject] * 4))
                self.assertEqual([site.enter(subject)["user"] for site in (west, east)], [name, name])
                listed = "".join(site.roost("user", "list", "--search", subject) for site in (west, east))
                self.assertEqual(set(re.findall(r"\bu[0-9a-f]{16}\b", listed)), {name})
        mover = east.name("mover")
        self.operate(asia, "user", "move", mover, "--region", "europe")
        self.assertEqual(west.enter("mover")["user"], mover)
        self.operate(europe, "backup", europe.folder / "backups", "--pace", 100)
        asia.kill()
        self.operate(europe, "region", "unlink", "asia", "--yes")
        self.assertEqual(west.enter("mover")["user"], mover)
        self.restore(europe, "--alone")
        europe.wait_until_ready()
        self.assertEqual(west.enter("mover")["user"], mover)
