/** A browser may read no video in a hidden tab. */
const frameWithinMs = 8000;

/**
 * Gives a player that stands at a frame to a function. It is not on the page.
 *
 * @template T
 * @param {Blob} file
 * @param {number} atS
 * @param {(video: HTMLVideoElement, state: "shown" | "unplayable" | "late") => Promise<T>} use
 */
export async function withVideo(file, atS, use) {
    const src = URL.createObjectURL(file);
    const video = Object.assign(document.createElement("video"), { muted: true, playsInline: true, preload: "auto" });
    try {
        const state = await new Promise((resolve) => {
            video.onloadedmetadata = () => Object.assign(video, { currentTime: atS });
            // A browser that lacks the codec of the pictures still plays the sound.
            video.onseeked = () => resolve(video.videoWidth > 0 ? "shown" : "unplayable");
            video.onerror = () => resolve("unplayable");
            setTimeout(() => resolve("late"), frameWithinMs);
            video.src = src;
        });
        return await use(Object.assign(video, { width: video.videoWidth, height: video.videoHeight }), state);
    } finally {
        video.removeAttribute("src");
        video.load();
        URL.revokeObjectURL(src);
    }
}
