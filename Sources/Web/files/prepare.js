import { redraw, withPixels } from "./canvas.js";
import { codecsOf } from "./codecs.js";
import { describe, isRarePicture } from "./description.js";
import { kindOf, unknownType } from "./kinds.js";
import { mayHaveMetadata, withoutMetadata } from "./metadata.js";
import { lookAtVideo, makePreview } from "./preview.js";

/**
 * An attached file, as it is sent unless the person wants the original.
 *
 * @typedef {object} Prepared
 * @property {File} file
 * @property {Uint8Array} [preview]
 * @property {"cleaned" | "exposed"} [metadata] Missing for a file that no camera writes.
 * @property {boolean} [isScaled]
 * @property {boolean} [isUnreadable] It claims to be a picture, but this browser cannot show it.
 * @property {{ codec?: string, isUnplayable: boolean, durationS: number }} [video]
 */

/** A limit for the area, not for a side, keeps panoramas and long screenshots legible. */
const pixelsMax = 2048 * 1536;
const quality = 0.82;
/** Each format announces an animation before its pixels. */
const headBytes = 64 * 1024;

/** One file at a time: the pixels of a single photo can take 200 MB. */
let queue = /** @type {Promise<unknown>} */ (Promise.resolve());

/** @param {File} file @returns {Promise<Prepared>} */
export function prepare(file) {
    const prepared = queue.then(() => convert(file));
    queue = prepared.catch(() => {});
    return prepared;
}

/** @param {File} original @returns {Promise<Prepared>} */
async function convert(original) {
    const described = describe(original);
    const kind = kindOf(described);
    const cleaned = await withoutMetadata(original);
    const file = cleaned ?? original;
    const metadata = cleaned ? "cleaned" : await mayHaveMetadata(file) ? "exposed" : undefined;
    if (kind === "video") {
        const { state, durationS, preview } = await lookAtVideo(file);
        const codec = (await codecsOf(file))?.pictures;
        const isUnplayable = state === "unplayable" && codec !== "";
        return { file, metadata, preview, video: { codec, isUnplayable, durationS } };
    }
    if (kind !== "photo" && !isRarePicture(described)) return { file, metadata };
    const photo = await withPixels(file, (picture) => scaled({ file, metadata }, picture));
    if (photo) return { ...photo, preview: await makePreview(photo.file) };
    const type = kind === "photo" ? unknownType : file.type;
    return { file: new File([file], file.name, { type }), metadata, isUnreadable: true };
}

/** @param {Prepared} whole @param {ImageBitmap} picture @returns {Promise<Prepared>} */
async function scaled(whole, picture) {
    const { file, metadata } = whole;
    const scale = Math.min(1, Math.sqrt(pixelsMax / (picture.width * picture.height)));
    const head = new TextDecoder("latin1").decode(await file.slice(0, headBytes).arrayBuffer());
    // Not every reader's browser shows the formats that consist of boxes.
    const isFit = metadata === "cleaned" && kindOf(describe(file)) === "photo" && !/^.{4}(ftyp|JXL )/s.test(head);
    if ((isFit && scale === 1) || mayHaveFrames(head)) return whole;
    const drawn = await redraw(picture, {
        width: picture.width * scale, height: picture.height * scale, quality, keepsAlpha: file.type !== "image/jpeg",
    });
    if (!drawn || (isFit && drawn.size >= file.size)) return whole;
    const { type } = drawn;
    const ending = type === "image/png" ? ".png" : ".jpg";
    const name = type === file.type ? file.name : file.name.replace(/(\.\w+)?$/, ending);
    return { file: new File([drawn], name, { type }), metadata: "cleaned", isScaled: scale < 1 };
}

/**
 * Drawing keeps only the first frame of an animation, and the first page of a TIFF.
 *
 * @param {string} head
 */
const mayHaveFrames = (head) => /^(GIF8|II\*|MM.\*|.PNG.*acTL|RIFF.*ANIM|.{4}ftypavis)/s.test(head);
