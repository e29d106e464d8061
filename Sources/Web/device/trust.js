import { toBase64 } from "../encryption/bytes.js";
import { codeEndedBesides, head, isRecoveryCode } from "../encryption/chain.js";

/**
 * What the screens show about keys. It contains no secret.
 *
 * @typedef {object} Trust
 * @property {import("./state.js").Self["standing"]} standing
 * @property {string[]} devices The ids in the account's chain, without the recovery code.
 * @property {string} [code] The id of the recovery code.
 * @property {boolean} [isCodeNew] Another device has made it, and the person has not read of that.
 * @property {boolean} [isCodeUnknown] Nothing is saved until the person confirms it.
 * @property {string} [endedCode] Another device has ended this code, and has made no new one.
 * @property {string[]} newDevices Of these, the ones that the person has not looked at.
 * @property {string[]} verified
 * @property {Map<string, "newIdentity" | "goneBack" | "forked" | "removalUndone" | "chainsDiffer"
 *     | "membersUnconfirmed" | "noKeys" | "newHolder">} held Why messages wait, by conversation.
 * @property {Map<string, string[]>} strangers People who were not added by a member, by group.
 * @property {Map<string, string[]>} unconfirmed The lists that the person is asked to agree to, by group.
 * @property {[string, string, number?][]} [waiting] People, each with the hash of an identity or chain that waits, and
 *     the time of the name's release.
 * @property {number[]} [lostMs] The time from the server's last restored backup to its restore.
 * @property {boolean} [isRestoreNew] A restore has lost something, and the person has not read of it yet.
 * @property {number} [lostSinceMs] The start of that loss.
 * @property {number} [repairs] How many member lists wait for their repair.
 * @property {number} clockMs How far the nodes' clock is ahead of this one.
 */

/** @param {import("./state.js").Person} [person] @returns {string} The hash of what an agreement would take. */
export const waitingKeys = (person) =>
    person?.newIdentity ?? (person?.offered ? toBase64(head(person.offered.chain)) : "");

/** @param {import("./state.js").Person} [person] Whether the user has yet to agree to the name's present holder. */
export const hasNewHolder = (person) => (person?.releasedAtMs ?? 0) > (person?.metAtMs ?? 0);

/** @returns {Trust} */
export const noTrust = () => ({
    standing: "starting", devices: [], newDevices: [], verified: [], held: new Map(), strangers: new Map(), clockMs: 0,
    unconfirmed: new Map(),
});

/** @param {import("./state.js").State} state @returns {Trust} */
export function trustOf({ user, own, self, contacts, people, groups, drafts, link }) {
    const { verified, held, strangers, unconfirmed } = noTrust();
    for (const { to, only, posted } of drafts.all) if (!only && !posted && link.keyless.has(to)) held.set(to, "noKeys");
    for (const [name, person] of people.entries) {
        const change = hasNewHolder(person) ? "newHolder" : "newIdentity";
        if (person.newIdentity) held.set(name, person.hasGoneBack ? "goneBack" : change);
        else if (person.offered) held.set(name, person.offered.undoesRemoval ? "removalUndone" : "forked");
        else if (person.chainsDiffer) held.set(name, "chainsDiffer");
        else if (hasNewHolder(person)) held.set(name, change);
        else if (person.verified) verified.push(name);
    }
    for (const [name, group] of groups.entries) {
        if (!group.members.agreed && !group.hasLeft) {
            held.set(name, "membersUnconfirmed");
            unconfirmed.set(name, group.members.members);
        }
        if (group.strangers?.length) strangers.set(name, group.strangers);
    }
    const chain = contacts.get(user)?.chain;
    const listed = [...(chain?.devices.keys() ?? [])].map(String);
    const [devices, code] = [listed.filter((id) => !isRecoveryCode(id)), listed.find(isRecoveryCode)];
    const endedCode = !code && chain && codeEndedBesides(chain, own.device);
    const recovery = code ? { code, isCodeNew: self.newDevices.includes(code), isCodeUnknown: self.knownCode !== code }
        : endedCode && { endedCode };
    const newDevices = self.newDevices.filter((device) => devices.includes(device));
    const { standing, clockMs, lostMs, isRestoreNew, lostSinceMs } = self;
    const restore = (lostMs ?? self.restores)
        && { lostMs, isRestoreNew, lostSinceMs, repairs: groups.all.filter(({ repair }) => repair).length };
    /** @type {Trust["waiting"]} */
    const waiting = [...held.keys()]
        .map((name) => [name, waitingKeys(people.get(name)), people.get(name)?.releasedAtMs]);
    return {
        standing, devices, newDevices, verified, held, strangers, unconfirmed, clockMs, ...restore, ...recovery,
        ...(held.size > 0 && { waiting }),
    };
}
