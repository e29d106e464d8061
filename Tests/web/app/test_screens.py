"""axe checks every screen of the tour."""

import pytest

from .review import barriers
from .screens import tour
from .world import DESKTOP

NODES = 3


@pytest.mark.slow
def test_axe_finds_nothing_on_any_screen(world):
    found = []
    for number, (name, tab) in enumerate(tour(world)):
        for theme, size in ("dark", {"width": 320, "height": 568}), ("light", DESKTOP["viewport"]):
            tab.page.set_viewport_size(size)
            tab.page.emulate_media(color_scheme=theme)
            # In the short form axe sees every screen, with the two layouts in turn.
            asks_axe = not world.is_short or theme == ("dark", "light")[number % 2]
            found += [f"{name}, {theme}: {barrier}" for barrier in barriers(tab.page, asks_axe)]
    assert not found, "\n".join(found)
