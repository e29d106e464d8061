import { Blanked, need } from "./blanked.js";
import { bytesOf, holds, viewOf } from "./letters.js";

// Cleans Ogg (RFC 3533). The second packet of each stream has its comments. It keeps its length, and becomes empty.

/** No vendor and no comments. Vorbis ends them with a set bit. */
const emptyComments = [["OpusTags", ""], ["\x03vorbis", "\x01"], ["\x81theora", ""]]
    .map(([name, end]) => ({ name, bytes: bytesOf(name + "\0".repeat(8) + end) }));
const places = { serial: 14, checksum: 22, count: 26, lengths: 27 };
const firstPageFlag = 2;
/** A shorter segment ends its packet. */
const segmentBytesMax = 255;

/** @param {Uint8Array} page */
function checksumOf(page) {
    let crc = 0;
    for (const byte of page) {
        crc ^= byte << 24;
        for (let bit = 0; bit < 8; bit++) crc = (crc << 1) ^ (crc < 0 ? 0x04c11db7 : 0);
    }
    return crc;
}

/** @param {Uint8Array} page Is changed. @param {{ packets: number, isInPacket: boolean }} stream */
function blankComments(page, stream) {
    let at = places.lengths + page[places.count];
    for (const length of page.subarray(places.lengths, at)) {
        const segment = page.subarray(at, at + length);
        if (stream.packets === 1) {
            const empty = stream.isInPacket ? [] : emptyComments.find(({ name }) => holds(segment, name))?.bytes;
            need(empty);
            segment.fill(0).set(empty);
        }
        stream.isInPacket = length === segmentBytesMax;
        if (!stream.isInPacket) stream.packets++;
        at += length;
    }
    viewOf(page).setInt32(places.checksum, checksumOf(page.fill(0, places.checksum, places.count)), true);
    return page;
}

/** @param {Blob} media */
export async function cleanOgg(media) {
    const file = new Blanked(media);
    const streams = /** @type {Map<number, { packets: number, isInPacket: boolean }>} */ (new Map());
    for (let at = 0; at < file.size;) {
        const head = await file.read(at, places.lengths + segmentBytesMax);
        const start = places.lengths + head[places.count];
        const length = head.subarray(places.lengths, start).reduce((sum, bytes) => sum + bytes, start);
        need(holds(head, "OggS") && at + length <= file.size);
        const serial = viewOf(head).getUint32(places.serial);
        if (head[5] & firstPageFlag) streams.set(serial, { packets: 0, isInPacket: false });
        const stream = streams.get(serial);
        need(stream);
        if (stream.packets > 1) file.keep(at, at + length);
        else file.put(at, blankComments((await file.read(at, length)).slice(), stream));
        at += length;
    }
    need([...streams.values()].every(({ packets }) => packets > 1));
    return file.finish();
}
