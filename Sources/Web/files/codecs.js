import { need, Reader } from "./cleaning/blanked.js";
import { Box, placesIn } from "./cleaning/box.js";
import { elementsIn } from "./cleaning/matroska.js";
import { MovieTrack } from "./cleaning/movie-track.js";
import { ids, isMatroska } from "./webm.js";

/**
 * @typedef {object} Codecs
 * @property {string} pictures The name of their codec. Empty if the file has only sound.
 * @property {boolean} hasSound
 */

/**
 * By their codes in MP4 and in Matroska.
 *
 * @type {[RegExp, string][]}
 */
const names = [
    [/^(hvc1|hev1|dvh[1e])|HEVC/, "HEVC"], [/^avc[13]|AVC/, "H.264"], [/^av01|AV1/, "AV1"], [/^vp09|VP9/, "VP9"],
    [/^ap(c[hnso]|4[hx])|PRORES/, "ProRes"], [/^mp4v|MPEG4/, "MPEG-4"], [/^[sh]263/, "H.263"],
];

/** Before the first pictures of a Matroska file. */
const elementsMax = 4096;

/** @param {string} code */
const nameOf = (code) => names.find(([codes]) => codes.test(code))?.[1] ?? code.replace(/^V_|[^\w./-]/g, "");

/** @param {Reader} file @returns {Promise<Codecs | undefined>} */
async function ofBoxes(file) {
    for await (const place of placesIn(file)) {
        if (place.type !== "moov") continue;
        const tracks = (await Box.load(file, place)).children().filter(({ type }) => type === "trak")
            .map((box) => new MovieTrack(box));
        const code = tracks.find(({ hasPictures }) => hasPictures)?.entries[0].type ?? "";
        return { pictures: nameOf(code), hasSound: tracks.some(({ hasSound }) => hasSound) };
    }
    return undefined;
}

/** @param {Reader} file @returns {Promise<Codecs>} */
async function ofMatroska(file) {
    const codes = [];
    for await (const { id, codec } of elementsIn(file)) {
        if (id === ids.cluster) break;
        need(codes.push(codec) <= elementsMax);
    }
    const code = codes.find((code) => code.startsWith("V_")) ?? "";
    return { pictures: nameOf(code), hasSound: codes.some((code) => code.startsWith("A_")) };
}

/**
 * What the index of an MP4, QuickTime or WebM file says. Undefined for other formats, and for damaged files.
 *
 * @param {import("./cleaning/blanked.js").Readable} video
 */
export async function codecsOf(video) {
    const file = new Reader(video);
    try {
        return await (isMatroska(await file.read(0, 4)) ? ofMatroska(file) : ofBoxes(file));
    } catch {
        return undefined;
    }
}
