/**
 * A value that notifies subscribers when it is set.
 * @template T
 */
export class Signal {
    #value;
    /** @type {Set<(value: T) => void>} */
    #subscribers = new Set();

    /** @param {T} value */
    constructor(value) {
        this.#value = value;
    }

    get value() {
        return this.#value;
    }

    set value(value) {
        if (value === this.#value) return;
        this.#value = value;
        for (const subscriber of [...this.#subscribers]) subscriber(value);
    }

    /**
     * @param {(value: T) => void} subscriber
     * @returns {() => void} a function that unsubscribes
     */
    subscribe(subscriber) {
        this.#subscribers.add(subscriber);
        return () => void this.#subscribers.delete(subscriber);
    }
}
