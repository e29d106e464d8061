import { fill, icon, make, showBlob } from "../../elements/make.js";
import { fileLabel } from "../../elements/parts.js";
import { isRarePicture } from "../../files/description.js";
import { isVisual, kindOf } from "../../files/kinds.js";
import { jpegSize } from "../../files/picture-size.js";
import { isPassing } from "../../files/upload.js";
import { t } from "../../languages/text.js";
import { size } from "../../wording/words.js";
import { keyOf, loadFile, loadPicture, nameOf, previewBlob, save, showProblem, Unreadable } from "./file-loading.js";
import { drawSentSound } from "./sound.js";

/** @typedef {import("../home/home.js").Home} Home */
/** @typedef {import("../chat/message.js").Item} Item */
/** @typedef {import("../../history/body.js").NamedFile} NamedFile */
/** @typedef {(act: () => Promise<unknown>) => Promise<unknown>} Attempt Shows a failure in the message. */

/** Larger pictures are loaded when somebody opens them. */
const loadedBytesMax = 8_000_000;
/** Width by height. A picture beyond these gets bars at its sides. */
const [ratioMin, ratioMax] = [0.45, 4];

/** Pictures that this browser has failed to read. */
const unreadable = /** @type {Set<string>} */ (new Set());

/** @param {NamedFile} [file] */
export const isTile = (file) => !!file && isVisual(file) && !unreadable.has(keyOf(file));

/** @param {NamedFile} file */
const isLoadedAtOnce = (file) => isTile(file) && kindOf(file) !== "video" && file.size <= loadedBytesMax;

/**
 * Each part stays a message, with its own menu, reactions and tick.
 *
 * @param {Item} album
 * @param {(part: Item) => HTMLElement} draw
 */
export function drawAlbum(album, draw) {
    const parts = /** @type {Item[]} */ (album.parts);
    const [{ isMine, isFirst }] = parts;
    const count = parts.filter(({ file }) => file).length;
    const columns = count > 9 ? 4 : count > 4 ? 3 : 2;
    // The first row takes what would leave a gap in the last.
    const inRow = (/** @type {number} */ i) => (i < count % columns ? count % columns : columns);
    const list = make("ol", {}, parts.map((part, i) => fill(draw(part), { "data-in-row": i < count && inRow(i) })));
    const above = list.querySelectorAll(":scope > :first-child > .bubble > :is(.who, .forwarded, .quote)");
    return make("li", { class: `album ${isMine ? "mine" : ""} ${isFirst ? "first" : ""}` },
        [...above], list, list.querySelector(".face"));
}

/**
 * A file in a message.
 *
 * @param {Home} home
 * @param {Item} item
 */
export function drawFile(home, item) {
    const file = /** @type {NamedFile} */ (item.file);
    const name = nameOf(file);
    const problem = make("span", { class: "small problem", role: "alert" });
    /** @type {Attempt} */
    const attempt = (act) => {
        problem.replaceChildren();
        return act().catch((error) => showProblem(problem, error));
    };
    // A request and its answer draw the message again. The attempt also finds out whether an answer can still come.
    const isMissing = item.fileState === "asked" || item.fileState === "gone";
    if (isMissing && !isLoadedAtOnce(file)) void attempt(() => loadFile(home, file));
    if (isTile(file)) return make("div", {}, drawTile(home, item, attempt, problem), problem);
    const click = () => attempt(() => save(home, file));
    const kind = kindOf(file);
    if (kind === "voice" || kind === "sound") {
        const sound = drawSentSound(home, item);
        return item.fileState ? make("div", {}, sound, problem) : sound;
    }
    return make("div", { class: "file" },
        make("button", { class: "dot", type: "button", "aria-label": t("Save {name}", { name }), click },
            icon("download")),
        make("div", { class: "grow" }, fileLabel(name),
            (kind === "photo" || isRarePicture(file))
                && make("span", { class: "small soft note" }, t("This picture cannot be shown here.")),
            make("span", { class: "small soft num" }, size(file.size)), problem));
}

/** @param {NamedFile} file */
export const openingLabel = (file) => (kindOf(file) === "video"
    ? t("Play the video {name}", { name: nameOf(file) }) : t("Open the photo {name}", { name: nameOf(file) }));

/** @param {Uint8Array} preview It goes away if it is no picture. */
export function drawPreview(preview) {
    const image = make("img", { alt: "", decoding: "async", error: () => image.remove() });
    return showBlob(image, previewBlob(preview));
}

/** @param {Home} home @param {Item} item @param {Attempt} attempt @param {HTMLElement} problem */
function drawTile(home, item, attempt, problem) {
    const file = /** @type {NamedFile} */ (item.file);
    const name = nameOf(file);
    const isVideo = kindOf(file) === "video";
    const image = make("img", { alt: "", width: 800, height: 600, error: () => image.removeAttribute("src") });
    if (file.preview) showBlob(image, previewBlob(file.preview));
    // The place has its shape before any picture has loaded, so the log does not jump.
    const shape = file.preview && jpegSize(file.preview);
    const ratio = shape && Math.min(ratioMax, Math.max(ratioMin, shape.width / shape.height));
    if (ratio) image.style.setProperty("--ratio", `${ratio}`);
    const isWanted = () => image.isConnected;
    const tell = (/** @type {unknown} */ error) => showProblem(problem, error);
    /** @returns {Promise<void>} */
    const load = () => loadPicture(home, file, { isWanted, tell }).then((blob) => {
        problem.replaceChildren();
        showBlob(image, blob);
    }, (error) => {
        if (isPassing(error) && isWanted()) {
            home.addEventListener("online", () => isWanted() && attempt(load), { once: true });
        }
        if (!(error instanceof Unreadable)) throw error;
        unreadable.add(keyOf(file));
        home.note();
    });
    const isLoaded = isLoadedAtOnce(file);
    if (isLoaded) void attempt(load);
    const click = () => attempt(async () => (await import("./gallery.js")).openGallery(home, item.chat, +item.key));
    return make("button", { class: "tile", type: "button", "aria-label": openingLabel(file), click }, image,
        !isLoaded && !file.preview && fileLabel(name),
        !isLoaded && make("span", { class: "cue num" }, icon(isVideo ? "play" : "image"),
            make("span", {}, size(file.size))));
}
