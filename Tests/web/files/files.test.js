import { blobSource, fileId, sealFile } from "../../../Sources/Web/encryption/file.js";
import { downloadFile } from "../../../Sources/Web/files/download.js";
import { safeName } from "../../../Sources/Web/files/file-name.js";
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
