import { codecsOf } from "../../../Sources/Web/files/codecs.js";
import { mayHaveMetadata, withoutMetadata } from "../../../Sources/Web/files/metadata.js";
import { planSmaller } from "../../../Sources/Web/files/smaller-video.js";
import { markOpaque } from "../../../Sources/Web/files/webm.js";
import { holds, same, test } from "../suite.js";
import { bytesOf, variantsOf } from "../variants.js";

// Files in which "secret" stands for metadata, and "media" for pictures and sound.

/** @param {number} value */
const u32 = (value) => String.fromCharCode(...[24, 16, 8, 0].map((shift) => (value >> shift) & 255));
/** @param {number} value */
const le32 = (value) => [...u32(value)].reverse().join("");
/** @param {string} type @param {...string} parts */
const box = (type, ...parts) => u32(8 + parts.join("").length) + type + parts.join("");
/** @param {string} id @param {...string} parts */
const element = (id, ...parts) => id + String.fromCharCode(0x80 + parts.join("").length) + parts.join("");
/** @param {string} type @param {string} content */
const chunk = (type, content) => type + le32(content.length) + content;

/** @param {string} handler @param {string} entry @param {number} place Of its one sample, which has six bytes. */
function track(handler, entry, place) {
    const table = box("stbl", box("stsd", u32(0), u32(1), entry), box("stsc", ...[0, 1, 1, 1, 1].map(u32)),
        box("stsz", ...[0, 0, 1, 6].map(u32)), box("stco", ...[0, 1, place].map(u32)));
    return box("trak", box("mdia", box("hdlr", u32(0), u32(0), handler, "secret"), box("minf", table)));
}

/** @param {string} second The handler of the track whose sample is secret. */
const movie = (second, more = "", entry = box("hvc1")) => [
    box("ftyp", "3gp4"), box("mdat", "media!secret"), box("uuid", "secret"),
    box("moov", track("vide", entry, 20), track(second, box("gpmd"), 26), box("udta", box("loci", "secret"))), more,
].join("");

/** @param {string} objectType */
const mp4v = (objectType) =>
    movie("meta", "", box("mp4v", "\0".repeat(78), box("esds", u32(0), "\x03\x80\x06\0\x01\0\x04\x01", objectType)));

/** @param {string} type Of its track. */
const matroska = (type, codec = "V_VP9") => element("\x1aE\xdf\xa3") + element("\x18S\x80g",
    element("\x16T\xaek", element("\xae", element("\x83", type), element("\x86", codec), element("Sn", "secret"))),
    element("\x1fC\xb6u", element("\xa3", "media")), element("\x12T\xc3g", "secret"));

/** @param {number} tag That of the entry which points at the secret. */
function tiff(tag, more = "") {
    const entries = [[262, 1], [273, 8], [279, 6], [tag, 14]]
        .map(([tag, value]) => u32((tag << 16) | 4) + u32(1) + u32(value));
    return `MM\0*${u32(20)}media!secret\0\x04${entries.join("")}${u32(0)}${more}`;
}

/** @param {number} count How often the picture names the same bytes of `idat`. */
const inlineHeic = (count) => box("ftyp", "heic") + box("meta", u32(0), box("hdlr", u32(0), u32(0), "pict"),
    box("iinf", u32(0), "\0\x01", box("infe", "\x02\0\0\0\0\x01\0\0hvc1")),
    box("iloc", "\x01\0\0\0\x04\0\0\x01\0\x01\0\x01", u32(count), u32(500).repeat(count)),
    box("idat", "media".repeat(100), "secret"));

/** @param {string} flags @param {string} content Of one segment. */
const page = (flags, content) => `OggS\0${flags}${"\0".repeat(20)}\x01${String.fromCharCode(content.length)}${content}`;
const id3 = "ID3\x04\0\0\0\0\0\x06secret";
const ape = `secretAPETAGEX${[2000, 38, 1, 0, 0, 0].map(le32).join("")}`;
// The shortest frames: 8 kbit/s at 24 kHz.
const mp3 = "\xff\xf3\x14\0media".padEnd(24);
const aac = "\xff\xf1\x50\x80\x01\x9f\xfcmedia";
// Each "b" stands for two channels, where they are counted.
const flac = `fLaC${u32(34)}${"b".repeat(34)}\x86\0\0\x06secretmedia\x27\xd9`;
const id3v1 = "TAGsecret".padEnd(128);
const jpeg = "\xff\xd8\xff\xe1secret";

const cleanable = {
    movie: movie("meta"),
    matroska: matroska("\x01"),
    tiff: tiff(34_853),
    gif: "GIF89a1234\0\0\0!\xfe\x06secret\0,12345678\0\x02\x05media\0;secret",
    jpegXl: box("JXL ", "\r\n\x87\n") + box("Exif", "secret") + box("jxlc", "media") + box("brob", "secret"),
    mpeg4: mp4v("\x20"),
    inlineHeic: inlineHeic(1),
    mp3: `${id3}${id3}\0\0${mp3}${ape}${id3v1}`,
    joinedMp3: (id3 + mp3 + id3v1).repeat(2),
    mp3BehindZeros: `\0\0${id3}${mp3}`,
    joinedAac: (id3 + aac).repeat(2),
    flac: id3 + flac,
    wave: chunk("RIFF", `WAVE${chunk("fmt ", "12")}${chunk("data", "media!")}${chunk("guan", "secret")}`),
    ogg: page("\x02", "OpusHead") + page("\0", "OpusTags".padEnd(255, "secret")) + page("\x01", "secret")
        + page("\0", "media"),
};

/** @param {Uint8Array} bytes */
async function cleaned(bytes) {
    const file = await withoutMetadata(new File([bytes], "file"));
    return file && new Uint8Array(await file.arrayBuffer());
}

test("each kind of file loses its metadata and keeps its media, whatever its name", async () => {
    for (const [name, content] of Object.entries(cleanable)) {
        const text = String.fromCharCode(...await cleaned(bytesOf(content)) ?? []);
        same([text.includes("secret"), text.includes("media")], [false, true], name);
    }
});

test("a fuzzed video or sound does not grow, and a second cleaning finds nothing", async () => {
    for (const [name, content] of Object.entries(cleanable)) {
        for (const bytes of variantsOf(content, 150)) {
            const once = await cleaned(bytes);
            if (!once) continue;
            holds(once.length <= bytes.length + 1, `${name} ${bytes} does not grow`);
            same(await cleaned(once), once, `${name} ${bytes}`);
        }
    }
});

test("a file that may keep a position never counts as cleaned, and is known by its content", async () => {
    const contents = {
        subtitles: movie("sbtl"), fragments: movie("meta", box("moof")), cut: movie("meta").slice(0, -3),
        matroskaSubtitles: matroska("\x11"), dng: tiff(50_706), rawWithBoxes: movie("meta").replace("3gp4", "crx "),
        avi: chunk("RIFF", "AVI secret"), camcorder: "\0\0\0\0G\x40".padEnd(192, "s").repeat(3),
        motionJpeg: mp4v("\x6c"), pngFrames: movie("meta", "", box("png ")),
        unknownCodec: matroska("\x01", "V_JPEG2000"),
        mp3WithPhoto: mp3 + jpeg, flacWithPhoto: flac + jpeg, joinedFlac: flac + flac,
        wavPack: "wvpk\x01\0\0\0secret", trueAudio: "TTA1\x01\0secret", au: ".snd\0\0\0\x20secret",
        unfinishedWave: chunk("RIFF", `WAVE${chunk("data", "")}${"\0".repeat(16)}`),
    };
    for (const [name, content] of Object.entries(contents)) {
        const bytes = bytesOf(content);
        same([await cleaned(bytes), await mayHaveMetadata(new File([bytes], "file"))], [undefined, true], name);
    }
});

for (const [name, content] of Object.entries({
    "a raw picture in a maker's note": tiff(34_665, "sensor".repeat(20)),
    "a FLAC with three channels": flac.replace("b".repeat(34), "d".repeat(34)),
    "a HEIC that names the same bytes again and again": inlineHeic(100),
})) test(`${name} is not cleaned`, async () => same(!!await cleaned(bytesOf(content)), false));

test("an unknown sound is known by its type or its ending", async () => {
    for (const [name, type] of [["a", "audio/x-new"], ["a.ape", ""], ["a.mp3", ""]]) {
        holds(await mayHaveMetadata(new File(["\0secret"], name, { type })), name);
    }
});

test("a file that would take minutes is given up", async () => {
    const elements = (/** @type {number} */ count) => "\xe7\x80".repeat(count);
    same(await cleaned(bytesOf(matroska("\x01") + elements(600_000))), undefined);
    same(await codecsOf(new Blob([bytesOf(element("\x1aE\xdf\xa3") + elements(5000))])), undefined);
    // All pages share one long table of colours.
    const [colours, pageBytes] = [400_000, 54];
    /** @param {number} count */
    const pages = (count) => bytesOf([`MM\0*${u32(8)}`, ...Array.from({ length: count }, (_, i) => {
        const entries = [[262, 1, 1], [273, 1, 0], [279, 1, 1], [320, colours, 8 + count * pageBytes]]
            .map(([tag, count, value]) => u32((tag << 16) | 4) + u32(count) + u32(value));
        return `\0\x04${entries.join("")}${u32(i + 1 < count ? 8 + (i + 1) * pageBytes : 0)}`;
    }), "\0".repeat(4 * colours)].join(""));
    same([!!await cleaned(pages(2)), !!await cleaned(pages(3))], [true, false]);
});

test("a file without room for a position gets no warning", async () => {
    for (const [content, name, type] of [
        ["let a: number;\n", "a.ts", "video/mp2t"], ["<svg/>", "a.svg", "image/svg+xml"], ["", "a.jpg", ""],
        ["\xff\x0a\0", "a.jxl", "image/jxl"], ["BM\0", "a.bmp", "image/bmp"], ["\xff\xfea\0", "a.txt", ""],
        ["#EXTM3U\n", "a.m3u", "audio/x-mpegurl"], ["MThd\0", "a.mid", "audio/midi"],
    ]) same(await mayHaveMetadata(new File([bytesOf(content)], name, { type })), false, name);
});

test("of a long video, the cleaning reads little more than the index", async () => {
    const video = new File([bytesOf(movie("meta") + u32(8_000_008)), "mdat", new Uint8Array(8_000_000)], "long.mp4");
    const { arrayBuffer } = Blob.prototype;
    let read = 0;
    Blob.prototype.arrayBuffer = function () {
        read += this.size;
        return arrayBuffer.call(this);
    };
    try {
        same((await withoutMetadata(video))?.size, video.size);
    } finally {
        Blob.prototype.arrayBuffer = arrayBuffer;
    }
    holds(read > 0 && read < 200_000, `${read} bytes are few`);
});

test("the index of a video names its codec, and whether it has sound", async () => {
    const files = [movie("soun"), matroska("\x01"), "Only words"].map((content) => new Blob([bytesOf(content)]));
    same(await Promise.all(files.map(codecsOf)),
        [{ pictures: "HEVC", hasSound: true }, { pictures: "VP9", hasSound: false }, undefined]);
});

test("a recorded video is marked as opaque, and only its pictures count as frames", () => {
    const recorded = (/** @type {string} */ alpha) => bytesOf(element("\x1aE\xdf\xa3") + element("\x18S\x80g",
        element("\x16T\xaek", element("\xae", element("\xd7", "\x01")),
            element("\xae", element("\xd7", "\x02"), element("\xe0", element("S\xc0", alpha)))),
        element("\x1fC\xb6u", ...["\x81", "\x82", "\x81"].map((number) => element("\xa3", number)))));
    const bytes = recorded("\x01");
    same([markOpaque(bytes), bytes], [1, recorded("\0")]);
});

test("a smaller video is offered only if it saves much, and fits", () => {
    const { MediaRecorder } = globalThis;
    Object.assign(globalThis, { MediaRecorder: { isTypeSupported: () => true } });
    const plans = [[115e6, 48], [10e6, 48], [2e9, 1200], [2e9, 7200], [115e6, Infinity], [115e6, NaN]]
        .map(([size, durationS]) => planSmaller(size, durationS, 100e6));
    Object.assign(globalThis, { MediaRecorder });
    same(plans.map((plan) => Math.round((plan?.bytes ?? 0) / 1e6)), [10, 0, 80, 0, 0, 0]);
});
