/**
 * Records of one kind. It notes each change for the store, so replace a value instead of changing it in place.
 *
 * @template {object} Value
 */
export class Table {
    /** @type {Map<string, Value>} */
    #values;
    #prefix;
    #changes;

    /**
     * @param {string} kind
     * @param {ReadonlyMap<string, any>} records Everything that was saved.
     * @param {Map<string, object | null>} changes
     */
    constructor(kind, records, changes) {
        this.#prefix = `${kind} `;
        this.#changes = changes;
        const own = [...records].filter(([key]) => key.startsWith(this.#prefix));
        own.sort(([, a], [, b]) => (a.id ?? 0) - (b.id ?? 0));
        this.#values = new Map(own.map(([key, value]) => [key.slice(this.#prefix.length), value]));
    }

    get size() {
        return this.#values.size;
    }

    /** Values with an `id` are in its order. */
    get all() {
        return [...this.#values.values()];
    }

    get entries() {
        return [...this.#values];
    }

    /** @param {string | number} key */
    get(key) {
        return this.#values.get(`${key}`);
    }

    /** @param {string | number} key @param {Value} value */
    set(key, value) {
        this.#values.set(`${key}`, value);
        this.#changes.set(this.#prefix + key, value);
    }

    /** @param {string | number} key @param {Partial<Value>} fields */
    change(key, fields) {
        this.set(key, /** @type {Value} */ ({ ...this.get(key), ...fields }));
    }

    /** @param {string | number} key */
    delete(key) {
        if (this.#values.delete(`${key}`)) this.#changes.set(this.#prefix + key, null);
    }
}
