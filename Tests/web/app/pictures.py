"""What the tools for screenshots share."""

import os

from .world import nodes

# isort: split
from PIL import Image

PAGES = nodes.ROOT / "Sources/Docs/Screenshots"


def prefer_inter(folder):
    """Browsers that start later use the font Inter, if it is installed (Debian's fonts-inter)."""
    (folder / "fonts.conf").write_text("""<fontconfig><include>/etc/fonts/fonts.conf</include>
<match><test name="family"><string>DejaVu Sans</string></test>
<test name="family" qual="all" compare="not_eq"><string>DejaVu Sans Mono</string></test>
<edit name="family" mode="prepend" binding="strong"><string>Inter</string></edit></match></fontconfig>""")
    os.environ["FONTCONFIG_FILE"] = str(folder / "fonts.conf")


def save_small(source, path):
    image = Image.open(source).convert("RGB")
    # A palette makes the file a third as large, but a photo would get stripes.
    (image.quantize(256, Image.MAXCOVERAGE, kmeans=3) if image.getcolors(10_000) else image).save(path, optimize=True)
