"""Searches packet captures and data directories for text, through every encoding that is not encryption."""

import base64
import collections
import ctypes
import json
import re
import struct


def spellings(text):
    """The text in UTF-8, as a JSON string and in hex, and each of these inside base64 at all three alignments."""
    for form in {text.encode(), json.dumps(text)[1:-1].encode(), text.encode().hex().encode()}:
        yield form
        for start in range(3):
            whole = form[start:len(form) - (len(form) - start) % 3]
            yield base64.b64encode(whole)
            yield base64.urlsafe_b64encode(whole)


def found(texts, places):
    """The texts that occur in any of these byte strings."""
    everything = b"\0".join(places)
    return [text for text in texts if any(form in everything for form in spellings(text))]


def tcp_streams(capture):
    """The bytes of each direction of each TCP connection in a pcap file of IPv4 loopback, by (from port, to port)."""
    streams, starts, offset = collections.defaultdict(list), {}, 24
    while offset + 16 <= len(capture):
        [length] = struct.unpack_from("=I", capture, offset + 8)
        packet = capture[offset + 16 + 14:offset + 16 + length]
        offset += 16 + length
        if packet[9] != 6:
            continue
        segment = packet[(packet[0] & 15) * 4:]
        *ports, sequence = struct.unpack_from(">HHI", segment)
        ports, payload, is_first = tuple(ports), segment[(segment[12] >> 4) * 4:], segment[13] & 2
        if is_first:
            starts[ports] = sequence + 1
            streams[ports].append(bytearray())
        elif payload and ports in starts:
            stream, position = streams[ports][-1], (sequence - starts[ports]) % 2**32
            stream.extend(bytes(max(0, position - len(stream))))
            stream[position:position + len(payload)] = payload
    return [(ports, bytes(stream)) for ports, connections in streams.items() for stream in connections]


def masked(payload, key):
    """Applies the mask of a WebSocket client, or removes it."""
    return bytes(byte ^ key[index % 4] for index, byte in enumerate(payload))


def unmasked(stream):
    """The payloads of a WebSocket client's frames. Other streams stay as they are."""
    if not stream.startswith(b"GET /v1/connect"):
        return stream
    offset = stream.index(b"\r\n\r\n") + 4
    parts = [stream[:offset]]
    while offset < len(stream):
        length = stream[offset + 1] & 127
        extra = {126: 2, 127: 8}.get(length, 0)
        if extra:
            length = int.from_bytes(stream[offset + 2:offset + 2 + extra], "big")
        offset += 2 + extra + 4
        parts.append(masked(stream[offset:offset + length], stream[offset - 4:offset]))
        offset += length
    return b"".join(parts)


def stored(folder):
    """The name and content of each file below a folder, and each compressed block of the log, decompressed."""
    lz4 = ctypes.CDLL("liblz4.so.1")
    for path in filter(lambda path: path.is_file(), folder.rglob("*")):
        content = path.read_bytes()
        # A node reserves space with a long file of zeros, which would slow the search.
        yield from (bytes(path), content.rstrip(b"\0"))
        for block in re.finditer(b"RBLK[\1-\4]\1\0\0", content):
            length, decoded_length = struct.unpack_from("<II", content, block.end())
            payload, decoded = content[block.start() + 48:][:length], ctypes.create_string_buffer(decoded_length)
            assert lz4.LZ4_decompress_safe(payload, decoded, len(payload), decoded_length) == decoded_length, path
            yield decoded.raw
