// Live updates whose cost does not grow with the rate of writes. An event only signals that something has changed, and the
// page then reads what it shows again.
import { Query } from "./query.js";
import { Subscription } from "./subscription.js";

const MIN_PAUSE_MS = 50;
const MAX_PAUSE_MS = 10_000;
/** After a load, a query pauses this many times as long as the load took. */
const PAUSE_FACTOR = 3;

const EVENTS_PER_SECOND = 200;

/**
 * A query that can be told of changes at any rate, and spends at most about a quarter of the time loading.
 * @template A, T
 * @extends {Query<A, T>}
 */
export class LiveQuery extends Query {
    #pace;

    /**
     * @param {import("lit").ReactiveElement} host
     * @param {() => A | undefined} args
     * @param {(args: A, signal: AbortSignal) => Promise<T>} load
     * @param {{everyMs?: number, keep?: boolean}} [options]
     */
    constructor(host, args, load, options) {
        const pace = new Pace(() => this.refresh());
        super(host, args, (values, signal) => pace.measure(() => load(values, signal)), options);
        this.#pace = pace;
    }

    changed() {
        this.#pace.request();
    }
}

/** Merges requests for a load, and delays them until the pause after the last load is over. */
class Pace {
    #start;
    #loads = 0;
    #wanted = false;
    #notBefore = 0;
    #timer = 0;

    /** @param {() => void} start */
    constructor(start) {
        this.#start = start;
    }

    request() {
        this.#wanted = true;
        clearTimeout(this.#timer);
        const delay = this.#notBefore - performance.now();
        if (this.#loads > 0) return;
        if (delay > 0) this.#timer = setTimeout(this.#start, delay);
        else this.#start();
    }

    /**
     * @template T
     * @param {() => Promise<T>} load
     */
    async measure(load) {
        const started = performance.now();
        clearTimeout(this.#timer);
        this.#wanted = false;
        this.#loads++;
        try {
            return await load();
        } finally {
            const now = performance.now();
            this.#loads--;
            this.#notBefore = now + Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, PAUSE_FACTOR * (now - started)));
            if (this.#wanted) this.request();
        }
    }
}

/**
 * Reports that keys, or other items with a name prefix, may have changed.
 *
 * A busy prefix could flood the page with events. A stream that exceeds its budget is therefore closed for up to a second,
 * and the start of the next stream counts as a change. While the stream has stopped, so does every second.
 */
export class ChangeWatch {
    #host;
    #prefix;
    #onChange;
    #kind;
    #subscription;
    #events = 0;
    #timer = 0;

    /**
     * @param {import("./view.js").View} host
     * @param {() => string | undefined} prefix undefined closes the stream
     * @param {() => void} onChange
     * @param {Api<"EventKind">} [kind]
     */
    constructor(host, prefix, onChange, kind = "EVENT_KIND_KEY") {
        this.#host = host;
        this.#prefix = prefix;
        this.#onChange = onChange;
        this.#kind = kind;
        this.#subscription = new Subscription(
            host,
            "events/watch",
            () => this.#request(),
            (message, fresh) => this.#receive(message, fresh),
        );
        host.addController(this);
    }

    hostConnected() {
        this.#timer = setInterval(() => {
            if (this.#events > EVENTS_PER_SECOND) this.#host.requestUpdate();
            this.#events = 0;
            if (this.#subscription.stopped) this.#onChange();
        }, 1000);
    }

    hostDisconnected() {
        clearInterval(this.#timer);
    }

    /** @returns {ApiRequest<"events/watch"> | undefined} */
    #request() {
        const prefix = this.#prefix();
        if (prefix === undefined || this.#events > EVENTS_PER_SECOND) return undefined;
        // The node filters by text, so it gets the part of the prefix that is certain to be text.
        const name_contains = /^[ -~]*/.exec(prefix)?.[0];
        const namespace = this.#kind === "EVENT_KIND_ACCESS" ? "default" : this.#host.namespace;
        return { namespace, filter: { kinds: [this.#kind], name_contains } };
    }

    /**
     * @param {Api<"WatchEventsResponse">} message
     * @param {boolean} fresh
     */
    #receive({ events }, fresh) {
        const prefix = this.#prefix() ?? "";
        this.#events += events.length;
        if (this.#events > EVENTS_PER_SECOND) this.#host.requestUpdate();
        const names = events.map((event) => (event.key ? atob(event.key.key) : event.name));
        if (fresh || names.some((name) => name.startsWith(prefix))) this.#onChange();
    }
}
