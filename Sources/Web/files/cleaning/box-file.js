import { Blanked, need } from "./blanked.js";
import { Box, freeType, placesIn } from "./box.js";
import { MovieTrack } from "./movie-track.js";
import { extentsOf, freeRecords } from "./picture-items.js";

/** @typedef {import("./box.js").Extent} Extent */

/** Raw pictures have boxes too, and need those that are unknown here. */
const brands = /^(qt {2}|iso|mp4|avc1|M4[ABV]|3g|XAVC|MSNV|dash|hei|hev|mif|msf1|avi)/;
/** Encryption, and a compressed index. */
const refused = ["pssh", "senc", "cmov"];
/**
 * By their parent: the boxes of which each child is judged.
 *
 * @type {Record<string, string[]>}
 */
const opened = {
    "": ["moov", "moof"], moov: ["mvex"], trak: ["mdia", "tref"], mdia: ["minf"], minf: ["stbl"], meta: ["iprp"],
    iprp: ["ipco"], moof: ["traf"],
};
/**
 * By their parent: the boxes that stay whole.
 *
 * @type {Record<string, string[]>}
 */
const kept = {
    "": ["ftyp", "sidx", "mfra"], moov: ["iods"], trak: ["edts", "tapt", "trgr"], mdia: ["elng"], iprp: ["ipma"],
    meta: ["dinf", "pitm", "iloc", "iinf", "iref", "grpl"], mvex: ["mehd", "trex"], moof: ["mfhd"],
    traf: ["tfhd", "tfdt", "trun", "sbgp", "sgpd", "sdtp", "subs"],
};
/** A decoder may need any box in these but the remarks. */
const tables = ["ipco", "minf", "stbl", "tref"];
const remarks = ["crtt", "mdft", "udes", "altt", "udta", "meta", "uuid", "free", "skip", "tmcd"];
const neededMax = 1 << 20;

/** Cleans an MP4, QuickTime, HEIC or AVIF file. It begins with zeros, and copies what is needed. */
class Cleaning {
    /** The contents of the boxes for pictures and sound, and what is needed of them. */
    #stores = /** @type {Extent[]} */ ([]);
    #needed = /** @type {Extent[]} */ ([]);
    #hasFragments = false;
    #hasRecords = false;
    #hasMedia = false;

    /** @param {Blanked} file */
    async run(file) {
        for await (const place of placesIn(file)) {
            const { type, start, contentStart, end } = place;
            need(!refused.includes(type));
            if ([...opened[""], ...kept[""], "meta"].includes(type)) {
                const box = await Box.load(file, place);
                this.#judge(box, "");
                file.put(start, box.copy);
            } else if (type === "mdat") {
                file.keep(start, contentStart);
                this.#stores.push([contentStart, end]);
            } else {
                const header = (await file.read(start, contentStart - start)).slice();
                header.set(freeType, 4);
                file.put(start, header);
            }
        }
        // Fragments are not taken apart, so all of their tracks must be harmless.
        need(this.#hasMedia && !(this.#hasFragments && this.#hasRecords));
        this.#keepNeeded(file);
        return file.finish();
    }

    /** @param {Box} box @param {string} parent */
    #judge(box, parent) {
        need(!refused.includes(box.type));
        box.keepHeader(this.#keep(box, parent));
    }

    /** @param {Box} box */
    #open(box, skipped = 0) {
        box.keep(0, skipped);
        for (const child of box.children(skipped)) this.#judge(child, box.type);
    }

    /**
     * Returns whether anything of the box stays.
     *
     * @param {Box} box
     * @param {string} parent
     */
    #keep(box, parent) {
        const { type } = box;
        if (type === "ftyp") need(brands.test(box.fields(0).type()));
        this.#hasFragments ||= type === "moof";
        if (parent === "" && type === "meta") return this.#keepPicture(box);
        if (parent === "moov" && type === "trak") return this.#keepTrack(box);
        if (opened[parent]?.includes(type)) this.#open(box);
        // A name follows the type.
        else if (type === "hdlr") box.keep(0, 12);
        else if (["mvhd", "tkhd", "mdhd"].includes(type)) {
            // The times of the recording and of the last change follow the version.
            box.keep(0, 4);
            box.keep(box.version === 1 ? 20 : 12);
        } else if (tables.includes(parent) ? !remarks.includes(type) : kept[parent]?.includes(type)) box.keep();
        else return parent === "meta" && type === "idat";
        return true;
    }

    /** @param {Box} meta */
    #keepPicture(meta) {
        if (meta.handler(4) !== "pict") return false;
        this.#open(meta, 4);
        let inline = /** @type {Box | undefined} */ (undefined);
        let inlineBytes = 0;
        for (const { isInline, start, end } of extentsOf(meta, freeRecords(meta))) {
            if (isInline) {
                inline ??= meta.child("idat", 4);
                inlineBytes += end - start;
                need(inlineBytes <= meta.content.length);
                inline.keep(start, end);
            } else this.#need([start, end]);
            this.#hasMedia = true;
        }
        return true;
    }

    /** @param {Box} box */
    #keepTrack(box) {
        const track = new MovieTrack(box);
        need(track.isCleanable);
        this.#hasRecords ||= track.isMetadata;
        if (track.isMetadata) return false;
        this.#open(box);
        track.blankNames();
        for (const chunk of track.chunks()) this.#need(chunk);
        this.#hasMedia = true;
        return true;
    }

    /** @param {Extent} extent */
    #need(extent) {
        if (extent[1] > extent[0]) need(this.#needed.push(extent) <= neededMax);
    }

    /** @param {Blanked} file */
    #keepNeeded(file) {
        let store = 0;
        for (const [start, end] of this.#hasFragments ? this.#stores : this.#needed.sort(([a], [b]) => a - b)) {
            while (this.#stores[store]?.[1] < end) store++;
            need(this.#stores[store]?.[0] <= start);
            file.keep(start, end);
        }
    }
}

/** @param {Blob} file */
export const cleanBoxes = (file) => new Cleaning().run(new Blanked(file));
