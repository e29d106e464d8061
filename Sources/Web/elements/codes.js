import { t } from "../languages/text.js";
import { icon, make, makeSvg } from "./make.js";
import { qrCode } from "./qr-code.js";

// Codes that a person carries from one device to another.

/** Scanners need this many light modules around a code. */
const quietZone = 4;
const scanPauseMs = 200;

/** @param {string} text @param {string} label */
export function drawQrCode(text, label) {
    const rows = qrCode(text);
    const size = rows.length + 2 * quietZone;
    const d = rows.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : ""))).join("");
    const viewBox = `${-quietZone} ${-quietZone} ${size} ${size}`;
    return makeSvg("svg", { class: "qr", role: "img", "aria-label": label, viewBox }, makeSvg("path", { d }));
}

/** @param {string} code @param {number} length Of a group. @param {string} [classes] */
export const drawGroups = (code, length, classes = "") => make("p", { class: `digits ${classes}`, translate: "no" },
    code.match(new RegExp(`\\w{${length}}`, "g"))?.map((group) => make("span", {}, `${group} `)));

/** @param {...import("./make.js").Child[]} steps */
export const drawSteps = (...steps) =>
    make("ol", { class: "steps" }, steps.map((step) => make("li", {}, make("span", {}, step))));

/**
 * A button that reads a QR code with the camera, and the camera's view. Undefined if this browser cannot do that.
 *
 * @param {(text: string) => void} found
 */
export function scanner(found) {
    const { BarcodeDetector } = /** @type {any} */ (window);
    if (!BarcodeDetector || !navigator.mediaDevices) return undefined;
    const view = make("div", { hidden: true });
    const click = async () => {
        const video = make("video", { class: "camera", playsinline: true, "aria-hidden": true });
        view.replaceChildren(video);
        view.hidden = false;
        button.disabled = true;
        try {
            const text = await scan(video, new BarcodeDetector({ formats: ["qr_code"] }));
            view.hidden = true;
            if (text) found(text);
        } catch {
            view.replaceChildren(make("p", { class: "hint no", role: "alert" },
                t("Roost cannot use the camera. Allow it in your browser, or go on without it.")));
        }
        button.disabled = false;
    };
    const button = make("button", { class: "btn", type: "button", click }, icon("qr", "s"), t("Scan"));
    return { button, view };
}

/**
 * Runs the camera until it sees a code, or until the video has left the page.
 *
 * @param {HTMLVideoElement} video
 * @param {{ detect: (video: HTMLVideoElement) => Promise<{ rawValue: string }[]> }} detector
 */
async function scan(video, detector) {
    const stream = await navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment" } });
    try {
        video.srcObject = stream;
        await video.play();
        while (video.isConnected) {
            const [code] = await detector.detect(video);
            if (code) return code.rawValue;
            await new Promise((resolve) => setTimeout(resolve, scanPauseMs));
        }
        return "";
    } finally {
        for (const track of stream.getTracks()) track.stop();
    }
}
