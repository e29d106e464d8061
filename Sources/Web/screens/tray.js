import { isPicture } from "../files/download.js";
import { icon, make, showBlob, tool } from "./make.js";
import { size } from "./words.js";

/** The files that go with the next message. The person sees them first: a paste can be a mistake. */
export class Tray {
    element = make("ul", { class: "tray", "aria-label": "Attached" });
    /** @type {Map<Element, File>} */
    #files = new Map();
    #onChange;

    /** @param {() => void} onChange */
    constructor(onChange) {
        this.#onChange = onChange;
    }

    get isEmpty() {
        return this.#files.size === 0;
    }

    /** @param {File[]} files */
    add(files) {
        for (const file of files) {
            const click = () => {
                this.#files.delete(item);
                item.remove();
                this.#onChange();
            };
            const face = isPicture(file.type) ? showBlob(make("img", { alt: file.name }), file)
                : make("div", { class: "doc" }, icon("file", "s"), make("span", { class: "cut" }, file.name, make("br"),
                    make("span", { class: "soft" }, size(file.size))));
            const item = make("li", {}, face, tool("close", `Remove ${file.name}`, { click }));
            this.#files.set(item, file);
            this.element.append(item);
        }
        this.#onChange();
    }

    /** Empties the tray. */
    take() {
        const files = [...this.#files.values()];
        this.#files.clear();
        this.element.replaceChildren();
        return files;
    }
}
