import { join } from "../../../Sources/Web/encryption/bytes.js";
import { withoutMetadata } from "../../../Sources/Web/files/metadata.js";
import { withIndex } from "../../../Sources/Web/files/webm.js";
import { holds, same, test } from "../suite.js";
import { bytesOf, variantsOf } from "../variants.js";

/** @param {string} content */
const size = (content, more = 0) => String.fromCharCode(content.length + more);
/** @param {string} marker @param {string} content */
const jpeg = (marker, content) => `\xff${marker}\0${size(content, 2)}${content}`;
/** @param {string} type @param {string} content */
const png = (type, content) => `\0\0\0${size(content)}${type}${content}csum`;
/** @param {string} type @param {string} content */
const riff = (type, content) => `${type}${size(content)}\0\0\0${content}`;

/** @param {string} orientation The type, the count and the value. */
function photosWith(orientation) {
    const exif = `MM\0*\0\0\0\x08\0\x01\x01\x12${orientation}\0\0\0\0secret`;
    const head = jpeg("\xe0", "JFIF\0\x01\x01\0\0\x01\0\x01\0\0") + jpeg("\xe1", `Exif\0\0${exif}`);
    return [
        `\xff\xd8${head}${jpeg("\xfe", "secret")}${jpeg("\xda", "scan")}a\xff\0b\xff\xd9secret`,
        `\x89PNG\r\n\x1a\n${png("IHDR", "a")}${png("eXIf", exif)}${png("iTXt", "secret")}${png("IEND", "")}`,
        riff("RIFF", `WEBP${riff("VP8X", "\x0c123456789")}${riff("VP8 ", "ab")}${riff("EXIF", exif)}`),
    ];
}
const photos = photosWith("\0\x03\0\0\0\x01\0\x06\0\0");

/** @param {Uint8Array} bytes */
async function cleaned(bytes) {
    const file = await withoutMetadata(new File([bytes], "photo"));
    return file && new Uint8Array(await file.arrayBuffer());
}

test("a fuzzed photo hardly grows, and a second cleaning finds nothing", async () => {
    for (const photo of photos) {
        const whole = await cleaned(bytesOf(photo));
        holds(whole && !String.fromCharCode(...whole).includes("secret"), "the seed is cleaned");
        for (const bytes of variantsOf(photo, 200)) {
            const once = await cleaned(bytes);
            if (!once) continue;
            holds(once.length <= bytes.length + 8, `${bytes} hardly grows`);
            same(await cleaned(once), once, `${bytes}`);
        }
    }
});

test("a photo keeps an orientation of the type LONG", async () => {
    for (const [index, photo] of photosWith("\0\x04\0\0\0\x01\0\0\0\x06").entries()) {
        same(await cleaned(bytesOf(photo)), await cleaned(bytesOf(photos[index])));
    }
});

test("a photo without pixels does not count as cleaned", async () => {
    for (const end of ["", "\xff\xd9"]) same(await cleaned(bytesOf(`\xff\xd8${jpeg("\xfe", "a")}${end}`)), undefined);
    same(await cleaned(bytesOf(riff("RIFF", `WEBP${riff("VP8X", "")}`))), undefined);
});

test("a WebP whose length leaves its picture out does not count as cleaned", async () => {
    for (const length of "\0\x16") same(await cleaned(bytesOf(`RIFF${length}${photos[2].slice(5)}`)), undefined);
});

const scan = `${jpeg("\xda", "scan")}pixels`;
const frame = `\xff\xd8${scan}\xff\xd9`;

test("a film of JPEGs does not become its first frame, but a photo loses its second picture", async () => {
    for (const gap of ["", "\0\0\xff"]) same(await cleaned(bytesOf(frame + gap + frame)), undefined);
    const photo = `\xff\xd8${jpeg("\xe1", "http")}${scan}\xff\xd9`;
    same(await cleaned(bytesOf(photo + frame)), bytesOf(frame));
    same(await cleaned(bytesOf(photo.repeat(20))), undefined);
});

test("a JPEG without its end does not count as cleaned", async () => {
    for (const rest of ["secret", `${jpeg("\xd8", "secret")}\xff\xd9`]) {
        same(await cleaned(bytesOf(`\xff\xd8${scan}${rest}`)), undefined);
    }
});

test("a picture of too many parts is given up", async () => {
    const pictures = (/** @type {number} */ count) => [
        `\xff\xd8${jpeg("\xfe", "").repeat(count)}${scan}\xff\xd9`,
        `\x89PNG\r\n\x1a\n${png("tEXt", "").repeat(count)}${png("IEND", "")}`,
        `RIFF\x0c\0${count > 0 ? "\x08" : "\0"}\0WEBP${riff("VP8 ", "")}${riff("XMP ", "").repeat(count)}`,
        `GIF89a1234\0\0\0${"!\xfe\0".repeat(count)},12345678\0\x02\0;`,
    ].map(async (content) => !!await cleaned(bytesOf(content)));
    same(await Promise.all([...pictures(0), ...pictures(1 << 16)]), [true, false].flatMap((is) => Array(4).fill(is)));
});

test("a PNG's orientation gets the right checksum", async () => {
    holds(String.fromCharCode(...await cleaned(bytesOf(photos[1])) ?? []).includes("\xd6\x67\x4b\x69"), "zlib's sum");
});

const front = "\x1a\x45\xdf\xa3\x80\x18\x53\x80\x67\xff\x16\x54\xae\x6b\x80";
const cluster = "\x1f\x43\xb6\x75\xff\xe7\x82\x03\xe8\xa3\x85\x81\0\0\0\x55";

test("a fuzzed recording gets at most one index, and the input stays as it is", () => {
    for (const bytes of variantsOf(front + cluster.repeat(12), 300)) {
        const before = join(bytes);
        const indexed = withIndex(bytes, 1000);
        same(bytes, before);
        holds(indexed.length <= 50 * bytes.length, `${bytes} grows in proportion`);
        same(withIndex(indexed, 1000), indexed, `${bytes}`);
    }
});

test("a recording with an endless time stays as it is", () => {
    const bytes = bytesOf(`${front}${cluster}\xe7\x40\xc8${"\xff".repeat(200)}`);
    same(withIndex(bytes, 1000), bytes);
});
