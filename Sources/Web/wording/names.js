import { t } from "../languages/text.js";

// What people and groups are called on the screen. Anybody can choose any display name, but not a user name.

/** Runs of these could push a user name out of sight. */
const blanks = /[\s\u115f\u1160\u2800\u3164\uffa0]+/gu;

/**
 * The same for names that differ only in case, accents, punctuation or invisible characters.
 *
 * @param {string} title
 */
const lookOf = (title) =>
    title.normalize("NFKD").replace(/[\p{M}\p{P}\p{Default_Ignorable_Code_Point}\s]/gu, "").toLowerCase();

/** Make a new one when something was learnt. */
export class Names {
    #known;
    /** The users who could be meant by a name. */
    #byTitle = /** @type {Map<string, Set<string>>} */ (new Map());

    /** @param {ReadonlyMap<string, any>} known What the server has told about people and groups. */
    constructor(known) {
        this.#known = known;
        for (const user of known.keys()) {
            if (user.startsWith("~")) continue;
            const title = this.#chosen(user);
            add(this.#byTitle, title, user);
            add(this.#byTitle, user, user);
        }
    }

    /**
     * The name of a group, or the one that a person has chosen. If that could mean another, the user name follows.
     *
     * @param {string} name
     */
    titleOf(name) {
        if (name.startsWith("~")) return this.#known.get(name)?.name || t("Group");
        const title = this.#chosen(name);
        if (title === name) return name;
        const imitatesUserName = title.normalize("NFKD").includes("@");
        return imitatesUserName || isShared(this.#byTitle, title, name) ? `${title} (@${name})` : title;
    }

    /** @param {string} user @returns {string} */
    #chosen(user) {
        return this.#known.get(user)?.displayName?.replace(blanks, " ").trim() || user;
    }
}

/** @param {Map<string, Set<string>>} users @param {string} title @param {string} user */
function add(users, title, user) {
    const look = lookOf(title);
    users.set(look, (users.get(look) ?? new Set()).add(user));
}

/** @param {Map<string, Set<string>>} users @param {string} title @param {string} user */
const isShared = (users, title, user) => [...(users.get(lookOf(title)) ?? [])].some((other) => other !== user);
