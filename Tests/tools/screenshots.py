"""Takes a screenshot of each screen: desktop and phone, light and dark. Writes them to .build/screenshots, with one
sheet for each screen that shows all four. Uses the font Inter if it is installed (Debian's fonts-inter).
"""

import pathlib

from web.app.world import DESKTOP, PHONE, World, argument_parser, nodes
from PIL import Image
from web.app.pictures import PAGES, prefer_inter, save_small
from web.app.screens import tour

FOLDER = nodes.ROOT / ".build/screenshots"
VARIANTS = [("phone", "dark"), ("phone", "light"), ("desktop", "dark"), ("desktop", "light")]
GAP = 16

parser = argument_parser(__doc__)
parser.add_argument("--prototype", type=pathlib.Path, help="the design's index.html: a second row on each sheet")
parser.add_argument("--pages", action="store_true", help="also replace the screenshots in the documentation")
options = parser.parse_args()


def take(page, name):
    """Takes all variants, and returns them as a row."""
    tools = page.context.new_cdp_session(page)
    page.mouse.move(0, 0)
    page.evaluate("document.querySelector('.toast')?.remove()")
    row = []
    for device, theme in VARIANTS:
        page.set_viewport_size((PHONE if device == "phone" else DESKTOP)["viewport"])
        tools.send("Emulation.setTouchEmulationEnabled", {"enabled": device == "phone"})
        page.emulate_media(color_scheme=theme)
        path = FOLDER / f"{name}-{device}-{theme}.png"
        page.screenshot(path=path)
        row.append(Image.open(path))
    return row


def sheet(rows):
    height = PHONE["viewport"]["height"] + GAP
    whole = Image.new("RGB", (sum(image.width + GAP for image in rows[0]), height * len(rows)), "gray")
    for y, row in enumerate(rows):
        for x, image in enumerate(row):
            whole.paste(image, (sum(before.width + GAP for before in row[:x]), y * height))
    return whole


FOLDER.mkdir(parents=True, exist_ok=True)
prefer_inter(FOLDER)

with World(options) as world:
    world.start(1)
    prototype = world.browser.new_page(reduced_motion="reduce")
    for name, tab in tour(world):
        rows = [take(tab.page, name)]
        if options.prototype:
            prototype.goto(f"{options.prototype.resolve().as_uri()}?bare#{name}")
            if name in prototype.evaluate("Object.keys(all)"):
                rows.append(take(prototype, f"prototype/{name}"))
        sheet(rows).save(FOLDER / f"{name}.jpg", quality=90)
if options.pages:
    for path in PAGES.glob("*.png"):
        if not path.name.startswith("dashboard-"):
            save_small(FOLDER / path.name, path)
print(f"The screenshots are in {FOLDER}")
