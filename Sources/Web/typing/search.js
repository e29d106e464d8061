/** People leave out accents, the vowels of Arabic and Hebrew, and the nukta. Other marks are letters, as in Hindi. */
const optional = /(?=\p{M})(?![\u3099\u309a])[\p{sc=Zinh}\p{sc=Arab}\p{sc=Hebr}]|[\p{DI}\u0640\u093c\u09bc\u0a3c]/gu;

/**
 * Without case, accents, invisible characters and the Arabic stretching stroke. Capitals turn ß into SS, and both forms
 * of a Greek sigma into one.
 *
 * @param {string} text
 */
export const fold = (text) =>
    text.normalize("NFKD").replace(optional, "").replace(/[‘’]/g, "'").toLowerCase().toUpperCase();

/** @param {string} query */
export const wordsOf = (query) =>
    fold(query).split(/[\s"„“”]/).filter(Boolean).map((word) => word.replace(/^@(?=.)/, ""));

/**
 * Tests whether a text has all words of a query, in any order.
 *
 * @param {string} query
 * @returns {(text: string) => boolean}
 */
export function matcher(query) {
    const words = wordsOf(query);
    return (text) => {
        const folded = fold(text);
        return words.every((word) => folded.includes(word));
    };
}
