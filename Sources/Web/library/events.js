/** @typedef {import("./types").Event} Event */

/** How many events wait for one loop. */
const waitingMax = 4096;

/** Hands each event to all loops, and wakes those who wait for a change. */
export class Events {
    /** @type {Set<Event[]>} */
    #queues = new Set();
    /** @type {Set<() => void>} */
    #waiters = new Set();
    #isEnded = false;

    /** @param {Event[]} events Without any, it only wakes. */
    tell(...events) {
        for (const queue of this.#queues) {
            queue.push(...events);
            if (queue.length > waitingMax) queue.splice(0, Infinity, { type: "overflow" });
        }
        for (const wake of this.#waiters) wake();
    }

    end() {
        this.#isEnded = true;
        this.tell();
    }

    /**
     * Asks `find` now and after each `tell`, until it has a value or throws.
     *
     * @template T
     * @param {() => T | undefined | false | Promise<T | undefined | false>} find
     * @returns {Promise<T>}
     */
    async until(find) {
        for (;;) {
            let wake = () => {};
            const change = new Promise((resolve) => {
                wake = () => resolve(undefined);
            });
            this.#waiters.add(wake);
            try {
                const found = await find();
                if (found) return found;
                await change;
            } finally {
                this.#waiters.delete(wake);
            }
        }
    }

    /** @returns {AsyncIterator<Event>} */
    [Symbol.asyncIterator]() {
        /** @type {Event[]} */
        const queue = [];
        this.#queues.add(queue);
        const end = /** @type {const} */ ({ done: true, value: undefined });
        return {
            next: () => this.until(() => {
                const value = queue.shift();
                return value ? { value } : (this.#isEnded || !this.#queues.has(queue)) && end;
            }),
            return: async () => {
                this.#queues.delete(queue);
                this.tell();
                return end;
            },
        };
    }
}
