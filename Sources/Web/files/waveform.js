/** Quieter recordings are not made taller than this allows: silence must look flat. */
const peakMin = 24;

/**
 * A wave form with this many values from 0 to 255. Each is the loudest of its part.
 *
 * @param {ArrayLike<number>} levels The loudness over time, from 0 to 255.
 * @param {number} count
 */
export function columnsOf(levels, count) {
    const all = Array.from(levels);
    const columns = Array.from({ length: count }, (_, i) => {
        const start = Math.floor((i * all.length) / count);
        return Math.max(0, ...all.slice(start, Math.max(start + 1, Math.floor(((i + 1) * all.length) / count))));
    });
    const peak = Math.max(peakMin, ...columns);
    return Uint8Array.from(columns, (level) => Math.round((level * 255) / peak));
}
