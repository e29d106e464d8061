import { toHex } from "../encryption/bytes.js";
import { cleanBoxes } from "./cleaning/box-file.js";
import { cleanGif } from "./cleaning/gif.js";
import { cleanJpegXl } from "./cleaning/jpeg-xl.js";
import { bytesOf } from "./cleaning/letters.js";
import { cleanMatroska } from "./cleaning/matroska.js";
import { cleanOgg } from "./cleaning/ogg.js";
import { cleanJpeg, cleanPng, cleanWebp, pngHead } from "./cleaning/photos.js";
import { cleanStream, cleanWave } from "./cleaning/sounds.js";
import { cleanTiff } from "./cleaning/tiff.js";

// Removes from a picture, a video or a sound what its camera or an editor has added: position, time, device, comments,
// thumbnails, and all that follows its end. Only the parts that draw or play it are copied, so its quality stays.

const mediaEndings = [
    "jpg jpeg png webp gif heic heif hif avif jxl tif tiff dng cr2 cr3 crw nef arw raf orf rw2 pef srw",
    "mov mp4 m4v 3gp webm mkv avi mts m2ts mpg wmv mxf insv lrv",
    "mp3 mp2 aac m4a m4b ogg oga opus spx weba mka flac wav w64 aif aiff aifc caf wma wv tta ape mpc au snd dsf dff",
].flatMap((line) => line.split(" "));
/** The third packet of a transport stream begins within these. */
const headBytes = 400;

/** @param {(bytes: Uint8Array) => Uint8Array[] | undefined} clean */
const inMemory = (clean) => async (/** @type {Blob} */ file) => clean(new Uint8Array(await file.arrayBuffer()));

/** @param {...string} heads A question mark stands for any byte. */
function pattern(...heads) {
    const hexOf = (/** @type {string} */ letter) => (letter === "?" ? ".." : toHex(bytesOf(letter)));
    return new RegExp(`^(${heads.map((head) => Array.from(head, hexOf).join("")).join("|")})`);
}

/**
 * The formats that can hold a position, by their first bytes in hex: a name or a type may be wrong.
 *
 * @type {[head: RegExp, clean?: (file: Blob) => Promise<BlobPart[] | undefined>][]}
 */
const formats = [
    [/^ffd8ff/, inMemory(cleanJpeg)],
    [pattern(pngHead), inMemory(cleanPng)],
    [pattern("RIFF????WEBP"), inMemory(cleanWebp)],
    [pattern("GIF87a", "GIF89a"), inMemory(cleanGif)],
    [pattern("\0???ftyp", "\0???moov", "????mdat", "\0???wide", "\0???free", "\0???skip", "\0???pnot"), cleanBoxes],
    [/^1a45dfa3/, cleanMatroska],
    [pattern("II*\0", "MM\0*"), cleanTiff],
    [pattern("\0???JXL "), cleanJpegXl],
    [pattern("OggS\0"), cleanOgg],
    [pattern("RIFF????WAVE"), cleanWave],
    [pattern("ID3?\0", "fLaC"), cleanStream],
    // Zeros before a tag, and a frame of MP3 or AAC.
    [/^(00)+4944330[234]00/, cleanStream],
    [/^ff(f[0-389ab]|e[23])/, cleanStream],
    // BigTIFF, raw pictures, JPEG 2000 and Photoshop.
    [pattern("II+\0", "MM\0+", "IIRO", "IIRS", "IIU\0", "II\x1a\0", "FUJIFILMCCD", "FOVb", "\0MRM")],
    [pattern("\0???jP  ", "8BPS")],
    // AVI, Windows Media, Flash, MXF, and the streams of MPEG.
    [pattern("RIFF????AVI ", "0&\xb2u", "FLV\x01", "\x06\x0e+4", "\0\0\x01\xba")],
    [/^(47[04].{373}){2}47|^(.{8}47[04].{373}){2}.{8}47/],
    [pattern("FORM????AIF", "caff\0", "RF64????WAVE", "BW64????WAVE")],
    // WavPack, True Audio, Sun's AU, Wave64 and DSD.
    [pattern("wvpk???\0", "TTA1?\0", ".snd\0", "riff.\x91", "DSD \x1c\0")],
];
/** BMP, icons, a bare JPEG XL, AMR and MIDI have no room for a position. */
const harmless = pattern("BM", "\0\0\x01\0", "\xff\x0a", "#!AMR", "MThd");

/** @param {Blob} file */
const headOf = async (file) => new Uint8Array(await file.slice(0, headBytes).arrayBuffer());

/** @param {Uint8Array} head */
const formatOf = (head) => formats.find(([begin]) => begin.test(toHex(head)));

/**
 * Whether a file is of a kind that cameras or recorders write, by its content or by what it claims.
 *
 * @param {File} file
 */
export async function mayHaveMetadata(file) {
    const head = await headOf(file);
    const ending = /\.(\w+)$/.exec(file.name)?.[1].toLowerCase() ?? "";
    const claims = /^(image|video|audio)\//.test(file.type) || mediaEndings.includes(ending);
    // SVG is a document, and systems take TypeScript for a video.
    const isText = head.every((byte) => byte >= 9);
    return !!formatOf(head) || (claims && !isText && !harmless.test(toHex(head)));
}

/**
 * The file with no metadata but its orientation. Undefined for other formats, and for damaged files.
 *
 * @param {File} file
 * @returns {Promise<File | undefined>}
 */
export async function withoutMetadata(file) {
    try {
        const parts = await formatOf(await headOf(file))?.[1]?.(file);
        return parts && new File(parts, file.name, { type: file.type });
    } catch {
        // A length points beyond the end, or the file cannot be read.
        return undefined;
    }
}
