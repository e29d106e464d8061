import { need, Reader } from "./blanked.js";
import { bytesOf, holds, textAt, viewOf } from "./letters.js";

// Cleans MP3, AAC, FLAC and WAV. Field recorders write their position into tags, and so do programs that take the
// sound from a video. A cover is a photo.

const partsMax = 1024;
const flacBlocks = { last: 0x80, infoBytes: 34 };
const waveChunks = ["fmt ", "fact", "data"];

/**
 * The whole length of an ID3v2 tag, by its header or its footer.
 *
 * @param {Uint8Array} head
 */
const id3Bytes = (head) =>
    head.subarray(6, 10).reduce((sum, byte) => sum * 128 + byte, 0) + (head[5] & 0x10 ? 20 : 10);

/**
 * The length of the tag that ends here, or 0.
 *
 * @param {Reader} file
 * @param {number} end
 */
async function tagBefore(file, end) {
    const last = (/** @type {number} */ count) => file.read(Math.max(0, end - count), Math.min(end, count));
    const ape = await last(32);
    if (holds(ape, "APETAGEX")) return viewOf(ape).getUint32(12, true) + (ape[23] & 0x80 ? 32 : 0);
    if (holds(await last(10), "3DI\x04")) return id3Bytes(await last(10));
    need(!/LYRICS(200|END)/.test(textAt(await last(9), 0, 9)));
    return holds(await last(128), "TAG") ? 128 : 0;
}

/**
 * MP3, AAC or FLAC, without the tags before and behind it.
 *
 * @param {Blob} sound
 */
export async function cleanStream(sound) {
    const file = new Reader(sound);
    let [start, end] = [0, file.size];
    for (let count = 0; ; count++) {
        const head = await file.read(start, 10);
        const [front, back] = [holds(head, "ID3") ? id3Bytes(head) : 0, await tagBefore(file, end)];
        [start, end] = [start + front, end - back];
        need(start < end && count < partsMax);
        if (front + back === 0) break;
    }
    if (holds(await file.read(start, 4), "fLaC")) return cleanFlac(sound.slice(start, end));
    // Some programs put more zeros behind a tag than it counts.
    const head = await file.read(start, 4096);
    const first = head.findIndex((byte) => byte > 0);
    need(head[first] === 0xff && head[first + 1] >= 0xe0);
    return [sound.slice(start + first, end)];
}

/**
 * Only the first block is needed to play it (RFC 9639).
 *
 * @param {Blob} sound
 */
async function cleanFlac(sound) {
    const file = new Reader(sound);
    need(holds(await file.read(5, 3), `\0\0${String.fromCharCode(flacBlocks.infoBytes)}`));
    let at = 4;
    for (let count = 0, isLast = false; !isLast; count++) {
        const head = await file.read(at, 4);
        isLast = head[0] >= flacBlocks.last;
        at += 4 + (viewOf(head).getUint32(0) & 0xffffff);
        need(at < file.size && count < partsMax);
    }
    return [bytesOf("fLaC"), Uint8Array.of(flacBlocks.last), sound.slice(5, 8 + flacBlocks.infoBytes), sound.slice(at)];
}

/** @param {Blob} sound */
export async function cleanWave(sound) {
    const file = new Reader(sound);
    const parts = /** @type {Blob[]} */ ([]);
    let hasSound = false;
    for (let at = 12, count = 0; at + 8 <= file.size; count++) {
        const head = await file.read(at, 8);
        const [type, length] = [textAt(head, 0, 4), viewOf(head).getUint32(4, true)];
        // A recorder that was interrupted leaves the length of its sound at 0, or too long.
        need(count < partsMax && at + 8 + length <= file.size);
        hasSound ||= type === "data" && length > 0;
        const end = at + 8 + length + (length % 2);
        if (waveChunks.includes(type)) parts.push(sound.slice(at, end));
        at = end;
    }
    need(hasSound);
    const header = bytesOf("RIFF\0\0\0\0WAVE");
    viewOf(header).setUint32(4, parts.reduce((sum, { size }) => sum + size, 4), true);
    return [header, ...parts];
}
