// Reading, scaling and writing pictures with the browser's own codecs.

/**
 * Gives the upright pixels of a picture to a function. Undefined if the browser cannot read the picture.
 *
 * @template T
 * @param {Blob} file
 * @param {(picture: ImageBitmap) => Promise<T>} use
 */
export async function withPixels(file, use) {
    const picture = await createImageBitmap(file).catch(() => undefined);
    try {
        return picture && await use(picture);
    } finally {
        picture?.close();
    }
}

/**
 * Draws the middle of a picture, as much as fills the size. Undefined if the browser cannot.
 *
 * @param {ImageBitmap | HTMLVideoElement} picture
 * @param {{ width: number, height: number, quality: number, keepsAlpha?: boolean }} wanted
 * @returns {Promise<Blob | undefined>} A JPEG, or a PNG if there is transparency to keep.
 */
export async function redraw(picture, { quality, keepsAlpha = false, ...size }) {
    const [width, height] = [size.width, size.height].map((side) => Math.max(1, Math.round(side)));
    const canvas = Object.assign(document.createElement("canvas"), { width, height });
    const context = canvas.getContext("2d");
    if (!context || isScrambled(context)) return undefined;
    const scale = Math.max(width / picture.width, height / picture.height);
    const [wide, high] = [picture.width * scale, picture.height * scale];
    context.imageSmoothingQuality = "high";
    context.drawImage(picture, (width - wide) / 2, (height - high) / 2, wide, high);
    const hasAlpha = keepsAlpha
        && context.getImageData(0, 0, width, height).data.some((value, i) => i % 4 === 3 && value < 250);
    if (!hasAlpha) {
        // A JPEG would show what is transparent in black.
        Object.assign(context, { globalCompositeOperation: "destination-over", fillStyle: "white" });
        context.fillRect(0, 0, width, height);
    }
    const blob = await new Promise((resolve) => canvas.toBlob(resolve, hasAlpha ? "image/png" : "image/jpeg", quality));
    // Frees the pixels now: phones have little room for them.
    canvas.width = 0;
    return blob ?? undefined;
}

/**
 * A browser that resists fingerprinting gives out noise in place of what was drawn.
 *
 * @param {CanvasRenderingContext2D} empty
 */
const isScrambled = (empty) => empty.getImageData(0, 0, 2, 2).data.some((value) => value > 16);
