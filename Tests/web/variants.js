/** @param {string} text */
export const bytesOf = (text) => Uint8Array.from(text, (letter) => letter.charCodeAt(0));

/**
 * The seed with one to three changes each. Every run gives the same variants.
 *
 * @param {string} seed
 * @param {number} count
 */
export function* variantsOf(seed, count) {
    let state = 1;
    const below = (/** @type {number} */ bound) => {
        state = (state * 48_271) % 0x7fffffff;
        return state % bound;
    };
    for (let number = 0; number < count; number++) {
        const bytes = [...bytesOf(seed)];
        for (let changes = below(3); changes >= 0; changes--) {
            const [at, length] = [below(bytes.length + 1), 1 + below(16)];
            const edge = [0, 1, 2, 0x7f, 0x80, 0xff, below(256)][below(7)];
            const kind = below(8);
            if (kind === 0) bytes.length = at;
            else if (kind === 1) bytes.splice(at, length);
            else if (kind === 2) bytes.splice(below(at + 1), 0, ...bytes.slice(at, at + length));
            else bytes.fill(edge, at, at + (kind === 3 ? length : 1));
        }
        yield Uint8Array.from(bytes);
    }
}
