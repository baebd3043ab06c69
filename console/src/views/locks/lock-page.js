import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { call } from "../../core/api.js";
import { duration, number, printable } from "../../core/format.js";
import { ChangeWatch, LiveQuery } from "../../core/live.js";
import { Query } from "../../core/query.js";
import { href } from "../../core/router.js";
import { View } from "../../core/view.js";
import { icon } from "../../ui/icons.js";
import { badge, empty, facts, loaded, pageHeader, time } from "../../ui/parts.js";
import { pager, table } from "../../ui/table.js";
import { origin, permitsInUse, typeBadge, typeOf, valueText } from "./parts.js";
import { forceRelease } from "./release.js";

const PAGE_ENTRIES = 20;
const RECENT_EVENTS = 10;
/** Renewals of a lease cannot be watched. */
const LEASE_POLL_MS = 2000;

const MODES = { LOCK_MODE_EXCLUSIVE: "Exclusive", LOCK_MODE_SHARED: "Shared", LOCK_MODE_PERMIT: "One permit" };

/**
 * Returns the remaining time of each lease, unless it has just expired or the user may not read it.
 * @param {{namespace: string, ids: string[]}} leases
 * @param {AbortSignal} signal
 */
async function loadExpiries({ namespace, ids }, signal) {
    const reads = await Promise.allSettled(
        ids.map((lease_id) => call("lease/time-to-live", { namespace, lease_id }, { signal })),
    );
    return new Map(
        reads.filter((read) => read.status === "fulfilled").map(({ value }) => [value.lease_id, value.remaining_ms]),
    );
}

/**
 * @param {{namespace: string, name: string}} id
 * @param {AbortSignal} signal
 */
async function loadActivity({ namespace, name }, signal) {
    const { events } = await call(
        "events/list",
        { namespace, filter: { kinds: ["EVENT_KIND_LOCK"], name_contains: name }, limit: 200 },
        { signal },
    );
    const own = events.filter((event) => event.name === name && !event.part);
    const requesters = new Map(
        own
            .filter(({ action }) => action === "EVENT_ACTION_JOINED")
            .map((event) => [event.lock?.token, event.principal]),
    );
    return own.slice(0, RECENT_EVENTS).map((event) => ({ ...event, requester: requesters.get(event.lock?.token) }));
}

/** @param {Api<"ChangeEvent"> & {requester: string | undefined}} event */
function describe({ action, principal, requester }) {
    if (action === "EVENT_ACTION_JOINED") return "Requested the lock";
    if (action !== "EVENT_ACTION_LEFT") return "Updated its entry";
    if (principal === "system:lease") return "Lost its lease";
    return requester === undefined || requester === principal
        ? "Released or stopped waiting"
        : badge("warning", "Released by force");
}

/** @param {Api<"LockHolder"> | Api<"LockWaiter">} entry */
function owner(entry) {
    return html`<div class="lock-cell"><strong>${entry.owner}</strong><small>${origin(entry)}</small></div>`;
}

/**
 * @param {unknown[]} listed
 * @param {number} total
 */
function truncation(listed, total) {
    return total > listed.length
        ? html`<small>Showing the first ${number(listed.length)} of ${number(total)}</small>`
        : nothing;
}

/** One lock, with its holders, its queue and its recent changes. */
class LockPage extends View {
    #id = { namespace: this.namespace, name: this.params.lock ?? "" };
    #lock = new LiveQuery(
        this,
        () => this.#id,
        (id, signal) => call("locks/describe-lock", id, { signal }),
    );
    #activity = new LiveQuery(this, () => this.#id, loadActivity);
    #expiries = new Query(
        this,
        () => ({
            namespace: this.namespace,
            ids: [...new Set(this.#holderPage().rows.map((holder) => holder.lease_id))],
        }),
        loadExpiries,
        { everyMs: LEASE_POLL_MS, keep: true },
    );

    constructor() {
        super();
        const reload = () => [this.#lock, this.#activity].forEach((query) => query.changed());
        new ChangeWatch(this, () => this.#id.name, reload, "EVENT_KIND_LOCK");
    }

    #holderPage() {
        return pager(this.#lock.value?.holders ?? [], PAGE_ENTRIES, "holders");
    }

    render() {
        const holders = this.#lock.value?.holders;
        const header = pageHeader({
            title: printable(this.#id.name),
            trail: [{ label: "Locks and elections", href: href("locks") }],
            badges: holders && (holders.length ? typeBadge(holders[0]) : badge("ok", "Free")),
        });
        const free = html`<div class="card">
            ${empty({ icon: "lock", title: "No client holds this lock", text: "The next holder will appear here." })}
        </div>`;
        return html`${header}${loaded(this.#lock, (lock) => [lock.holder_count ? [this.#holders(lock), this.#waiters(lock)] : free, this.#recent()])}`;
    }

    /** @param {Api<"DescribeLockResponse">} lock */
    #holders(lock) {
        const title = typeOf(lock.holders[0]).holders;
        const { rows, controls } = this.#holderPage();
        const holders = repeat(
            rows,
            (holder) => holder.token,
            (holder) => this.#holder(holder),
        );
        return html`<section class="card" aria-label=${title}>
            <div class="card-header">
                <h2>${title}</h2>
                ${truncation(lock.holders, lock.holder_count)}${permitsInUse(lock)}
            </div>
            ${holders}${controls}
        </section>`;
    }

    /** @param {Api<"LockHolder">} holder */
    #holder(holder) {
        const remainingMs = this.#expiries.value?.get(holder.lease_id);
        const release = html`<button
            class="danger"
            aria-label="Force release ${holder.owner}"
            @click=${() => forceRelease(this.#id, holder)}
        >
            Force release
        </button>`;
        const details = facts([
            ["Fencing token", holder.token],
            ["Requested", time(holder.since_ms)],
            ["Lease", this.#lease(holder.lease_id)],
            ["Lease expires in", remainingMs ? duration(remainingMs) : "–"],
            ["Value", holder.value ? html`<code>${valueText(holder.value)}</code>` : undefined],
        ]);
        return html`<div class="card-body stack lock-holder">
            <div class="row between">
                <div class="lock-entry">${icon(typeOf(holder).icon)}${owner(holder)}</div>
                ${this.can("write", "locks", this.#id.name) ? release : nothing}
            </div>
            ${details}
        </div>`;
    }

    /** @param {Api<"DescribeLockResponse">} lock */
    #waiters(lock) {
        const title = typeOf(lock.holders[0]).waiters;
        const { rows, controls } = pager(lock.waiters, PAGE_ENTRIES, "waiters");
        /** @param {Api<"LockWaiter">} waiter */
        const position = (waiter) =>
            html`<div class="lock-entry">
                <span class="count">${lock.waiters.indexOf(waiter) + 1}</span>${owner(waiter)}
            </div>`;
        const waiters = table(
            title,
            [
                { label: "Position and owner", cell: position },
                { label: "Mode", cell: (waiter) => MODES[waiter.mode] },
                { label: "Lease", class: "nowrap", cell: (waiter) => this.#lease(waiter.lease_id) },
                { label: "Requested", class: "number", cell: (waiter) => time(waiter.since_ms) },
            ],
            rows,
            (waiter) => `${waiter.lease_id} ${waiter.owner}`,
        );
        return html`<section class="card" aria-label=${title}>
            <div class="card-header">
                <h2>${title} <span class="count">${number(lock.waiter_count)}</span></h2>
                ${truncation(lock.waiters, lock.waiter_count)}
            </div>
            ${rows.length ? waiters : html`<p class="card-body muted">No client is waiting.</p>`}${controls}
        </section>`;
    }

    /** @param {string} id */
    #lease(id) {
        return this.can("read", "keys")
            ? html`<a class="mono" href=${href("keys", { lease: id })}>${id}</a>`
            : html`<code>${id}</code>`;
    }

    #recent() {
        const events = this.#activity.value;
        if (!events?.length) return nothing;
        const changes = table(
            "Recent activity",
            [
                { label: "Owner", cell: (event) => event.lock?.owner },
                { label: "Change", cell: describe },
                { label: "By", cell: (event) => printable(event.principal || "anonymous") },
                { label: "Fencing token", class: "number", cell: (event) => html`<code>${event.lock?.token}</code>` },
                { label: "Time", class: "number", cell: (event) => time(event.at_ms) },
            ],
            events,
            (event) => `${event.revision} ${event.lock?.token}`,
        );
        return html`<section class="card" aria-label="Recent activity">
            <div class="card-header">
                <h2>Recent activity</h2>
                <a href=${href("events", { kind: "locks", q: this.#id.name })}>All events</a>
            </div>
            ${changes}
        </section>`;
    }
}

customElements.define("store-lock-page", LockPage);
