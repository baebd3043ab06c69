// Tracks whether the page's live data still arrives. The shell shows one notice for all queries and streams.
import { Signal } from "./signal.js";

/** How long a response may take before the data that it would replace counts as out of date. */
const LATE_MS = 5000;

/** The sources whose data has stopped, each with the error that stopped it, if there is one. */
export const stalled = new Signal(/** @type {ReadonlyMap<Freshness, unknown>} */ (new Map()));

/** The state of one query or stream. */
export class Freshness {
    #onChange;
    #timer = 0;

    /** @param {() => void} onChange */
    constructor(onChange) {
        this.#onChange = onChange;
    }

    get stopped() {
        return stalled.value.has(this);
    }

    /** Data is due. Unless `reset` follows in time, it has stopped. */
    expect() {
        this.#timer ||= setTimeout(() => this.stopped || this.stop(), LATE_MS);
    }

    /** @param {unknown} [cause] */
    stop(cause) {
        const known = this.stopped;
        stalled.value = new Map(stalled.value).set(this, cause);
        if (!known) this.#onChange();
    }

    /** Data has arrived, or is no longer wanted. */
    reset() {
        clearTimeout(this.#timer);
        this.#timer = 0;
        if (!this.stopped) return;
        stalled.value = new Map([...stalled.value].filter(([source]) => source !== this));
        this.#onChange();
    }
}
