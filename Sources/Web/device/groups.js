import { formats, noteEnd, readBody, withNote } from "../encryption/body.js";
import { fromBase64, utf8 } from "../encryption/bytes.js";
import { changeMembers, enterGroup, withConfirmed } from "../encryption/members.js";
import { addReaders } from "./copies.js";
import { refuseDrafts, write } from "./drafts.js";
import { fetchGroup, fetchLater, outdate } from "./fetching.js";
import { codeOf, groupOf, isKnown, minute } from "./state.js";

// The member lists of groups, as this device derives them from the events.

/** @typedef {import("./state.js").State} State */
/** @typedef {import("./state.js").Incoming} Incoming */
/** @typedef {import("../encryption/members.js").Members} Members */

/** Names in one warning of lost removals. */
const returnedMax = 100;
/** A restore raises the version to the seconds since 2020. Changes alone do not get this far. */
const restoredVersionMin = 1e8;

/** @param {unknown} name */
const isName = (name) => typeof name === "string" && /^[a-z0-9._-]{1,64}$/.test(name);
/** @param {unknown} names */
const areNames = (names) => Array.isArray(names) && names.every(isName);
/** @param {any} version Hashes and signatures cover only 32 bits. */
const isVersion = (version) => version === version >>> 0;
/** The history has other events too, such as a new lifetime. The server must not be able to write those. */
const kinds = [
    "created", "renamed", "added", "joined", "removed", "left", "promoted", "demoted", "handedOver", "linkMade",
    "linkRevoked", "dissolved", "avatarChanged", "restored",
];

/** @param {Uint8Array} body @returns {any} */
export function readEvent(body) {
    try {
        const { signature, device, ...event } = JSON.parse(new TextDecoder().decode(body));
        const signed = signature && { device: BigInt(device), signature: fromBase64(signature, 64) };
        const hasNames = isName(event.by) && areNames(event.members ?? []) && areNames(event.list ?? []);
        if (!kinds.includes(event.event)) event.event = "unknown";
        if (isVersion(event.version) && hasNames) return { ...event, signed };
    } catch {
        // A newer node may write events differently. The next event then shows that one is missing.
    }
    return { event: "unknown", version: 0 };
}

/** @param {any} event @returns {{ added?: string[], removed?: string[], openLink?: boolean }} */
function changeOf({ event, by, members }) {
    switch (event) {
        case "added": return { added: members };
        case "joined": return { added: [by] };
        case "removed": return { removed: members };
        case "left": return { removed: [by] };
        case "linkMade": return { openLink: true };
        case "linkRevoked": return { openLink: false };
        default: return {};
    }
}

/**
 * The first list of this account, if the event has it.
 *
 * @param {State} state
 * @param {any} event
 * @returns {string[] | undefined}
 */
function listIn({ user }, { event, by, members, list }) {
    if (event === "created" && by === user) return [user];
    return changeOf({ event, by, members }).added?.includes(user) ? list : undefined;
}

/**
 * The group or account to fetch before an event or a message of a group can be read.
 *
 * @param {State} state
 * @param {Incoming} incoming
 */
export function neededForGroup(state, { to, kind, body, device, place: { author } }) {
    const group = groupOf(state, to);
    if (kind !== "GROUP_EVENT") {
        // What waits is also read when this account is out.
        if (state.groups.get(to) && !isKnown(state, author, device) && isForUs(state, body)) return author;
        return !group && to;
    }
    const event = readEvent(body);
    if (group && event.event === "restored" && event.list) return false;
    if (!(group ? fits(group.members, event.version) : listIn(state, event))) return to;
    return event.signed && !isKnown(state, event.by, event.signed.device) && event.by;
}

/**
 * An event is the next one, or a fetched list is ahead of it.
 *
 * @param {Members} members
 * @param {number} version
 */
const fits = (members, version) =>
    version === members.version + 1 || (version <= members.version && members.hashes.size === 1);

/** @param {State} state @param {Uint8Array} body */
function isForUs(state, body) {
    try {
        return body[0] === formats.group || readBody(body).slots.has(state.own.device);
    } catch (error) {
        return !codeOf(error);
    }
}

/** @param {State} state @param {Incoming} incoming */
export async function takeEvent(state, { to: name, body, place }) {
    const event = readEvent(body);
    if (event.event === "restored") {
        await takeRestored(state, name, event);
        return warnOfReturns(state, name, event.savedVersion);
    }
    const { signed, list: _, ...shown } = event;
    const { user } = state;
    const { version, by, invitedAt } = event;
    state.show(place, { type: "event", event: shown });
    redirectRepairs(state, name, event);
    const change = changeOf(event);
    const signer = signed && { ...signed, chain: await state.chain(by) };
    const group = groupOf(state, name);
    // If another device of the account knows the group, the server cannot present it as a new one.
    const isConfirmed = state.self.lists.some((confirmed) => confirmed.group === name);
    const before = state.groups.get(name)?.before ?? (isConfirmed ? { members: [] } : undefined);
    // A fetched list may have come before the event that lets this account in.
    const isFirst = !group || (!group.members.agreed && !before);
    const list = listIn(state, event);
    if (isFirst && list) {
        const byLink = event.event !== "added" && !before;
        const openLink = event.event !== "created" && !!event.hasLink;
        const entry = { user, group: name, version, openLink, members: list, signer, before, byLink };
        return replaceList(state, await enterGroup(entry));
    }
    if (!group) return undefined;
    if (isFirst && change.added?.includes(user)) {
        return setList(state, { ...group.members, trusted: [user, by], agreed: event.event === "joined" });
    }
    if (version <= group.members.version) return undefined;
    if (event.event === "dissolved" || change.removed?.includes(user)) return leave(state, name);
    if (version > group.members.version + 1) return undefined;
    const { members, strangers } = await changeMembers(group.members, { ...change, version, signer, invitedAt });
    const added = change.added?.filter((one) => !group.members.members.includes(one));
    if (added && strangers.length === 0) {
        addReaders(state, name, added);
        state.updates.push({ type: "newcomer", chat: name, tells: by === user && signed?.device === state.own.device });
    }
    const all = [...new Set([...(group.strangers ?? []), ...strangers])];
    const stays = (/** @type {string} */ one) => !members.members.includes(one) && !change.removed?.includes(one);
    state.groups.change(name, { strangers: all.filter(stays) });
    if (group.members.agreed && !members.agreed) state.groups.change(name, { before: group.members });
    if (strangers.length > 0) state.tell(name, by, { event: "strangers", members: strangers });
    // The view in this message confirms the list to the new member.
    else if (invitedAt && by === user) write(state, name, { type: "answer" });
    return setList(state, members);
}

/**
 * Lets the messages that wait be repaired outside a group that is dissolved, or that their author has left.
 *
 * @param {State} state
 * @param {string} name
 * @param {{ event: string, by: string }} event
 * @returns {void}
 */
function redirectRepairs({ groups, unread, nowMs }, name, { event, by }) {
    const members = groups.get(name)?.members.members ?? [];
    for (const { id, incoming: { to, place: { author } }, tries, asksDirectly } of unread.all) {
        const ends = event === "dissolved" && (members.length === 0 || members.includes(author));
        if (to !== name || asksDirectly || !(ends || (event === "left" && by === author))) continue;
        // The answer to an earlier question can no longer come.
        unread.change(id, { asksDirectly: true, tries: 0, ...(tries > 0 && { nextTryMs: nowMs }) });
    }
}

/**
 * Takes a list that does not follow from the last one. An older list may have members who were removed since, and the
 * server can replay its signatures and views: only the person can agree to it.
 *
 * @param {State} state
 * @param {Members} members
 */
function replaceList(state, members) {
    const known = [state.groups.get(members.group)?.before, ...state.self.lists];
    const isOlder = known.some((list) => list?.group === members.group && list.version > members.version);
    setList(state, isOlder ? { ...members, agreed: false, trusted: [] } : members);
}

/** @param {State} state @param {Members} members */
export function setList(state, members) {
    const group = groupOf(state, members.group);
    const [known, now] = [new Set(group?.members.members), new Set(members.members)];
    for (const user of now) if (!known.has(user) && user !== state.user) outdate(state, user);
    const ownKey = [...known].every((user) => now.has(user)) ? group?.ownKey : undefined;
    const lastAgreed = state.groups.get(members.group)?.before?.version ?? 0;
    const lists = state.self.lists.filter(({ version }) => version >= lastAgreed);
    state.groups.change(members.group, { members: withConfirmed(members, lists), ownKey, hasLeft: false });
}

/** @param {State} state @param {string} name */
function leave(state, name) {
    refuseDrafts(state, name, "NOT_A_MEMBER");
    const { members, before } = state.groups.get(name) ?? {};
    if (members) state.groups.set(name, { members, before: members.agreed ? members : before, hasLeft: true });
}

/**
 * The nodes show no list of a group. An empty one stands in if this account has never had any.
 *
 * @param {State} state
 * @param {string} name
 */
async function takeNoList(state, name) {
    const wasKnown = state.groups.get(name) || state.self.lists.some(({ group }) => group === name);
    if (!wasKnown && state.held.all.some(({ incoming }) => incoming.to === name)) {
        const members = await enterGroup({ user: state.user, group: name, version: 0, openLink: false, members: [] });
        state.groups.set(name, { members });
    }
    leave(state, name);
}

/**
 * Whether this device has never had a list of a group. It then reads all authors: the server could have shown any
 * first list.
 *
 * @param {import("./state.js").Group} group
 */
export const hasNoList = ({ members: { version, members, agreed }, before }) =>
    version === 0 && members.length === 0 && !agreed && !before;

/**
 * Takes the list as the server shows it: the answer to `fetchGroup`.
 *
 * @param {State} state
 * @param {string} name
 * @param {number | undefined} asked The version that this device had when it asked.
 * @param {import("./state.js").Outcome} outcome
 * @returns {Promise<string | undefined>} The argument for `openHeld`, unless the messages must go on waiting.
 */
export async function takeFetchedGroup(state, name, asked, { answer, code = "" }) {
    state.link.fetching.delete(name);
    const known = groupOf(state, name)?.members;
    // An event has brought the list meanwhile.
    if (known?.version !== asked) return "";
    const members = answer?.members?.map((/** @type {any} */ member) => member.user);
    const version = Number(answer?.version);
    if (["UNKNOWN_GROUP", "NOT_FOUND", "BAD_REQUEST", "BAD_GROUP"].includes(code)) await takeNoList(state, name);
    else if (!areNames(members) || !isVersion(version)) return void fetchLater(state, name);
    else await takeShown(state, name, version, members, answer.hasLink === true);
    return name;
}

/**
 * Takes a list on the server's word. It is agreed if it lets nobody in.
 *
 * @param {State} state
 * @param {string} name
 * @param {number} version
 * @param {string[]} members
 * @param {boolean} openLink
 */
async function takeShown(state, name, version, members, openLink) {
    const { user } = state;
    const known = groupOf(state, name)?.members;
    const before = known?.agreed ? known : state.groups.get(name)?.before;
    const allowed = known?.agreed ? known.members : [user];
    const letsNobodyIn = members.every((member) => allowed.includes(member));
    const byLink = (letsNobodyIn && !openLink) || (known?.agreed && known.openLink);
    const list = await enterGroup({ user, group: name, version, openLink, members, before, byLink });
    if (known) state.groups.change(name, { before, strangers: [] });
    const returned = known?.returned?.filter((one) => members.includes(one));
    const leftAt = new Map(known?.leftAt);
    for (const one of known?.members ?? []) {
        if (!members.includes(one) || returned?.includes(one)) leftAt.set(one, Math.max(version, known?.version ?? 0));
    }
    replaceList(state, { ...list, leftAt, returned });
    for (const { id, to } of state.drafts.all) if (to === name) state.drafts.change(id, { version: 0 });
}

/**
 * Takes the list from the server's backup, and tells the person how it differs.
 *
 * @param {State} state
 * @param {string} name
 * @param {{ version: number, savedVersion: number, list?: string[], hasLink?: unknown }} event
 */
async function takeRestored(state, name, { version, savedVersion, list, hasLink }) {
    state.updates.push({ type: "restored", chat: name, lostMs: state.self.lostMs ?? [] });
    // No device can know that it has seen all removals.
    state.tell(name, state.user, { event: "restored" });
    const known = groupOf(state, name)?.members;
    if (!known || !list || version <= known.version) return;
    await takeShown(state, name, version, list, hasLink === true);
    if (!known.agreed || !(known.version > savedVersion)) return;
    const returned = list.filter((user) => !known.members.includes(user));
    const missing = known.members.filter((user) => !list.includes(user));
    if (returned.length > 0) state.tell(name, state.user, { event: "returned", members: returned });
    if (missing.length > 0) state.tell(name, state.user, { event: "missing", members: missing });
    if (returned.length > 0 || (hasLink && !known.openLink)) {
        state.groups.change(name, { repair: { known, version } });
    }
}

/**
 * Stops writing to a group whose list may have removed people again. Each counts once, so the person's answer lasts.
 *
 * @param {State} state
 * @param {string} name
 * @param {string[]} users
 * @returns {string[]} Those who were not known as such.
 */
function doubt(state, name, users) {
    const { members: list, before } = groupOf(state, name) ?? {};
    if (!list || !before) return [];
    const leftAt = new Map(list.leftAt);
    const added = list.members
        .filter((one) => one !== state.user && users.includes(one) && (leftAt.get(one) ?? 0) < list.since);
    if (added.length === 0) return [];
    for (const one of added) leftAt.set(one, list.since);
    const trusted = (list.agreed ? list.members : list.trusted).filter((one) => !added.includes(one));
    const members = { ...list, agreed: false, trusted, leftAt, returned: [...(list.returned ?? []), ...added] };
    state.groups.change(name, { members, before: { ...(list.agreed ? list : before), members: trusted } });
    return added;
}

/** @param {State} state @param {string} to A restored group. @param {number} savedVersion That of the backup. */
function warnOfReturns(state, to, savedVersion) {
    const list = groupOf(state, to)?.members;
    const users = list?.members
        .filter((one) => (list.leftAt?.get(one) ?? 0) > savedVersion && !list.trusted.includes(one));
    if (!users?.length) return;
    doubt(state, to, users);
    // In the shape of a message for other devices, so clients up to release 0.7 count no failure.
    const names = users.slice(0, returnedMax).join(" ");
    const payload = utf8(names.padEnd(names.length - (names.length % 160) + 176));
    announce(state, to, withNote(Uint8Array.of(formats.person, 0, ...payload), 0));
}

/** @param {State} state @param {string} to @param {Uint8Array} [json] A warning. Otherwise the own devices changed. */
function announce(state, to, json = new Uint8Array()) {
    const id = state.takeId();
    state.drafts.set(id, { id, to, json, isAnnouncement: true });
}

/** @param {State} state @param {Incoming} incoming */
export function takeWarning(state, { to, body, place }) {
    const list = groupOf(state, to)?.members;
    if (!list?.members.includes(place.author) || list.since < restoredVersionMin) return undefined;
    const users = new TextDecoder().decode(body.slice(noteEnd)).split(" ", returnedMax);
    const members = doubt(state, to, users);
    return members.length > 0 ? state.tell(to, state.user, { event: "returned", members }) : undefined;
}

/** @param {State} state @param {string} name */
export function agreeToGroup(state, name) {
    const group = groupOf(state, name);
    if (group) state.groups.change(name, { members: { ...group.members, agreed: true, returned: [] } });
}

/**
 * Tells each group of this account's devices, once they can be written to.
 *
 * @param {State} state
 */
export async function announceDevices(state) {
    const { self, link } = state;
    if (!state.isListed || link.drainedAtMs === undefined || !self.prekeys[0]?.uploadedAtMs) return;
    if (!self.knowsGroups && state.mayRepeat("groups", minute)) {
        state.request("GET", "groups", undefined, ({ answer }) => {
            if (!answer) return;
            state.changeSelf({ knowsGroups: true });
            for (const { group } of answer.groups ?? []) if (!groupOf(state, group)) fetchGroup(state, group);
        });
    }
    const { length } = (await state.chain(state.user)).entries;
    for (const [to, { announced, hasLeft }] of state.groups.entries) {
        if (hasLeft || announced === length) continue;
        state.groups.change(to, { announced: length });
        announce(state, to);
    }
}
