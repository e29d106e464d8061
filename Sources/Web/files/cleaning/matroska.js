import { headerAt, ids } from "../webm.js";
import { Blanked, need } from "./blanked.js";
import { textAt } from "./letters.js";

// Cleans WebM and MKV (RFC 9559). Tags, titles, dates, chapters and attachments become empty room.

const entered = [ids.segment, ids.info, ids.tracks, ids.track];
const kept = [
    ids.head, ids.seeks, ids.scale, ids.duration, ids.muxer, ids.writer, ids.cluster, ids.time, ids.block,
    ids.blockGroup, ids.cues,
];
/** Pictures and sound. Drones write their position into subtitles. */
const trackTypes = [1, 2];
/** In other codecs, each frame can be a whole file with a camera's record. Some ids wrap any codec. */
const knownCodecs = /^(A_|V_(VP[89]|AV1|PRORES|MPEG[4HI]\/ISO\/))/;
const headerBytesMax = 12;
const codecBytesMax = 32;

/**
 * The header of empty room that has this size with it.
 *
 * @param {number} size
 */
function roomOf(size) {
    const width = Math.min(8, size - 1);
    const length = (1n << BigInt(7 * width)) | BigInt(size - 1 - width);
    const digits = Array.from({ length: width }, (_, i) => Number((length >> BigInt(8 * (width - 1 - i))) & 255n));
    return Uint8Array.of(ids.room, ...digits);
}

/**
 * The elements in their order, with the codec that one names. Of one that is entered, only the header.
 *
 * @param {import("./blanked.js").Reader} file
 */
export async function* elementsIn(file) {
    for (let at = 0, trackEnd = 0; at < file.size;) {
        const { id, start, length, isOpen } = headerAt(await file.read(at, headerBytesMax), 0);
        const isEntered = entered.includes(id) || (id === ids.cluster && isOpen);
        const end = at + start + (isEntered ? 0 : length);
        need(start <= headerBytesMax && end <= file.size && !(isOpen && id === ids.track));
        const name = id === ids.codec && await file.read(at + start, Math.min(length, codecBytesMax));
        const codec = name ? textAt(name, 0, name.length) : "";
        yield { id, at, end, codec, isEntered, isInTrack: at < trackEnd };
        if (id === ids.track) trackEnd = end + length;
        at = end;
    }
}

/** @param {Blob} video */
export async function cleanMatroska(video) {
    const file = new Blanked(video);
    let [hasTracks, hasMedia] = [false, false];
    for await (const { id, at, end, codec, isEntered, isInTrack } of elementsIn(file)) {
        if (id === ids.trackType) need(trackTypes.includes((await file.read(end - 1, 1))[0]));
        if (id === ids.codec) need(knownCodecs.test(codec));
        hasTracks ||= isInTrack;
        hasMedia ||= id === ids.cluster;
        const isKept = isInTrack ? ![ids.trackName, ids.checksum, ids.room].includes(id) : kept.includes(id);
        if (isEntered || isKept) file.keep(at, end);
        else file.put(at, roomOf(end - at));
    }
    need(hasTracks && hasMedia);
    return file.finish();
}
