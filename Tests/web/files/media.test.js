import { isSame, join, toHex } from "../../../Sources/Web/encryption/bytes.js";
import { blobSource, chunkBytes, sealFile, tagBytes } from "../../../Sources/Web/encryption/file.js";
import { describe, voiceType } from "../../../Sources/Web/files/description.js";
import { kindOf, safeType, unknownType } from "../../../Sources/Web/files/kinds.js";
import { jpegSize } from "../../../Sources/Web/files/picture-size.js";
import { rangeOf, readRange } from "../../../Sources/Web/files/ranges.js";
import { columnsOf } from "../../../Sources/Web/files/waveform.js";
import { withIndex } from "../../../Sources/Web/files/webm.js";
import { joinAlbums } from "../../../Sources/Web/screens/media/albums.js";
import { holds, refuses, same, test } from "../suite.js";

test("a file plays under each name of its type, and by its ending if it has none", () => {
    const files = [
        ["a", "audio/x-wav"], ["a", "Audio/Ogg; codecs=opus"], ["a.ogg", "video/ogg"], ["IMG_1.MOV", ""],
        ["a", "image/jpg"], ["mp4", ""], ["a.heic", "image/heic"],
    ];
    same(files.map(([name, mediaType]) => kindOf({ name, mediaType })),
        ["sound", "sound", "sound", "video", "photo", "file", "file"]);
});

test("no type that can run a script reaches the browser", () => {
    for (const mediaType of ["text/html", "image/svg+xml", "video/mp4,text/html", "application/pdf"]) {
        same(safeType({ name: "a.jpg", mediaType }), unknownType, mediaType);
    }
    same(safeType({ mediaType: "video/mp4;,text/html" }), "video/mp4");
});

test("a recording keeps its length and its wave form in its type", () => {
    const voice = { durationMs: 1234, waveform: Uint8Array.of(0, 255, 7) };
    const { type } = new Blob([], { type: voiceType("audio/webm;codecs=opus", voice) });
    same(describe({ name: "voice.webm", type }), { name: "voice.webm", mediaType: "audio/webm", ...voice });
});

test("a wave form keeps the peaks, fills its height, and leaves silence flat", () => {
    same([[10, 100, 20, 0], [50], [], [1, 0]].map((levels) => [...columnsOf(levels, 2)]),
        [[255, 51], [255, 255], [0, 0], [11, 0]]);
});

test("a live recording gets a duration, and an index that points at its clusters", () => {
    const cluster = (/** @type {string} */ time) => `1f43b675ff e782${time} a385 81000000 55`;
    const hex = `1a45dfa380 1853806701ffffffffffffff 1654ae6b80 ${cluster("0000")} ${cluster("03e8")}`;
    const indexed = withIndex(Uint8Array.from(hex.match(/\w\w/g) ?? [], (byte) => Number.parseInt(byte, 16)), 2048);
    const segment = toHex(indexed.subarray(17));
    const places = [...segment.matchAll(/f10100000000000008(.{16})/g)].map(([, at]) => 2 * Number.parseInt(at, 16));
    same(places.map((at) => segment.slice(at, at + 46)),
        ["0000", "03e8"].map((time) => `1f43b675010000000000000be782${time}a3858100008055`));
    holds(segment.includes("4489010000000000000840a0000000000000"), "the duration is 2048.0");
    for (const bytes of [indexed, new Uint8Array(), indexed.subarray(0, 9)]) same(withIndex(bytes, 1), bytes);
});

test("each form of a range is cut to the file", () => {
    const ranges = ["0-", "0-1", "90-500", "-10", "-500", "100-", "5-2", "x"];
    same(ranges.map((range) => Object.values(rangeOf(`bytes=${range}`, 100) ?? {})),
        [[0, 100], [0, 2], [90, 100], [90, 100], [0, 100], [], [], []]);
});

test("a range loads only its chunks, and refuses changed, moved and missing ones", async () => {
    const plain = Uint8Array.from({ length: 3 * chunkBytes + 5 }, (_, i) => i % 251);
    const file = { id: new Uint8Array(32), key: new Uint8Array(32).fill(7), size: plain.length };
    const chunks = [];
    for await (const chunk of sealFile(file.key, blobSource(new Blob([plain])))) chunks.push(chunk);
    let loaded = 0;
    /** @param {Uint8Array[]} stored @returns {any} */
    const nodeWith = (stored) => ({
        /** @param {string} _method @param {string} _path @param {any} options */
        async send(_method, _path, { headers }) {
            const [first, last] = headers.Range.match(/\d+/g).map(Number);
            loaded = Math.ceil((last + 1 - first) / (chunkBytes + tagBytes));
            return new Response(join(...stored).slice(first, last + 1), { status: 206 });
        },
    });
    const ranges = [[0, 2, 1], [chunkBytes - 1, chunkBytes + 1, 2], [chunkBytes, 2 * chunkBytes, 1], [9, file.size, 4]];
    for (const [start, end, count] of ranges) {
        holds(isSame(await readRange(nodeWith(chunks), file, { start, end }), plain.subarray(start, end)), `${start}`);
        same(loaded, count, "chunks");
    }
    for (const stored of [[chunks[0].map((byte) => byte ^ 1)], [chunks[1]], [chunks[0].subarray(0, 99)]]) {
        await refuses("tampered", () => readRange(nodeWith(stored), file, { start: 0, end: 2 }));
    }
});

test("an album has the neighbouring tiles of one author, and ends with its caption", () => {
    const photo = { type: "text", author: "mira", album: "a", file: "tile" };
    const caption = { ...photo, file: undefined };
    const sizes = (/** @type {any[]} */ ...items) =>
        joinAlbums(items, (file) => file === "tile").map(({ parts }) => parts?.length ?? 1);
    same(sizes(photo, photo, caption, caption, photo), [3, 1, 1]);
    same(sizes(photo, { ...caption, author: "jonas" }), [1, 1]);
    same(sizes(photo, { ...photo, album: "b" }), [1, 1]);
    same(sizes({ ...photo, album: undefined }, { ...caption, album: undefined }), [1, 1]);
    same(sizes(photo, { ...photo, file: "broken" }, photo, caption), [1, 1, 2]);
});

test("a preview tells its size, and a broken one tells none", () => {
    const head = [0xff, 0xd8, 0xff, 0xc4, 0, 4, 1, 2];
    const jpeg = (/** @type {number[]} */ ...size) => Uint8Array.of(...head, 0xff, 0xc0, 0, 11, 8, ...size);
    const whole = jpeg(1, 144, 0, 225);
    same(jpegSize(whole), { width: 225, height: 400 });
    for (let length = 0; length < whole.length; length++) same(jpegSize(whole.subarray(0, length)), undefined);
    for (const broken of [jpeg(0, 0, 0, 225), whole.subarray(2)]) same(jpegSize(broken), undefined);
});
