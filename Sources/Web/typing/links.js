/** Joiners belong to Persian and Indic words. */
const stops = /(?!\u200c|\u200d)[\p{Cc}\p{Cf}\p{White_Space}<>"`„“”‚‘«»‹›…。、〈〉《》「」『』【】！（），：；？،؛؟।]/u;

/**
 * The web addresses in a text, without the punctuation and quotation marks around them, by the rules of Swift's
 * `Typed`. Takes linear time.
 *
 * @param {string} text
 * @returns {{ index: number, text: string, href: string }[]}
 */
export function linksIn(text) {
    const found = [];
    const starts = /https?:\/\/|www\./gi;
    for (let match = starts.exec(text); match; match = starts.exec(text)) {
        const { index } = match;
        const start = match[0].toLowerCase();
        if ((start === "www." ? /[a-z0-9@./-]/i : /[a-z0-9]/i).test(text[index - 1] ?? "")) continue;
        const body = bodyOf(text.slice(starts.lastIndex));
        starts.lastIndex += body.length;
        const href = (start === "www." ? "https://www." : start) + body;
        if (/^[\p{Alphabetic}\d[]/u.test(body)) found.push({ index, text: match[0] + body, href });
    }
    return found;
}

/** @param {string} text */
function bodyOf(text) {
    let [end, depth] = [0, 0];
    for (const letter of text) {
        depth += Number("([{".includes(letter)) - Number(")]}".includes(letter));
        if (depth < 0 || stops.test(letter)) break;
        end += letter.length;
    }
    while (end > 0 && ".,;:!?'’*([{".includes(text[end - 1])) end--;
    return text.slice(0, end);
}
