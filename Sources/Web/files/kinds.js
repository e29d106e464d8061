// What a file is, by what its sender says. Only these types are shown or played. Others are only saved: a file of
// somebody else never runs on this page's origin.

/** @typedef {{ name?: string, mediaType?: string, durationMs?: number }} Described */

export const unknownType = "application/octet-stream";

/** Each type, with its endings and its other names. */
const types = Object.entries({
    "image/jpeg": "jpg jpeg jfif image/jpg image/pjpeg", "image/png": "png apng image/apng", "image/gif": "gif",
    "image/webp": "webp", "image/avif": "avif",
    "video/mp4": "mp4 m4v video/x-m4v", "video/quicktime": "mov", "video/webm": "webm", "video/ogg": "ogv",
    "audio/mpeg": "mp3 audio/mp3", "audio/mp4": "m4a audio/x-m4a audio/m4a", "audio/webm": "weba",
    "audio/aac": "aac audio/x-aac audio/vnd.dlna.adts", "audio/ogg": "ogg oga opus audio/opus application/ogg",
    "audio/wav": "wav audio/x-wav audio/wave audio/vnd.wave", "audio/flac": "flac audio/x-flac",
}).map(([type, others]) => [type, ...others.split(" ")]);

/**
 * The type under which the browser may get the file. The ending counts only if the sender gave no type.
 *
 * @param {Described} file
 */
export function safeType({ name = "", mediaType = "" }) {
    const ending = /\.(\w+)$/.exec(name)?.[1].toLowerCase() ?? "";
    const given = mediaType.split(";")[0].trim().toLowerCase() || ending;
    // Some systems call every Ogg file a video.
    if (given === "video/ogg" && ending === "ogg") return "audio/ogg";
    return types.find((names) => names.includes(given))?.[0] ?? unknownType;
}

/** @param {Described} file @returns {"photo" | "video" | "voice" | "sound" | "file"} */
export function kindOf(file) {
    switch (safeType(file).split("/")[0]) {
        case "image": return "photo";
        case "video": return "video";
        case "audio": return file.durationMs ? "voice" : "sound";
        default: return "file";
    }
}

/** @param {Described} file */
export const isVisual = (file) => ["photo", "video"].includes(kindOf(file));
