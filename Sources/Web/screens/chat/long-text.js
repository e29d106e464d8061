import { utf8 } from "../../encryption/bytes.js";
import { t } from "../../languages/text.js";

// A text that is too long for a message goes as a file.

/** Less than the protocol's limit for a body. */
const textBytesMax = 48_000;

/** @param {string} text */
export const isLong = (text) => text.length > textBytesMax || utf8(JSON.stringify(text)).length > textBytesMax;

/** @param {string} text */
export const textFile = (text) => new File([text], `${t("Pasted text")}.txt`, { type: "text/plain" });
