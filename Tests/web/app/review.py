"""Checks a screen with axe. With ROOST_SHOTS=FOLDER it does so in two sizes and directions, and takes screenshots."""

import io
import os
import pathlib

from .world import DESKTOP, PHONE

# isort: split
from axe_playwright_python.base import AXE_SCRIPT
from PIL import Image

GAP = 12


def barriers(page, asks_axe):
    """What axe finds, and what scrolls sideways."""
    if not page.evaluate("'axe' in window"):
        page.evaluate(f"() => {{ {AXE_SCRIPT}\n }}")
    return page.evaluate("""async (asksAxe) => [
        ...(asksAxe ? (await axe.run({ resultTypes: ["violations"], preload: false })).violations : [])
            .map(({ id, nodes }) => `${id}: ${nodes[0].html.slice(0, 150)}`),
        ...[...document.querySelectorAll("body, .scroll, dialog")]
            .filter((part) => part.scrollWidth > part.clientWidth)
            .map((part) => `too wide: ${part.cloneNode().outerHTML}`),
    ]""", asks_axe)


def save_sheet(rows, path):
    """Joins rows of screenshots to one picture."""
    height = max(shot.height for shot in rows[0]) + GAP
    sheet = Image.new("RGB", (sum(shot.width + GAP for shot in rows[0]), height * len(rows)), "grey")
    for number, row in enumerate(rows):
        for place, shot in enumerate(row):
            sheet.paste(shot, (sum(before.width + GAP for before in row[:place]), number * height))
    path.parent.mkdir(parents=True, exist_ok=True)
    sheet.save(path)


def review(tab, name, show=None):
    """`show(tab)` opens the screen on a freshly loaded page. Without it, the page is taken in its present language."""
    folder = os.environ.get("ROOST_SHOTS")
    found, rows, before = [], [], tab.page.viewport_size
    for language in ["ar", "en"] if folder and show else [None]:
        if language:
            tab.speak(language)
        if show:
            show(tab)
        rows.append([])
        for size in [DESKTOP["viewport"], PHONE["viewport"]] if folder else [before]:
            tab.page.set_viewport_size(size)
            found += [f"{name}, {tab.language}, {size['width']}: {barrier}" for barrier in barriers(tab.page, True)]
            if folder:
                rows[-1].append(Image.open(io.BytesIO(tab.page.screenshot(caret="initial"))))
        tab.page.set_viewport_size(before)
    if folder:
        save_sheet(rows, pathlib.Path(folder, f"{name}.png" if show else f"{name}-{tab.language}.png"))
    assert not found, "\n".join(found)
