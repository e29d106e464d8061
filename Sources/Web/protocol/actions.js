/**
 * What the shell must do, in this order.
 *
 * - `save`: write these records, and everything that was shown since the last `save`, in one transaction; null deletes
 *   a record. Go on only when it is on disk: an acknowledgement promises that, and no number may be used twice.
 * - `write`: send this frame.
 * - `show`: decrypt and keep this message. It comes once.
 * - `tick`: a node has accepted a message of this device.
 * - `sent`: it is on the disks of the nodes. `sentAtMs` is the time that its readers see.
 * - `stale`: these messages have left the outbox. Encrypt them again.
 * - `reused`: the nodes know other numbers than this device, whose database may be from a backup.
 * - `trust`: what the screens show about keys has changed.
 * - `refused`: a message of this device will never be sent.
 * - `told`: a frame for the history or the screen, such as `receipt`, `presence`, `typing`, or an `error`.
 * - `online`, `drained`: the connection is authenticated; its backlog is complete.
 * - `doubted`: an own message of a lost time has entered the history.
 * - `abort`: the connection is dead. Close it.
 * - `reconnect`: connect again after this time, to a random other node.
 * - `stop`: do not reconnect.
 *
 * @typedef {{ type: "save", records: Map<string, object | null> } | { type: "write", frame: Frame } |
 *     { type: "show", message: any } | { type: "tick", id: number, tick: number } |
 *     { type: "sent", id: number, sentAtMs?: number } | { type: "stale", to: string, ids: number[], other: number } |
 *     { type: "trust", trust: import("../device/trust.js").Trust } | { type: "reused" } |
 *     { type: "refused", id: number, code: string, text: string } | { type: "told", frame: Frame } |
 *     { type: "online", welcome: any } | { type: "drained" | "doubted" } | { type: "abort" } |
 *     { type: "reconnect", afterMs: number } | { type: "stop", code: number, text: string }} Action
 */

/** @typedef {import("./frames.js").Frame} Frame */

/** @param {Frame} frame @returns {Action} */
export const write = (frame) => ({ type: "write", frame });

/** @param {Frame} frame @returns {Action} */
export const tell = (frame) => ({ type: "told", frame });

/** The records that the store lacks. Every part of the session notes its changes here. */
export class Changes {
    /** @type {Map<string, object | null>} */
    #records = new Map();

    /** @param {string} key @param {object | null} record A copy is kept; null deletes the record. */
    note(key, record) {
        this.#records.set(key, record && { ...record });
    }

    /** @returns {Action} */
    save() {
        const records = this.#records;
        this.#records = new Map();
        return { type: "save", records };
    }
}
