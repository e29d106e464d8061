"""The people of world.py in Firefox, which speaks Marionette."""

from harness.marionette import Firefox

from .plain import FIND, PlainPage, PlainTab
from .webkit import ELEMENT, KEYS
from .world import World, until

PREFERENCES = {
    "network.proxy.type": 0, "network.manage-offline-status": False, "network.dns.disabled": True,
    "media.navigator.streams.fake": True, "media.navigator.permission.disabled": True}


class FirefoxPage(PlainPage):
    def __init__(self, folder):
        self.firefox = Firefox(folder, PREFERENCES)
        super().__init__(self.firefox.process)

    def open(self):
        self.firefox.connect()

    def evaluate(self, expression, argument=None):
        script = f"const value = ({expression}); return typeof value === 'function' ? value(arguments[0]) : value"
        return self.firefox.command("WebDriver:ExecuteScript", script=script, args=[argument])["value"]

    def goto(self, url):
        self.firefox.command("WebDriver:Navigate", url=url)
        self.watch()

    def press(self, key):
        strokes = [{"type": kind, "value": KEYS[key]} for kind in ("keyDown", "keyUp")]
        self.firefox.command("WebDriver:PerformActions", actions=[{"type": "key", "id": "keys", "actions": strokes}])

    def click(self, selector, text=None):
        def has_clicked():
            try:
                for element in self.evaluate(FIND, [selector, text])[-1:]:
                    self.firefox.command("WebDriver:ElementClick", id=element[ELEMENT])
                    return True
            except AssertionError as error:
                # The page has drawn the element again, so nothing was clicked.
                if "stale element reference" not in str(error):
                    raise
            return False

        until(f"a click on {selector} {text}", has_clicked)


class FirefoxWorld(World):
    def start_browser(self):
        pass

    def visit(self, name, node=0):
        page = FirefoxPage(self.folder / f"firefox-{len(self.contexts)}")
        self.contexts.append(page)
        page.open()
        return PlainTab(page, name, self.urls[node])
