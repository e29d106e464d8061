"""Finds the blocks and records in a segment of the log, as Sources/Docs/Design/Log.md describes them."""

import ctypes
import dataclasses
import struct

HEADER_BYTES, BLOCK_HEADER_BYTES = 64, 48
RECORDS, INDEX, FOOTER, END = 1, 2, 3, 4
MESSAGE, REGISTER, WATERMARK, FAN_OUT, BUNDLE = 1, 4, 8, 31, 60
LZ4 = ctypes.CDLL("liblz4.so.1")


@dataclasses.dataclass(frozen=True)
class Record:
    kind: int
    head: bytes
    body: bytes

    @property
    def address(self):
        """The user, group or part with which the heads of the kinds above begin."""
        return self.head[1:1 + self.head[0]].decode("latin-1")

    @property
    def waiting_messages(self):
        """Of a bundle."""
        return struct.unpack_from("<I", self.head, 1 + self.head[0] + 16)[0]


@dataclasses.dataclass(frozen=True)
class Block:
    type: int
    start: int
    stored: bytes

    @property
    def end(self):
        return self.start + len(self.stored)

    @property
    def records(self):
        if self.type != RECORDS:
            return []
        payload, [length] = self.stored[BLOCK_HEADER_BYTES:], struct.unpack_from("<I", self.stored, 12)
        if self.stored[5]:
            decoded = ctypes.create_string_buffer(length)
            assert LZ4.LZ4_decompress_safe(payload, decoded, len(payload), length) == length
            payload = decoded.raw
        records, offset = [], 0
        while offset < length:
            head_bytes, start = varint(payload, offset + 3)
            body_bytes, start = varint(payload, start)
            body = start + head_bytes
            records.append(Record(payload[offset + 2], payload[start:body], payload[body:body + body_bytes]))
            offset = body + body_bytes
        return records


def varint(content, offset):
    value = shift = 0
    while True:
        value |= (content[offset] & 127) << shift
        offset, shift = offset + 1, shift + 7
        if content[offset - 1] < 128:
            return value, offset


def blocks(content):
    """The blocks of an undamaged, unencrypted segment, without one that is still being written."""
    found, offset = [], HEADER_BYTES
    while offset + BLOCK_HEADER_BYTES <= len(content):
        magic, block_type, length = struct.unpack_from("<4sB3xI", content, offset)
        assert magic == b"RBLK" and RECORDS <= block_type <= END, f"the sweep knows no such block at {offset}"
        if (end := offset + BLOCK_HEADER_BYTES + length) > len(content):
            break
        found.append(Block(block_type, offset, content[offset:end]))
        offset = end
    return found


def paths(data):
    """The segments of a data directory, the oldest first."""
    return sorted(data.glob("log/*.segment"))


def records(data):
    return [record for path in paths(data) for block in blocks(path.read_bytes()) for record in block.records]
