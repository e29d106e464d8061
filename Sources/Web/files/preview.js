import { redraw, withPixels } from "./canvas.js";
import { describe } from "./description.js";
import { kindOf } from "./kinds.js";

/** What a message may carry: see "Files in messages" on the page of the client protocol. */
const previewBytesMax = 16 * 1024;
const sides = [400, 320, 240, 160, 96];
/** A browser may read no video in a hidden tab. The video then goes without a preview. */
const frameWithinMs = 8000;
/** The very first frame is often black. */
const frameAtS = 0.1;

/**
 * A small copy of a photo, or of a video's beginning; undefined if the browser cannot read the file.
 *
 * @param {File} file
 */
export const makePreview = (file) => (kindOf(describe(file)) === "video" ? ofVideo(file) : withPixels(file, shrink));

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
async function ofVideo(file) {
    const src = URL.createObjectURL(file);
    const video = Object.assign(document.createElement("video"), { muted: true, preload: "auto", src });
    try {
        const hasFrame = await new Promise((resolve) => {
            video.onloadedmetadata = () => Object.assign(video, { currentTime: frameAtS });
            video.onseeked = () => resolve(video.videoWidth > 0);
            video.onerror = () => resolve(false);
            setTimeout(() => resolve(false), frameWithinMs);
        });
        Object.assign(video, { width: video.videoWidth, height: video.videoHeight });
        return hasFrame ? await shrink(video) : undefined;
    } finally {
        video.removeAttribute("src");
        video.load();
        URL.revokeObjectURL(src);
    }
}
