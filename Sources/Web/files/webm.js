import { join, u64 } from "../encryption/bytes.js";

// Firefox records WebM as a live stream, without a duration and an index. Players cannot seek in that. RFC 9559
// describes the elements.

export const ids = {
    head: 0x1a45dfa3, segment: 0x18538067, info: 0x1549a966, scale: 0x2ad7b1, duration: 0x4489, tracks: 0x1654ae6b,
    track: 0xae, trackNumber: 0xd7, video: 0xe0, alphaMode: 0x53c0, groupedBlock: 0xa1,
    seeks: 0x114d9b74, trackType: 0x83, trackName: 0x536e, codec: 0x86, checksum: 0xbf, room: 0xec,
    muxer: 0x4d80, writer: 0x5741,
    cluster: 0x1f43b675, time: 0xe7, block: 0xa3, blockGroup: 0xa0,
    cues: 0x1c53bb6b, cue: 0xbb, cueTime: 0xb3, cuePlace: 0xb7, cueTrack: 0xf7, cueCluster: 0xf1,
};
const nsPerMs = 1_000_000;
const keyFrameFlag = 0x80;

/** @param {Uint8Array} bytes */
const numberOf = (bytes) => bytes.reduce((sum, byte) => sum * 256 + byte, 0);

/** @param {Uint8Array} bytes */
export const isMatroska = (bytes) => numberOf(bytes.subarray(0, 4)) === ids.head;

/** @param {number} id @param {...(Uint8Array | number)} parts Each number takes eight bytes, whatever its value. */
function element(id, ...parts) {
    const content = join(...parts.map((part) => (typeof part === "number" ? u64(BigInt(part)) : part)));
    const name = u64(BigInt(id)).subarray(4 + Math.floor(Math.clz32(id) / 8));
    return join(name, u64((1n << 56n) | BigInt(content.length)), content);
}

/**
 * The id of an element, and the place of its content.
 *
 * @param {Uint8Array} bytes
 * @param {number} at
 */
export function headerAt(bytes, at) {
    // The leading zeros of an id or a length tell its width.
    const lengthAt = at + Math.clz32(bytes[at]) - 23;
    const width = Math.clz32(bytes[lengthAt]) - 23;
    const start = lengthAt + width;
    const digits = bytes.subarray(lengthAt, start).map((byte, i) => (i ? byte : byte & (0xff >> width)));
    const isOpen = digits.every((byte, i) => byte === (i ? 0xff : 0xff >> width));
    return { id: numberOf(bytes.subarray(at, lengthAt)), start, length: numberOf(digits), isOpen };
}

/**
 * The elements in their order. It enters those whose length a live stream leaves open.
 *
 * @param {Uint8Array} bytes
 * @param {number[]} [more] It enters these too.
 */
function* elementsOf(bytes, more = []) {
    const entered = [ids.segment, ids.info, ids.cluster, ...more];
    for (let at = 0; at < bytes.length;) {
        const { id, start, length } = headerAt(bytes, at);
        const end = entered.includes(id) ? start : start + length;
        yield { id, whole: bytes.subarray(at, end), content: bytes.subarray(start, end) };
        at = end;
    }
}

/**
 * Adds a duration and an index to a recording of this browser. One that has an index, or is no such WebM, stays.
 *
 * @param {Uint8Array} bytes
 * @param {number} [soundMs] The length of a voice. Without it, this is a video that lasts until its last block.
 */
export function withIndex(bytes, soundMs) {
    if (!isMatroska(bytes)) return bytes;
    const all = [...elementsOf(bytes.slice())];
    const [tracks, scale, cues, block] = [ids.tracks, ids.scale, ids.cues, ids.block]
        .map((wanted) => all.find(({ id }) => id === wanted));
    if (!tracks || !block || cues?.content.length || (scale && numberOf(scale.content) !== nsPerMs)) return bytes;
    const runs = /** @type {{ ms: number, parts: Uint8Array[] }[]} */ ([]);
    let lastMs = 0;
    for (const { id, whole, content } of all) {
        if (id === ids.time) runs.push({ ms: numberOf(content), parts: [] });
        // Sound can begin at each block. The flags follow the track and the time.
        if (id === ids.block && soundMs !== undefined) content[3] |= keyFrameFlag;
        if (id === ids.block) lastMs = (runs.at(-1)?.ms ?? 0) + (((content[1] << 24) >> 16) | content[2]);
        if ([ids.time, ids.block, ids.blockGroup].includes(id)) runs.at(-1)?.parts.push(whole);
    }
    if (!runs.every(({ ms }) => Number.isSafeInteger(ms))) return bytes;
    const duration = new Uint8Array(8);
    new DataView(duration.buffer).setFloat64(0, soundMs ?? lastMs);
    const front = join(element(ids.info, element(ids.scale, nsPerMs), element(ids.duration, duration)), tracks.whole);
    const clusters = runs.map(({ parts }) => element(ids.cluster, ...parts));
    // Firefox makes the pictures the first track, and begins each cluster with a key frame.
    const track = element(ids.cueTrack, soundMs === undefined ? 1 : block.content[0] & 0x7f);
    /** @param {number} first The place of the first cluster. */
    const index = (first) => {
        let at = first;
        return element(ids.cues, ...runs.map(({ ms }, i) => {
            const place = element(ids.cuePlace, track, element(ids.cueCluster, at));
            at += clusters[i].length;
            return element(ids.cue, element(ids.cueTime, ms), place);
        }));
    };
    return join(all[0].whole, element(ids.segment, front, index(front.length + index(0).length), ...clusters));
}

/**
 * Marks a recorded video as opaque, in place: Chromium claims transparency, which WebKit does not play.
 *
 * @param {Uint8Array} bytes
 * @returns {number | undefined} How many frames it has, if it is a WebM.
 */
export function markOpaque(bytes) {
    if (!isMatroska(bytes)) return undefined;
    let [track, pictures, frames] = [0, 0, 0];
    for (const { id, content } of elementsOf(bytes, [ids.tracks, ids.track, ids.video, ids.blockGroup])) {
        if (id === ids.trackNumber) track = numberOf(content);
        if (id === ids.video) pictures = track;
        if (id === ids.alphaMode) content.fill(0);
        if ([ids.block, ids.groupedBlock].includes(id) && (content[0] & 0x7f) === pictures) frames++;
    }
    return frames;
}
