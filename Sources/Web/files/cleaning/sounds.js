import { need, Reader } from "./blanked.js";
import { bytesOf, holds, textAt, viewOf } from "./letters.js";

// Cleans MP3, AAC, FLAC and WAV. Field recorders write their position into tags, and so do programs that take the
// sound from a video. A cover is a photo.

const partsMax = 1024;
const flacBlocks = { last: 0x80, infoBytes: 34, channelsAt: 20 };
const pieceBytes = 1 << 20;
/** Of MP3, by their codes in a frame's header: in kbit/s for MPEG-1 and for later versions, and in Hz for MPEG-1. */
const bitRates = {
    first: [0, 32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320],
    later: [0, 8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 144, 160],
};
const sampleRates = [44_100, 48_000, 32_000];
const id3v1Bytes = 128;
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
    return holds(await last(id3v1Bytes), "TAG") ? id3v1Bytes : 0;
}

/**
 * MP3, AAC or FLAC, without its tags.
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
    return framesOf(sound.slice(start, end));
}

/**
 * The length of the frame of MP3 or AAC that begins so, or 0.
 *
 * @param {Uint8Array} head
 */
function frameBytes(head) {
    if (head[0] !== 0xff) return 0;
    if ((head[1] & 0xf6) === 0xf0) return ((head[3] & 3) << 11) | (head[4] << 3) | (head[5] >> 5);
    if ((head[1] & 0xe6) !== 0xe2) return 0;
    const divisor = [4, NaN, 2, 1][(head[1] >> 3) & 3];
    const [samples, rates] = divisor === 1 ? [1152, bitRates.first] : [576, bitRates.later];
    const length = Math.floor((125 * samples * rates[head[2] >> 4] * divisor) / sampleRates[(head[2] >> 2) & 3]);
    return length ? length + ((head[2] >> 1) & 1) : 0;
}

/**
 * The length of the tag or the zeros that begin so. Files that were joined have them between their frames.
 *
 * @param {Uint8Array} head
 */
function gapBytes(head) {
    if (holds(head, "ID3")) return id3Bytes(head);
    if (holds(head, "TAG")) return id3v1Bytes;
    need(head[0] === 0);
    const zeros = head.findIndex((byte) => byte > 0);
    return zeros < 0 ? head.length : zeros;
}

/**
 * The whole frames of an MP3 or AAC.
 *
 * @param {Blob} sound
 */
async function framesOf(sound) {
    const file = new Reader(sound);
    const runs = /** @type {{ start: number, end: number }[]} */ ([]);
    for (let at = 0; at < file.size;) {
        const head = await file.read(at, 256);
        const length = frameBytes(head);
        const [end, last] = [at + (length || gapBytes(head)), runs.at(-1)];
        if (length && end <= file.size) {
            if (last?.end === at) last.end = end;
            else need(runs.push({ start: at, end }) <= partsMax);
        }
        at = end;
    }
    need(runs.length > 0);
    return runs.map(({ start, end }) => sound.slice(start, end));
}

const flacChecksums = Uint16Array.from({ length: 256 }, (_, byte) => {
    let crc = byte << 8;
    for (let bit = 0; bit < 8; bit++) crc = (crc << 1) ^ (crc & 0x8000 ? 0x8005 : 0);
    return crc;
});

/**
 * A frame of FLAC states no length. But it ends with its checksum, so that of any number of whole frames is 0.
 *
 * @param {Reader} file
 * @param {number} start
 */
async function hasOnlyFlacFrames(file, start) {
    let crc = 0;
    for (let at = start; at < file.size; at += pieceBytes) {
        const piece = await file.read(at, pieceBytes);
        for (let i = 0; i < piece.length; i++) crc = ((crc << 8) & 0xffff) ^ flacChecksums[(crc >> 8) ^ piece[i]];
    }
    return crc === 0;
}

/**
 * Only the first block is needed to play it (RFC 9639).
 *
 * @param {Blob} sound
 */
async function cleanFlac(sound) {
    const file = new Reader(sound);
    need(holds(await file.read(5, 3), `\0\0${String.fromCharCode(flacBlocks.infoBytes)}`));
    // With more than two channels, a comment may say which is which.
    const channels = 1 + (((await file.read(flacBlocks.channelsAt, 1))[0] >> 1) & 7);
    need(channels <= 2);
    let at = 4;
    for (let count = 0, isLast = false; !isLast; count++) {
        const head = await file.read(at, 4);
        isLast = head[0] >= flacBlocks.last;
        at += 4 + (viewOf(head).getUint32(0) & 0xffffff);
        need(at < file.size && count < partsMax);
    }
    need(await hasOnlyFlacFrames(file, at));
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
