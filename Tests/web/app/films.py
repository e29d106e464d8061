"""Videos of any size without a video encoder: a lossy WebP is a key frame of VP8."""

import io
import pathlib
import random
import struct

from .photos import Image

WIDTH, HEIGHT = 320, 240
FRAMES_PER_SECOND = 10


def element(name, *parts):
    """An element of Matroska. All lengths and numbers have eight bytes."""
    content = b"".join(part.to_bytes(8, "big") if isinstance(part, int) else part for part in parts)
    return bytes.fromhex(name) + (1 << 56 | len(content)).to_bytes(8, "big") + content


def write(path, size):
    """Writes a WebM of noise with at least this size. Its index is at the end. Returns its seconds."""
    webp = io.BytesIO()
    Image.frombytes("RGB", (WIDTH, HEIGHT), random.Random(1).randbytes(3 * WIDTH * HEIGHT)).save(webp, "WEBP")
    frame = webp.getvalue()[20:]
    times = range(0, 1000, 1000 // FRAMES_PER_SECOND)
    blocks = b"".join(element("a3", struct.pack(">BhB", 0x81, ms, 0x80), frame) for ms in times)
    seconds = size // len(blocks) + 1
    clusters = [element("1f43b675", element("e7", 1000 * second), blocks) for second in range(seconds)]
    info = element("1549a966", element("2ad7b1", 1_000_000), element("4489", struct.pack(">d", 1000 * seconds)))
    video = element("e0", element("b0", WIDTH), element("ba", HEIGHT))
    track = element("ae", element("d7", 1), element("73c5", 1), element("83", 1), element("86", b"V_VP8"), video)

    def head(index_at):
        seek = element("4dbb", element("53ab", bytes.fromhex("1c53bb6b")), element("53ac", index_at))
        return element("114d9b74", seek) + info + element("1654ae6b", track)

    places = [len(head(0)) + second * len(clusters[0]) for second in range(seconds + 1)]
    index = element("1c53bb6b", *(
        element("bb", element("b3", 1000 * second), element("b7", element("f7", 1), element("f1", places[second])))
        for second in range(seconds)))
    segment = element("18538067", head(places[-1]), *clusters, index)
    path.write_bytes(element("1a45dfa3", element("4282", b"webm")) + segment)
    return seconds


def padded(folder, name, size):
    """Writes an MP4 or QuickTime sample with empty room at its end, and returns its path."""
    path, content = folder / name, (pathlib.Path(__file__).parent / "samples" / name).read_bytes()
    with path.open("wb") as file:
        file.write(content + struct.pack(">I4s", size - len(content), b"free"))
        file.truncate(size)
    return path
