// The browser's "back" closes the topmost dialog or menu. While one is open, the history has a second entry for the
// same address. It stays after a button has closed the dialog, and the next "back" skips it: to remove it at once would
// race with whatever the button opens.

/** @type {{ hash: string, isOpen: () => boolean, close: () => void }[]} */
let layers = [];
/** The address, while its second entry is the current one. */
let covered = history.state === "above" ? location.hash : undefined;

const openLayers = () => layers.filter(({ isOpen }) => isOpen());

function cover() {
    covered = location.hash;
    if (history.state === "above") return;
    history.replaceState("below", "");
    history.pushState("above", "");
}

/** @param {() => boolean} isOpen @param {() => void} close */
export function addLayer(isOpen, close) {
    layers = [...openLayers(), { hash: location.hash, isOpen, close }];
    cover();
}

addEventListener("popstate", ({ state }) => {
    const isBack = state === "below" && covered === location.hash;
    covered = state === "above" ? location.hash : undefined;
    if (!isBack) return;
    const top = openLayers().at(-1);
    if (top) top.close();
    else history.back();
    if (openLayers().length > 0) cover();
});

addEventListener("hashchange", () => {
    for (const { hash, close } of openLayers()) if (hash !== location.hash) close();
});
