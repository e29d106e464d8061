import { compareBytes, isSame, join, text, u32, u8, utf8 } from "./bytes.js";
import { writerKeys } from "./chain.js";
import { checkSignature, sha256, sign } from "./primitives.js";
import { Refused } from "./refused.js";

// Layer 7, first half: the member list of a group. Only people whom a member has let in get keys.

/**
 * @typedef {object} Members
 * @property {string} group
 * @property {number} version
 * @property {boolean} openLink Whether people can join by the invitation link, and so without a signature.
 * @property {string[]} members Sorted by their bytes.
 * @property {Map<number, Uint8Array>} hashes The hash of each version that this client has seen.
 * @property {boolean} agreed Until this is true, say nothing in the group.
 * @property {string[]} trusted People whose view of the list counts while it is not agreed.
 * @property {string[]} [returned] Members whose removal a restore has undone. Only the person can agree to them.
 * @property {number} since The version from which this device has seen every change.
 * @property {Map<string, number>} [leftAt] The version at which a person last left. Older invitations do not count.
 */

/**
 * The signature of a change: the account's chain, the device, and the bytes.
 *
 * @typedef {{ chain: import("./chain.js").Chain, device: bigint, signature: Uint8Array }} Signer
 */

/** The number of versions whose hashes are kept. Older ones cannot be compared. */
export const versionsMax = 1000;

/** @param {Iterable<string>} names */
const sorted = (names) => [...new Set(names)].sort((a, b) => compareBytes(utf8(a), utf8(b)));

/** @param {string} group @param {number} version @param {boolean} openLink @param {Iterable<string>} members */
export const membersHash = (group, version, openLink, members) =>
    sha256(
        join(text("Roost 1 members"), text(group), u32(version), u8(openLink ? 1 : 0), ...sorted(members).map(text)),
    );

/**
 * Signs the list as it is after a change that adds people or opens the link.
 *
 * @param {import("./device.js").OwnDevice} own
 * @param {string} group
 * @param {number} version
 * @param {boolean} openLink
 * @param {Iterable<string>} members
 */
export const signMembers = async (own, group, version, openLink, members) =>
    sign(own.signingKey, "Roost 1 members", await membersHash(group, version, openLink, members));

/** @param {string} group @param {number} version @param {string} user */
const invitation = (group, version, user) => join(text(group), u32(version), text(user));

/**
 * Lets a person in who must be asked first, whenever they accept.
 *
 * @param {import("./device.js").OwnDevice} own
 * @param {string} group
 * @param {number} version
 * @param {string} user
 */
export const signInvitation = (own, group, version, user) =>
    sign(own.signingKey, "Roost 1 invitation", invitation(group, version, user));

/** @param {Signer} signer @param {Uint8Array} data */
async function isSigned({ chain, device, signature }, data, label = "Roost 1 members") {
    try {
        await checkSignature(writerKeys(chain, device).sign, signature, label, data);
        return true;
    } catch (error) {
        if (error instanceof Refused) return false;
        throw error;
    }
}

/**
 * The list on coming into a group, as the server shows it.
 *
 * @param {object} entry
 * @param {string} entry.user This account.
 * @param {string} entry.group
 * @param {number} entry.version
 * @param {boolean} entry.openLink
 * @param {string[]} entry.members
 * @param {Signer} [entry.signer] The member who has added this person.
 * @param {{ members: string[] }} [entry.before] The last list, if this person was in the group before. Only people
 *     from it are trusted.
 * @param {boolean} [entry.byLink] This person has joined by the link, so there is nobody to trust.
 * @returns {Promise<Members>}
 */
export async function enterGroup({ user, group, version, openLink, members, signer, before, byLink = false }) {
    const hash = await membersHash(group, version, openLink, members);
    const trusted = sorted([...(before?.members ?? (signer ? [signer.chain.user] : [])), user]);
    const agreed = byLink || (!!signer && trusted.includes(signer.chain.user) && (await isSigned(signer, hash)));
    const hashes = new Map([[version, hash]]);
    return { group, version, since: version, openLink, members: sorted(members), hashes, agreed, trusted };
}

/**
 * Applies the next event of the group. People whom the server has added by itself are `strangers`: show them as "not
 * added by a member". They are not in the list and get no keys.
 *
 * @param {Members} members
 * @param {object} event
 * @param {number} event.version
 * @param {string[]} [event.added]
 * @param {string[]} [event.removed]
 * @param {boolean} [event.openLink] Undefined: unchanged.
 * @param {Signer} [event.signer]
 * @param {number} [event.invitedAt] The signature is that of an invitation with this version.
 */
export async function changeMembers(members, { version, added = [], removed = [], openLink, signer, invitedAt }) {
    const { group } = members;
    if (version !== members.version + 1) throw new Refused("members", `version ${members.version + 1} is missing`);
    let isOpen = openLink ?? members.openLink;
    let after = sorted([...members.members, ...added]).filter((name) => !removed.includes(name));
    const letsIn = isOpen || after.some((name) => !members.members.includes(name));
    if (letsIn && !members.openLink) {
        // The signature covers only 32 bits of the version, so the upper bound matters.
        const isInvited = !!invitedAt && !isOpen && added.length === 1 && Number.isInteger(invitedAt)
            && invitedAt <= version && invitedAt > (members.leftAt?.get(added[0]) ?? 0);
        const isValid = signer && members.members.includes(signer.chain.user) && (await (isInvited
            ? isSigned(signer, invitation(group, invitedAt, added[0]), "Roost 1 invitation")
            : isSigned(signer, await membersHash(group, version, isOpen, after))));
        // A new device replays changes that lost ones have signed. Asking the person stops no group that works.
        const asks = signer && (!members.agreed || members.members.length === 1)
            && !(signer.chain.devices.get(signer.device) ?? signer.chain.removed.get(signer.device));
        if (!isValid && !asks) {
            after = after.filter((name) => members.members.includes(name));
            isOpen = false;
        } else if (asks || (isInvited && invitedAt < members.since)) {
            // The person may have been removed since, before this device had a list. A member must confirm the new one.
            const trusted = members.agreed ? members.members : members.trusted;
            members = { ...members, agreed: false, trusted, hashes: new Map() };
        }
    }
    const hashes = new Map(members.hashes).set(version, await membersHash(group, version, isOpen, after));
    hashes.delete(version - versionsMax);
    const leftAt = new Map(members.leftAt);
    // The removal of somebody who is no member ends that person's invitations.
    for (const name of removed) leftAt.set(name, version);
    const returned = members.returned?.filter((name) => after.includes(name));
    return {
        members: { ...members, version, openLink: isOpen, members: after, hashes, leftAt, returned },
        strangers: added.filter((name) => !after.includes(name)),
    };
}

/**
 * Agrees to a list that another device of this account has confirmed.
 *
 * @param {Members} members
 * @param {{ group: string, version: number, hash: Uint8Array }[]} lists
 * @returns {Members}
 */
export function withConfirmed(members, lists) {
    const isConfirmed = lists.some(({ group, version, hash }) => {
        const ours = group === members.group ? members.hashes.get(version) : undefined;
        return !!ours && isSame(ours, hash);
    });
    return isConfirmed && !members.returned?.length ? { ...members, agreed: true } : members;
}
