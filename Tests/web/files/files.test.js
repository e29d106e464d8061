import { Refusal } from "../../../Sources/Web/api/api.js";
import { blobSource, fileId, sealFile } from "../../../Sources/Web/encryption/file.js";
import { downloadFile, fetchStored } from "../../../Sources/Web/files/download.js";
import { safeName } from "../../../Sources/Web/files/file-name.js";
import { patiently } from "../../../Sources/Web/files/patience.js";
import { loadPortrait } from "../../../Sources/Web/files/portrait.js";
import { loadPicture } from "../../../Sources/Web/screens/media/file-loading.js";
import { fileName } from "../../../Sources/Web/wording/words.js";
import { holds, refuses, same, test } from "../suite.js";

test("the name of a file can neither hide its ending nor name a folder", () => {
    const names = {
        "invoice\u202efdp.exe": "invoice_fdp.exe", "../../.bashrc": "bashrc", "a\\-rf b.txt": "rf b.txt", "...": "file",
        "a\nb\u2028": "a_b_", "👩\u200d🌾 نامه.pdf": "👩\u200d🌾 نامه.pdf",
        [`${"é".repeat(200)}.exe`]: `${"é".repeat(98)}.exe`,
    };
    same(Object.keys(names).map(safeName), Object.values(names));
    same(fileName({ id: new Uint8Array(), key: new Uint8Array(), size: 0, name: "a\u202eb" }), "a_b");
});

test("a download ends at the length that its message claims", async () => {
    let kibibytes = 0;
    const body = new ReadableStream({
        pull: (stream) => (++kibibytes > 5000 ? stream.close() : stream.enqueue(new Uint8Array(1024))),
    });
    const api = /** @type {any} */ ({ send: async () => new Response(body) });
    await refuses("format", () => downloadFile(api, { id: new Uint8Array(32), key: new Uint8Array(32), size: 4000 }));
    holds(kibibytes < 10, `${kibibytes} KiB were read`);
});

/** @param {number} wrongCopies How often the nodes send wrong bytes. */
async function damagedFile(wrongCopies) {
    const key = crypto.getRandomValues(new Uint8Array(32));
    const seal = () => sealFile(key, blobSource(new Blob(["a photo"])));
    const parts = [];
    for await (const part of seal()) parts.push(...part);
    const whole = Uint8Array.from(parts);
    const api = /** @type {any} */ ({
        requests: 0,
        send: async () => new Response(++api.requests > wrongCopies ? whole : whole.map((byte) => byte ^ 1)),
    });
    return { api, file: { id: await fileId(seal()), key, size: 7 } };
}

test("a damaged copy of a file is loaded again, and its failure can pass", async () => {
    const { api, file } = await damagedFile(4);
    same([await downloadFile(api, file).catch(({ code }) => code), api.requests], ["FILE_DAMAGED", 3]);
    same(await (await downloadFile(api, file)).text(), "a photo");
});

test("a whole file with a wrong key is not loaded again", async () => {
    const { api, file } = await damagedFile(0);
    await refuses("tampered", () => downloadFile(api, { ...file, key: new Uint8Array(32) }));
    same(api.requests, 1);
});

const bytes = Uint8Array.of(1, 2, 3);

/** @param {string} code @param {number} status @param {string} [retryAfter] */
const refusal = (code, status, retryAfter) => new Response(JSON.stringify({ error: { code } }),
    { status, headers: retryAfter ? { "Retry-After": retryAfter } : {} });

/** @param {Response[]} failures The file follows them. @returns {any} */
const nodeWith = (failures) => ({ send: async () => failures.shift() ?? new Response(bytes) });

/**
 * The size of the file or the code of the failure, and the pauses before it.
 *
 * @param {Response[]} failures
 * @param {import("../../../Sources/Web/files/patience.js").Patience} [patience]
 */
async function outcomeOf(failures, patience) {
    const [api, pauses] = [nodeWith(failures), /** @type {number[]} */ ([])];
    const pause = async (/** @type {number} */ ms) => pauses.push(ms);
    const loading = patiently(() => fetchStored(api, bytes, bytes.length), { ...patience, pause });
    return [await loading.then(({ size }) => size, ({ code }) => code), pauses];
}

test("a load is tried again after a failure that passes, no sooner than the node asks", async () => {
    const broken = new Response(new ReadableStream({ pull: (body) => body.error(new Error("reset")) }));
    const proxy = new Response("Bad gateway", { status: 502, headers: { "Retry-After": "soon" } });
    same(await outcomeOf([broken, refusal("RATE_LIMITED", 429, "3"), proxy, refusal("OVERLOADED", 503, "1")]),
        [3, [500, 3000, 2000, 4000]]);
});

test("a load ends at a final failure, at the end of its patience, and when nobody wants it", async () => {
    const outage = () => Array.from({ length: 50 }, () => refusal("UNAVAILABLE", 503));
    same(await outcomeOf([refusal("MEDIA_GONE", 404)]), ["MEDIA_GONE", []]);
    same(await outcomeOf(outage()), ["UNAVAILABLE", [500, 1000, 2000, 4000]]);
    same(await outcomeOf([refusal("RATE_LIMITED", 429, "3600")]), ["RATE_LIMITED", []]);
    same(await outcomeOf(outage(), { isWanted: () => false }), ["UNAVAILABLE", [500]]);
});

test("a load of a photo outlasts an outage, and tells of it meanwhile", async () => {
    const codes = [...Array(8).fill("OFFLINE"), "MEDIA_GONE"];
    const loadFile = () => Promise.reject(new Refusal(codes.shift(), ""));
    let told = 0;
    const loading = loadPicture(/** @type {any} */ ({ client: { loadFile } }), { id: bytes, key: bytes, size: 3 },
        { tell: () => told++, pause: async () => {} });
    same([await loading.catch(({ code }) => code), told], ["MEDIA_GONE", 8]);
});

test("a load of a person's picture outlasts a failure that passes", async () => {
    same((await loadPortrait(nodeWith([refusal("UNAVAILABLE", 503)]), await fileId([bytes]))).size, 3);
});
