import { ApiError, isDenial, leaderless, online } from "./api.js";
import { Freshness } from "./freshness.js";

const RETRY_MS = 1000;

/**
 * Loads data for an element, and loads it again when the arguments change, when the node comes back, and on request.
 * @template A, T
 */
export class Query {
    /** @type {T | undefined} */
    value;
    /** @type {Error | undefined} */
    error;

    #host;
    #args;
    #load;
    #options;
    /** @type {string | undefined} */
    #key;
    /** @type {AbortController | undefined} */
    #running;
    #again = false;
    /** Whether the page shows the result of an earlier load. */
    #shown = false;
    #freshness = new Freshness(() => this.#host.requestUpdate());
    #timer = 0;
    /** @type {(() => void)[]} */
    #subscriptions = [];

    /**
     * @param {import("lit").ReactiveElement} host
     * @param {() => A | undefined} args evaluated before each render and compared as JSON; undefined loads nothing
     * @param {(args: A, signal: AbortSignal) => Promise<T>} load
     * @param {{everyMs?: number, keep?: boolean}} [options] `everyMs` polls while the tab is visible; `keep` shows the old
     *     value while new arguments load
     */
    constructor(host, args, load, options = {}) {
        this.#host = host;
        this.#args = args;
        this.#load = load;
        this.#options = options;
        host.addController(this);
    }

    /** Whether the value may be out of date, because a later load is overdue or has failed. */
    get stopped() {
        return this.#freshness.stopped;
    }

    hostConnected() {
        this.#subscriptions = [
            online.subscribe((reachable) => reachable && this.refresh()),
            leaderless.subscribe((stale) => stale || this.refresh()),
        ];
        this.#host.requestUpdate();
    }

    hostDisconnected() {
        for (const unsubscribe of this.#subscriptions) unsubscribe();
        this.#stop();
        this.#key = undefined;
    }

    hostUpdate() {
        const key = JSON.stringify(this.#args());
        if (key === this.#key || !this.#host.isConnected) return;
        this.#key = key;
        this.#stop();
        this.error = undefined;
        if (!this.#options.keep) [this.value, this.#shown] = [undefined, false];
        this.refresh();
    }

    /** Loads again. Any number of requests during a load cause one more load. */
    refresh() {
        const args = this.#key === undefined ? undefined : this.#args();
        if (args === undefined) return;
        if (this.#running) this.#again = true;
        else void this.#run(args);
    }

    /** @param {A} args */
    async #run(args) {
        clearTimeout(this.#timer);
        const { signal } = (this.#running = new AbortController());
        const started = performance.now();
        let delay = this.#options.everyMs;
        if (this.#shown) this.#freshness.expect();
        try {
            const value = await this.#load(args, signal);
            if (signal.aborted) return;
            this.value = value;
            this.error = undefined;
            this.#shown = true;
            this.#freshness.reset();
        } catch (failure) {
            if (signal.aborted) return;
            const temporary = failure instanceof ApiError && failure.temporary;
            if (temporary) delay = RETRY_MS;
            else [this.value, this.#shown] = [undefined, false];
            if (this.#shown) this.#freshness.stop(failure);
            else this.#freshness.reset();
            if (isDenial(failure) && !isDenial(this.error)) delay = RETRY_MS;
            this.error = /** @type {Error} */ (failure);
        }
        this.#host.requestUpdate();
        this.#running = undefined;
        // A pause as long as the load keeps a stream of changes from occupying the node and the page.
        if (this.#again) delay = Math.min(performance.now() - started, RETRY_MS);
        this.#again = false;
        if (delay !== undefined) this.#schedule(delay);
    }

    /** @param {number} delay */
    #schedule(delay) {
        this.#timer = setTimeout(() => (document.hidden ? this.#schedule(RETRY_MS) : this.refresh()), delay);
    }

    #stop() {
        clearTimeout(this.#timer);
        this.#freshness.reset();
        this.#running?.abort();
        this.#running = undefined;
        this.#again = false;
    }
}
