import { need } from "./blanked.js";

const pictures = ["vide", "pict", "auxv"];
/** Positions, sensors, faces and time codes. */
const records = ["meta", "camm", "data", "tmcd", "hint"];
/** Each JPEG can have a camera's record. The others are encrypted. */
const refusedCodings = ["jpeg", "mjpa", "mjpb", "encv", "enca"];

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
        return (this.hasPictures || this.isMetadata || this.hasSound)
            && !this.entries.some(({ type }) => refusedCodings.includes(type));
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
