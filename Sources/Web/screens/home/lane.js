const firstPauseMs = 2000;
const pauseMaxMs = 300_000;

/** Runs one kind of work when it is woken, in one tab at a time, and again after a failure. */
export class Lane {
    /** @type {unknown} Why the last pass has failed. */
    error;
    #isDue = false;
    #failures = 0;
    /** @type {ReturnType<typeof setTimeout> | undefined} */
    #timer;
    #name;
    #work;
    #ended;

    /**
     * @param {string} name
     * @param {() => Promise<number | void>} work Returns the time after which it has more to do.
     * @param {() => void} ended
     */
    constructor(name, work, ended) {
        this.#name = name;
        this.#work = work;
        this.#ended = ended;
    }

    wake(afterMs = 0) {
        if (this.#isDue) return;
        this.#isDue = true;
        setTimeout(() => navigator.locks.request(this.#name, () => this.#run()), afterMs);
    }

    async #run() {
        this.#isDue = false;
        clearTimeout(this.#timer);
        let nextMs;
        try {
            nextMs = await this.#work() ?? Infinity;
            [this.error, this.#failures] = [undefined, 0];
        } catch (error) {
            console.info(`The work "${this.#name}" goes on later.`, error);
            this.error = error;
            nextMs = Math.min(firstPauseMs * 2 ** this.#failures++, pauseMaxMs);
        }
        if (nextMs < Infinity) this.#timer = setTimeout(() => this.wake(), nextMs);
        this.#ended();
    }
}
