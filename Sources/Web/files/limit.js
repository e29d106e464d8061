import { storedLength } from "../encryption/file.js";

/** Every server takes a file of this size: operators set the limit in whole MiB. */
export const alwaysTakenBytes = 900_000;

/**
 * The size of the largest file that the server takes. Its own limit counts the padding and the tags too.
 *
 * @param {import("../api/api.js").Api} api
 */
export async function largestFile(api) {
    const storedMax = Number((await api.get("media")).fileBytesMax);
    let size = 0;
    for (let step = 2 ** 44; step >= 1; step /= 2) {
        if (size + step <= storedMax && storedLength(size + step) <= storedMax) size += step;
    }
    return size;
}
