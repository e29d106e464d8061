import { join } from "../../encryption/bytes.js";
import { crc32 } from "../crc32.js";
import { need, partsMax } from "./blanked.js";
import { bytesOf, holds, textAt, viewOf } from "./letters.js";

// Cleans JPEG, PNG and WebP. Only the parts that draw the picture are copied.

const exifHead = "Exif\0\0";
const orientationTag = 0x0112;
export const pngHead = "\x89PNG\r\n\x1a\n";
const pngChunks = [
    "IHDR", "PLTE", "IDAT", "IEND", "tRNS", "gAMA", "cHRM", "sRGB", "iCCP", "sBIT", "cICP", "mDCV", "cLLI", "pHYs",
    "bKGD", "acTL", "fcTL", "fdAT",
];
const webpPictures = ["VP8 ", "VP8L", "ANMF"];
const webpChunks = [...webpPictures, "ALPH", "ANIM", "ICCP"];
const webpFlags = { exif: 0x08, xmp: 0x04 };
const furtherPicturesMax = 16;
const markers = { start: 0xd8, end: 0xd9, scan: 0xda, jfif: 0xe0, exif: 0xe1, colours: 0xe2, adobe: 0xee };

/** @param {number} value */
function uint32(value, isLittleEndian = false) {
    const bytes = new Uint8Array(4);
    viewOf(bytes).setUint32(0, value, isLittleEndian);
    return bytes;
}

/** @param {Uint8Array} bytes @param {number} start @param {number} end */
function part(bytes, start, end) {
    need(start <= end && end <= bytes.length);
    return bytes.subarray(start, end);
}

/**
 * Exif data with only the orientation of the given ones. Undefined if the picture is upright.
 *
 * @param {Uint8Array} exif
 */
function orientationOnly(exif) {
    const tiff = exif.subarray(holds(exif, exifHead) ? exifHead.length : 0);
    const [view, isLittleEndian] = [viewOf(tiff), holds(tiff, "II")];
    const first = tiff.length >= 8 ? view.getUint32(4, isLittleEndian) + 2 : Infinity;
    const end = first > tiff.length ? 0 : first + 12 * view.getUint16(first - 2, isLittleEndian);
    for (let at = first; at + 12 <= Math.min(end, tiff.length); at += 12) {
        // Type 4 is LONG, which some programs write.
        const isLong = view.getUint16(at + 2, isLittleEndian) === 4;
        const value = isLong ? view.getUint32(at + 8, isLittleEndian) : view.getUint16(at + 8, isLittleEndian);
        if (view.getUint16(at, isLittleEndian) !== orientationTag || value < 2 || value > 8) continue;
        // One directory with one entry: the tag, the type SHORT, the count and the value. No directory follows.
        const entry = join(uint32((orientationTag << 16) | 3), uint32(1), uint32(value << 16));
        return join(bytesOf("MM\0*"), uint32(8), Uint8Array.of(0, 1), entry, uint32(0));
    }
    return undefined;
}

/**
 * One that is cut off is refused: nothing tells its last pixels from what was appended.
 *
 * @param {Uint8Array} bytes
 * @returns {Uint8Array[]}
 */
export function cleanJpeg(bytes) {
    const view = viewOf(bytes);
    const parts = [bytes.subarray(0, 2)];
    let [hasScan, isPhoto] = [false, false];
    for (let at = 2, count = 0; ; count++) {
        need(bytes[at] === 0xff && count < partsMax);
        // Any number of these bytes may stand before a marker.
        while (bytes[at + 1] === 0xff) at++;
        const marker = bytes[at + 1];
        if (marker === markers.end) {
            need(hasScan && !isFilm(bytes.subarray(at + 2), isPhoto));
            return [...parts, bytes.subarray(at, at + 2)];
        }
        need(marker !== markers.start);
        hasScan ||= marker === markers.scan;
        isPhoto ||= marker === markers.exif || marker === markers.colours;
        const end = at + 2 + view.getUint16(at + 2);
        const content = keptOfSegment(marker, part(bytes, at + 4, end));
        if (content) parts.push(Uint8Array.of(0xff, marker, ...uint32(content.length + 2).subarray(2)), content);
        at = marker === markers.scan ? endOfScan(bytes, end) : end;
        if (at > end) parts.push(bytes.subarray(end, at));
    }
}

/**
 * Whether frames of Motion JPEG follow, perhaps behind padding.
 *
 * @param {Uint8Array} bytes
 * @param {boolean} isBehindPhoto A camera's photo may have a few further pictures.
 */
function isFilm(bytes, isBehindPhoto) {
    const at = bytes.findIndex((byte) => byte !== 0 && byte !== 0xff);
    if (bytes[at - 1] !== 0xff || bytes[at] !== markers.start) return false;
    let starts = 0;
    for (let i = at; i >= 0; i = bytes.indexOf(markers.start, i + 1)) {
        if (bytes[i - 1] === 0xff && bytes[i + 1] === 0xff) starts++;
    }
    return !isBehindPhoto || starts > furtherPicturesMax;
}

/** @param {number} marker @param {Uint8Array} content */
function keptOfSegment(marker, content) {
    switch (marker) {
        // The last two bytes give the size of a thumbnail.
        case markers.jfif:
            if (content.length < 14) return false;
            return holds(content, "JFIF\0") && join(content.subarray(0, 12), Uint8Array.of(0, 0));
        case markers.exif: {
            const exif = holds(content, exifHead) && orientationOnly(content);
            return exif && join(bytesOf(exifHead), exif);
        }
        case markers.colours: return holds(content, "ICC_PROFILE\0") && content;
        // It says how the colours are encoded.
        case markers.adobe: return holds(content, "Adobe") && content.subarray(0, 12);
        default: return marker >= 0xc0 && marker < markers.jfif && content;
    }
}

/**
 * Inside a scan, 0xff is followed only by 0 or by a restart marker.
 *
 * @param {Uint8Array} bytes
 * @param {number} start
 */
function endOfScan(bytes, start) {
    for (let at = bytes.indexOf(0xff, start); at >= 0; at = bytes.indexOf(0xff, at + 1)) {
        const next = bytes[at + 1] ?? 0;
        if (next !== 0 && next !== 0xff && (next < 0xd0 || next > 0xd7)) return at;
    }
    return bytes.length;
}

/** @param {Uint8Array} bytes @returns {Uint8Array[] | undefined} */
export function cleanPng(bytes) {
    const view = viewOf(bytes);
    const parts = [bytes.subarray(0, pngHead.length)];
    for (let at = pngHead.length, count = 0; ; count++) {
        need(count < partsMax);
        const type = textAt(bytes, at + 4, 4);
        const chunk = part(bytes, at, at + 12 + view.getUint32(at));
        const exif = type === "eXIf" && orientationOnly(chunk.subarray(8, -4));
        if (exif) parts.push(uint32(exif.length), bytesOf(type), exif, uint32(crc32(join(bytesOf(type), exif))));
        if (pngChunks.includes(type)) parts.push(chunk);
        // A capital marks a chunk without which the picture cannot be drawn.
        else if (/^[A-Z]/.test(type)) return undefined;
        if (type === "IEND") return parts;
        at += chunk.length;
    }
}

/** @param {Uint8Array} bytes @returns {Uint8Array[] | undefined} */
export function cleanWebp(bytes) {
    const view = viewOf(bytes);
    const parts = [bytesOf("WEBP")];
    /** @type {Uint8Array | undefined} */
    let header;
    let hasPicture = false;
    for (let at = 12, count = 0; at < 8 + view.getUint32(4, true); count++) {
        need(count < partsMax);
        const [type, length] = [textAt(bytes, at, 4), view.getUint32(at + 4, true)];
        const chunk = part(bytes, at, at + 8 + length + (length % 2));
        const exif = type === "EXIF" && orientationOnly(chunk.subarray(8, 8 + length));
        if (type === "VP8X") {
            if (length === 0) return undefined;
            header = chunk.slice();
            header[8] &= ~(webpFlags.exif | webpFlags.xmp);
            parts.push(header);
        } else if (exif && header) {
            header[8] |= webpFlags.exif;
            parts.push(bytesOf(type), uint32(exif.length, true), exif);
        } else if (webpChunks.includes(type)) parts.push(chunk);
        hasPicture ||= webpPictures.includes(type);
        at += chunk.length;
    }
    need(hasPicture);
    return [bytesOf("RIFF"), uint32(parts.reduce((sum, { length }) => sum + length, 0), true), ...parts];
}
