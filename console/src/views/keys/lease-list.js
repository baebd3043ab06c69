import { html, nothing } from "lit";
import { ApiError, call } from "../../core/api.js";
import { duration, number, shellQuote } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href, navigate } from "../../core/router.js";
import { View } from "../../core/view.js";
import { icon } from "../../ui/icons.js";
import { empty, loaded, pageHeader, time } from "../../ui/parts.js";
import { cursorPager, table } from "../../ui/table.js";
import { grantLease } from "./lease-dialogs.js";
import { leaseLink, sectionTabs } from "./parts.js";

const PAGE_LEASES = 20;

/** Grants and renewals cannot be watched, so the pages of leases poll. */
export const POLL_MS = 2000;

/**
 * @param {ApiRequest<"lease/time-to-live">} request
 * @param {AbortSignal} [signal]
 * @returns the lease; undefined if it does not exist
 */
export async function readLease(request, signal) {
    try {
        return await call("lease/time-to-live", request, { signal });
    } catch (failure) {
        if (failure instanceof ApiError && failure.reason === "LEASE_NOT_FOUND") return undefined;
        throw failure;
    }
}

/** @param {Api<"LeaseTimeToLiveResponse">} lease */
export function remainingTime({ remaining_ms, granted_ttl_ms }) {
    const share = Math.min(1, Number(remaining_ms) / Number(granted_ttl_ms));
    return html`<span class="lease-remaining"
        ><span .style=${`--share: ${share}`}></span>${duration(remaining_ms)}</span
    >`;
}

/**
 * @param {{namespace: string, after_lease_id?: string}} request
 * @param {AbortSignal} signal
 */
async function loadPage(request, signal) {
    const { leases, more } = await call("lease/list", { ...request, limit: PAGE_LEASES }, { signal });
    const rows = leases.map(async ({ lease_id, attached_keys }) => {
        const lease = await readLease({ namespace: request.namespace, lease_id }, signal);
        return lease ? [{ ...lease, attached_keys }] : [];
    });
    return { rows: (await Promise.all(rows)).flat(), next: more ? leases[leases.length - 1].lease_id : "" };
}

/** The leases of the namespace, in the order of their ids. */
class LeaseList extends View {
    #page = new Query(this, () => ({ namespace: this.namespace, after_lease_id: this.params.start }), loadPage, {
        everyMs: POLL_MS,
        keep: true,
    });

    async #grant() {
        const lease = await grantLease(this.namespace);
        if (lease) navigate(href("keys", { lease }));
    }

    /** @param {SubmitEvent} event */
    #find(event) {
        event.preventDefault();
        navigate(
            href("keys", { lease: String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get("lease")) }),
        );
    }

    render() {
        const grant = html`<button class="primary" @click=${this.#grant}>${icon("plus")}Grant lease</button>`;
        return html`${pageHeader({ title: "Leases", actions: this.can("write", "keys") ? grant : nothing })}
            ${sectionTabs("leases")}
            <section class="card" aria-label="Listing">
                <form class="card-header" @submit=${this.#find}>
                    <div class="search">
                        ${icon("search")}
                        <input
                            name="lease"
                            type="search"
                            aria-label="Go to a lease ID"
                            placeholder="Go to a lease ID"
                            required
                            pattern="[1-9][0-9]*"
                            title="A decimal lease ID"
                        />
                    </div>
                </form>
                ${loaded(this.#page, ({ rows, next }) => html`${rows.length ? this.#table(rows) : this.#empty()}${cursorPager(next)}`)}
            </section>`;
    }

    /** @param {Awaited<ReturnType<typeof loadPage>>["rows"]} rows */
    #table(rows) {
        return table(
            "Leases",
            [
                { label: "ID", cell: (lease) => leaseLink(lease.lease_id) },
                { label: "Expires in", cell: remainingTime },
                { label: "Time to live", class: "number", cell: (lease) => duration(lease.granted_ttl_ms) },
                { label: "Attached", class: "number", cell: (lease) => number(lease.attached_keys) },
                { label: "Granted", class: "number", cell: (lease) => time(lease.granted_at_ms) },
            ],
            rows,
            (lease) => lease.lease_id,
        );
    }

    #empty() {
        if (this.params.start) return empty({ icon: "clock", title: "No more leases" });
        const text = "A lease deletes its keys when it expires, unless a client keeps renewing it.";
        if (!this.can("write", "keys")) return empty({ icon: "clock", title: "No leases", text });
        const namespace = this.namespace === "default" ? "" : ` -n ${shellQuote(this.namespace)}`;
        return empty({
            icon: "clock",
            title: "No leases",
            text: `${text} Choose Grant lease, or run this command.`,
            command: `store lease grant 10m${namespace}`,
        });
    }
}

customElements.define("store-lease-list", LeaseList);
