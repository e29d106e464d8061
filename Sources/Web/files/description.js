import { safeType, unknownType } from "./kinds.js";

// What this device says about a file that it sends.

/** @typedef {import("./kinds.js").Described} Described */
/** @typedef {{ durationMs: number, waveform: Uint8Array }} Voice */

/**
 * Whether the file is a picture that only some browsers can read.
 *
 * @param {Described} file
 */
export const isRarePicture = ({ name = "", mediaType = "" }) =>
    /^image\/(hei[cf]|jxl|tiff|bmp)/i.test(mediaType) || /\.(hei[cf]|hif|jxl|tiff?|bmp)$/i.test(name);

/**
 * The type of a recording. Its parameters hold the length and the wave form, so drafts and uploads store it like any
 * other file.
 *
 * @param {string} type
 * @param {Voice} voice
 */
export const voiceType = (type, { durationMs, waveform }) =>
    `${type.split(";")[0]};ms=${durationMs};wave=${waveform.join("-")}`;

/**
 * What a message says about a file of this device.
 *
 * @param {{ name: string, type: string }} file
 * @returns {{ name: string, mediaType: string } & Partial<Voice>}
 */
export function describe({ name, type }) {
    const [, ms, wave] = /;ms=(\d+);wave=([\d-]+)$/.exec(type) ?? [];
    const voice = ms ? { durationMs: Number(ms), waveform: Uint8Array.from(wave.split("-"), Number) } : {};
    const known = safeType({ name, mediaType: type });
    return { name, mediaType: known === unknownType ? type : known, ...voice };
}
