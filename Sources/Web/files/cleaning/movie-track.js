import { need } from "./blanked.js";

const pictures = ["vide", "pict", "auxv"];
/** Positions, sensors, faces and time codes. */
const records = ["meta", "camm", "data", "tmcd", "hint"];
/**
 * H.263 to H.266, Dolby Vision, AV1, VP8, VP9 and ProRes. In other codings, such as JPEG and PNG, each frame can be a
 * whole file with a camera's record.
 */
const pictureCodings = /^([sh]263|avc[13]|hvc1|hev1|vv[ci]1|dvh[1e]|dva[1v]|av01|vp0[89]|ap(c[hnso]|4[hx]))$/;
const encryptedSound = "enca";
const pictureFieldsBytes = 78;
const mpeg4Visual = 0x20;

/**
 * The code `mp4v` stands for any coding of pictures. Its descriptors name the real one (ISO/IEC 14496-1).
 *
 * @param {import("./box.js").Box} entry
 */
function objectTypeOf(entry) {
    const fields = entry.child("esds", pictureFieldsBytes).fields(4);
    const enter = (/** @type {number} */ tag) => {
        need(fields.number(1) === tag);
        // The last byte of a length lacks the high bit.
        while (fields.number(1) >= 0x80);
    };
    enter(3);
    // These flags announce further fields, which no camera writes.
    need((fields.skip(2).number(1) & 0xe0) === 0);
    enter(4);
    return fields.number(1);
}

/** @param {import("./box.js").Box} entry */
const isKnownCoding = (entry) =>
    (entry.type === "mp4v" ? objectTypeOf(entry) === mpeg4Visual : pictureCodings.test(entry.type));

/** A track of an MP4 or QuickTime file. */
export class MovieTrack {
    #table;
    #handler;

    /** @param {import("./box.js").Box} track */
    constructor(track) {
        const media = track.child("mdia");
        this.#handler = media.handler();
        this.#table = media.child("minf").child("stbl");
        /** How the samples are coded. */
        this.entries = this.#table.child("stsd").children(8);
        this.hasPictures = pictures.includes(this.#handler);
        this.hasSound = this.#handler === "soun";
        this.isMetadata = records.includes(this.#handler);
    }

    /** Not so with subtitles: a film needs them, but drones write their position there. */
    get isCleanable() {
        if (this.hasPictures) return this.entries.length > 0 && this.entries.every(isKnownCoding);
        return this.isMetadata || (this.hasSound && this.entries.every(({ type }) => type !== encryptedSound));
    }

    /** Takes the names of the maker and of the encoder out of the copy. */
    blankNames() {
        if (this.hasPictures) for (const { cleaned } of this.entries) cleaned.fill(0, 12, 16).fill(0, 42, 74);
    }

    /**
     * Where its samples lie in the file.
     *
     * @returns {Generator<import("./box.js").Extent>}
     */
    *chunks() {
        const places = this.#table.child("stco co64");
        const [offsets, sizes] = [places.fields(4), this.#table.child("stsz").fields(4)];
        const runs = this.#table.child("stsc").fields(8);
        const nextRun = () => (runs.isDone ? 0 : runs.number(4));
        const fixedSize = sizes.number(4);
        let [samplesLeft, perChunk, run] = [sizes.number(4), 0, nextRun()];
        need(fixedSize === 0 || fixedSize >= this.#sampleBytesMin());
        for (let chunk = 1, last = offsets.number(4); chunk <= last; chunk++) {
            if (run === chunk) {
                perChunk = runs.number(4);
                runs.skip(4);
                run = nextRun();
            }
            const count = Math.min(perChunk, samplesLeft);
            let length = count * fixedSize;
            if (fixedSize === 0) for (let sample = 0; sample < count; sample++) length += sizes.number(4);
            const start = offsets.number(places.type === "co64" ? 8 : 4);
            yield [start, start + length];
            samplesLeft -= count;
        }
        need(samplesLeft === 0);
    }

    /** Old QuickTime sound claims one byte for each sample, or the size of one channel. Players know better. */
    #sampleBytesMin() {
        const fields = this.hasSound && this.entries[0]?.fields(8);
        if (!fields || fields.number(2) >= 2) return 2;
        return Math.max(2, (fields.skip(6).number(2) * fields.number(2)) / 8);
    }
}
