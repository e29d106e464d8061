import { randomBytes } from "node:crypto";
import { request } from "node:http";
import { join } from "../../../Sources/Web/encryption/bytes.js";

/** The part of a browser's WebSocket that the client uses, for versions of Node that have none. */
export class NodeSocket {
    readyState = 0;
    /** @type {any} */
    onopen;
    /** @type {any} */
    onmessage;
    /** @type {any} */
    onclose;
    /** @type {any} */
    #stream;
    #received = new Uint8Array();

    /** @param {string} url @param {string} protocol */
    constructor(url, protocol) {
        const upgrade = request(url.replace(/^ws/, "http"), {
            headers: {
                Connection: "Upgrade", Upgrade: "websocket", "Sec-WebSocket-Version": "13",
                "Sec-WebSocket-Key": randomBytes(16).toString("base64"), "Sec-WebSocket-Protocol": protocol,
            },
        });
        upgrade.on("error", () => this.#end(1006, "no connection"));
        upgrade.on("response", () => this.#end(1006, "no upgrade"));
        upgrade.on("upgrade", (/** @type {any} */ _, /** @type {any} */ stream, /** @type {Uint8Array} */ head) => {
            if (this.readyState !== 0) return void stream.destroy();
            this.#stream = stream;
            this.readyState = 1;
            stream.on("data", (/** @type {Uint8Array} */ data) => this.#read(data));
            stream.on("error", () => this.#end(1006, "broken"));
            stream.on("close", () => this.#end(1006, "broken"));
            this.onopen?.();
            return this.#read(head);
        });
        upgrade.end();
    }

    /** @param {string} text */
    send(text) {
        this.#write(1, new TextEncoder().encode(text));
    }

    /** @param {string} data */
    deliver(data) {
        this.onmessage?.({ data });
    }

    close(code = 1000) {
        if (this.readyState === 1) this.#write(8, Uint8Array.of(code >> 8, code & 255));
        this.#stream?.end();
        this.readyState = 2;
    }

    /** Breaks the connection without a farewell, as a lost network does. */
    destroy() {
        this.#stream?.destroy();
    }

    /** @param {number} opcode @param {Uint8Array} payload */
    #write(opcode, payload) {
        const length = payload.length < 126 ? [payload.length] : payload.length < 65_536
            ? [126, payload.length >> 8, payload.length & 255]
            : [127, 0, 0, 0, 0, 0, payload.length >> 16, (payload.length >> 8) & 255, payload.length & 255];
        // A mask of zeros is a mask.
        this.#stream.write(Uint8Array.of(0x80 | opcode, 0x80 | length[0], ...length.slice(1), 0, 0, 0, 0, ...payload));
    }

    /** @param {Uint8Array} data */
    #read(data) {
        this.#received = join(this.#received, data);
        for (;;) {
            const frame = this.#received;
            const view = new DataView(frame.buffer);
            const short = frame[1] & 127;
            const head = short === 126 ? 4 : short === 127 ? 10 : 2;
            if (frame.length < head) return;
            const length = short === 126 ? view.getUint16(2) : short === 127 ? Number(view.getBigUint64(2)) : short;
            if (frame.length < head + length) return;
            this.#received = frame.slice(head + length);
            const payload = frame.slice(head, head + length);
            const text = new TextDecoder().decode(payload);
            if ((frame[0] & 15) === 8) this.#end(payload[0] * 256 + payload[1], text.slice(2));
            else this.deliver(text);
        }
    }

    /** @param {number} code @param {string} reason */
    #end(code, reason) {
        if (this.readyState === 3) return;
        this.readyState = 3;
        this.#stream?.destroy();
        this.onclose?.({ code, reason });
    }
}
