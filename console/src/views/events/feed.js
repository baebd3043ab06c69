import { call } from "../../core/api.js";
import { Query } from "../../core/query.js";
import { can } from "../../core/session.js";
import { Subscription } from "../../core/subscription.js";
import { KINDS } from "./describe.js";

/** @typedef {Api<"ChangeEvent">} ChangeEvent */
/** @typedef {Pick<ApiRequest<"events/watch">, "namespace" | "filter">} Selection */

/** @typedef {{before: string, skip?: number}} Cursor where a page begins */
/** @typedef {{events: ChangeEvent[], older?: Cursor, incomplete?: boolean, droppedUntilMs?: number, compactedUntilMs?: number}} Page */

/**
 * @param {Api<"ListEventsResponse">} response
 * @param {Cursor} [from] where it began
 * @returns {Page}
 */
export function pageOf(response, from) {
    const { events, truncated, next_before_revision: next } = response;
    const page = {
        events,
        droppedUntilMs: Number(response.dropped_until_ms),
        compactedUntilMs: Number(response.compacted_until_ms),
    };
    if (!truncated || events.length === 0) {
        return { ...page, incomplete: truncated, older: next === "0" ? undefined : { before: next } };
    }
    const before = String(BigInt(events[0].revision) + 1n);
    return { ...page, older: { before, skip: events.length + (before === from?.before ? (from.skip ?? 0) : 0) } };
}

/** The first event after a quiet time is shown at once. A flood is shown at this interval. */
const RENDER_INTERVAL_MS = 150;

/**
 * The kinds of events that the user may read some of.
 * @param {string | undefined} namespace undefined for any namespace
 */
export function readableKinds(namespace) {
    return KINDS.filter((kind) => can("read", kind.permission, namespace));
}

/**
 * Keeps the latest events for an element. Each time the stream connects, the feed lists the events up to the stream's
 * first revision. So the list has no gap, and a tab that was hidden for an hour does not replay that hour.
 */
export class EventFeed {
    /** How many events the stream has delivered, including those that no longer fit. */
    received = 0;

    #host;
    #size;
    #stream;
    #earlier;
    /** @type {{key: string, revision: string} | undefined} */
    #start;
    /**
     * The events since the start, oldest first.
     * @type {ChangeEvent[]}
     */
    #live = [];
    #selection;
    #cooling = false;
    #dirty = false;

    /**
     * @param {import("lit").ReactiveElement} host
     * @param {() => Selection | undefined} selection
     * @param {number} size how many events to keep
     * @param {(events: ChangeEvent[] | undefined) => void} [onChange] gets undefined if changes may have been missed
     */
    constructor(host, selection, size, onChange = () => {}) {
        this.#host = host;
        this.#size = size;
        this.#selection = selection;
        this.#stream = new Subscription(host, "events/watch", selection, (message, fresh) => {
            if (fresh) this.#restart(message.revision);
            else this.#append(message.events);
            onChange(fresh ? undefined : message.events);
        });
        this.#earlier = new Query(
            host,
            () => (this.#isCurrent() ? this.#start : undefined),
            async (start, signal) => {
                const request = { ...selection(), limit: size, before_revision: String(BigInt(start.revision) + 1n) };
                return { start, page: await call("events/list", request, { signal }) };
            },
            { keep: true },
        );
    }

    get stopped() {
        return this.#stream.stopped;
    }

    get error() {
        return this.#stream.error ?? this.#earlier.error;
    }

    /**
     * The latest events, newest first.
     * @returns {Page | undefined} undefined while they load
     */
    get value() {
        const earlier = this.#earlier.value;
        if (!earlier || earlier.start.key !== this.#start?.key || !this.#isCurrent()) return undefined;
        const all = [...(earlier.start === this.#start ? this.#live : [])].reverse().concat(earlier.page.events);
        if (all.length <= this.#size) return { ...pageOf(earlier.page), events: all };
        const oldest = all[this.#size - 1].revision;
        // If the list ends within a revision, the next page repeats that revision.
        const repeat = all[this.#size].revision === oldest;
        return { events: all.slice(0, this.#size), older: { before: String(BigInt(oldest) + (repeat ? 1n : 0n)) } };
    }

    #isCurrent() {
        return this.#start !== undefined && this.#start.key === JSON.stringify(this.#selection());
    }

    /** @param {string} revision */
    #restart(revision) {
        const key = JSON.stringify(this.#selection());
        if (this.#start?.key !== key || this.#start.revision !== revision) this.#start = { key, revision };
        this.#live = [];
        this.#host.requestUpdate();
    }

    /** @param {ChangeEvent[]} events */
    #append(events) {
        if (events.length === 0) return;
        this.received += events.length;
        // One more than fits shows that there are older events.
        this.#live = this.#live.concat(events).slice(-this.#size - 1);
        this.#dirty = true;
        if (!this.#cooling) this.#render();
    }

    #render = () => {
        this.#cooling = this.#dirty;
        if (!this.#dirty) return;
        this.#dirty = false;
        this.#host.requestUpdate();
        setTimeout(this.#render, RENDER_INTERVAL_MS);
    };
}
