import { Buffer } from "node:buffer";
import { createPrivateKey, KeyObject } from "node:crypto";

// Stored values are JSON. What JSON lacks is an array whose first element names the type, such as `["bigint", "7"]`.
// V8's own format would lose a `CryptoKey` without an error.

/** @param {unknown} value @returns {string} */
export const writeValue = (value) => JSON.stringify(pack(value));

/** @param {string} json @returns {any} */
export const readValue = (json) => unpack(JSON.parse(json));

/** @param {object} object @param {(value: any) => unknown} change @returns {object} */
const mapFields = (object, change) =>
    Object.fromEntries(Object.entries(object).map(([name, value]) => [name, change(value)]));

/** @param {any} value @returns {unknown} */
function pack(value) {
    if (value === null || typeof value === "string" || typeof value === "boolean") return value;
    if (value === undefined) return ["undefined"];
    if (typeof value === "number") return Number.isFinite(value) ? value : ["number", `${value}`];
    if (typeof value === "bigint") return ["bigint", `${value}`];
    if (Array.isArray(value)) return ["array", ...Array.from(value, pack)];
    if (value instanceof Uint8Array) return ["bytes", Buffer.from(value).toString("base64")];
    if (value instanceof Map) return ["map", ...Array.from(value, ([key, each]) => [pack(key), pack(each)])];
    if (value instanceof Set) return ["set", ...Array.from(value, pack)];
    if (value instanceof CryptoKey && value.extractable) {
        const bytes = KeyObject.from(value).export({ type: "pkcs8", format: "der" });
        return ["key", bytes.toString("base64"), value.algorithm.name, value.usages];
    }
    if (Object.prototype.toString.call(value) === "[object Object]") return mapFields(value, pack);
    throw new DOMException(`${Object.prototype.toString.call(value)} cannot be stored`, "DataCloneError");
}

/** @param {any} packed @returns {unknown} */
function unpack(packed) {
    if (packed === null || typeof packed !== "object") return packed;
    if (!Array.isArray(packed)) return mapFields(packed, unpack);
    const [type, ...parts] = packed;
    switch (type) {
        case "undefined": return undefined;
        case "number": return Number(parts[0]);
        case "bigint": return BigInt(parts[0]);
        case "array": return parts.map(unpack);
        case "bytes": return new Uint8Array(Buffer.from(parts[0], "base64"));
        case "map": return new Map(parts.map(([key, each]) => [unpack(key), unpack(each)]));
        case "set": return new Set(parts.map(unpack));
        case "key":
            return createPrivateKey({ key: Buffer.from(parts[0], "base64"), type: "pkcs8", format: "der" })
                .toCryptoKey(parts[1], true, parts[2]);
    }
    throw new DOMException(`a stored value has the unknown type ${type}`, "DataError");
}
