import { loadStyle } from "./styles.js";

// The panes that the list of chats does not need. Each is loaded when the address first asks for it.

/** @typedef {import("./home/home.js").Home} Home */
/** @typedef {new (home: Home, name: string) => HTMLElement} PaneClass */

/** @type {Record<string, () => Promise<PaneClass>>} */
const sources = {
    chat: async () => (await Promise.all([import("./chat/room.js"), loadStyle("media")]))[0].Room,
    details: async () => (await import("./details/details.js")).Details,
    request: async () => (await import("./chat/request.js")).Request,
    search: async () => (await import("./list/search.js")).Search,
    new: async () => (await import("./list/new-chat.js")).NewChat,
    "new-group": async () => (await import("./list/new-chat.js")).NewGroup,
    settings: async () => (await import("./settings/settings.js")).Settings,
    page: async () => (await import("./settings/settings-page.js")).SettingsPage,
};

/** @type {Record<string, PaneClass>} */
const loaded = {};

/** @param {string} kind Any part of an address. */
const isMissing = (kind) => Object.hasOwn(sources, kind) && !loaded[kind];

/** @param {string[]} kinds */
export const hasPanes = (kinds) => !kinds.some(isMissing);

/** @param {string[]} [kinds] All, if left out. */
export async function loadPanes(kinds = Object.keys(sources)) {
    await Promise.all(kinds.filter(isMissing).map(async (kind) => {
        [, , loaded[kind]] = await Promise.all([loadStyle("conversation"), loadStyle("everyday"), sources[kind]()]);
    }));
}

/** @param {string} kind It must be loaded. @param {Home} home @param {string} [name] */
export const makePane = (kind, home, name = "") => new loaded[kind](home, name);
