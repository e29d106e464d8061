import { redraw, withPixels } from "./canvas.js";
import { describe } from "./description.js";
import { kindOf } from "./kinds.js";
import { withVideo } from "./video.js";

/** What a message may carry: see "Files in messages" on the page of the client protocol. */
const previewBytesMax = 16 * 1024;
const sides = [400, 320, 240, 160, 96];
/** The very first frame is often black. */
const frameAtS = 0.1;

/**
 * A small copy of a photo, or of a video's beginning; undefined if the browser cannot read the file.
 *
 * @param {File} file
 */
export const makePreview = async (file) =>
    (kindOf(describe(file)) === "video" ? (await lookAtVideo(file)).preview : withPixels(file, shrink));

/** @param {ImageBitmap | HTMLVideoElement} picture */
async function shrink(picture) {
    const { width, height } = picture;
    for (const side of sides) {
        const scale = Math.min(1, side / Math.max(width, height));
        const small = await redraw(picture, { width: width * scale, height: height * scale, quality: 0.6 });
        if (small && small.size <= previewBytesMax) return new Uint8Array(await small.arrayBuffer());
    }
    return undefined;
}

/** @param {File} file */
export const lookAtVideo = (file) => withVideo(file, frameAtS, async (video, state) =>
    ({ state, durationS: video.duration, preview: state === "shown" ? await shrink(video) : undefined }));
