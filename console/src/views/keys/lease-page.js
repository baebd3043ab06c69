import { html, nothing } from "lit";
import { ApiError, call, stream } from "../../core/api.js";
import { count, duration } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href, navigate } from "../../core/router.js";
import { View } from "../../core/view.js";
import { icon } from "../../ui/icons.js";
import { copyButton, empty, errorNotice, facts, loaded, pageHeader, time } from "../../ui/parts.js";
import { pager, table } from "../../ui/table.js";
import { toast } from "../../ui/toast.js";
import { attachKey } from "./lease-dialogs.js";
import { POLL_MS, readLease, remainingTime } from "./lease-list.js";
import { keyHref, shortKey } from "./names.js";
import { revokeLease } from "./revocation.js";

/**
 * A lease with what it holds, as far as the user may see it.
 * @typedef {object} LeaseDetail
 * @property {Api<"LeaseTimeToLiveResponse">} lease
 * @property {string[] | undefined} keys undefined if their names are too large for one response
 * @property {number} total the number of keys, service instances, locks and znodes
 */

/**
 * @param {{namespace: string, lease_id: string}} request
 * @param {AbortSignal} [signal]
 * @returns {Promise<LeaseDetail | null>} null if the lease does not exist
 */
async function loadLease(request, signal) {
    let named = true;
    const lease = await readLease({ ...request, keys: true }, signal).catch((failure) => {
        if (!(failure instanceof ApiError && failure.reason === "RESULT_TOO_LARGE")) throw failure;
        named = false;
        return readLease(request, signal);
    });
    if (!lease) return null;
    // Only the list counts service instances, locks and znodes.
    const after_lease_id = String(BigInt(lease.lease_id) - 1n);
    const [info] = (await call("lease/list", { namespace: request.namespace, after_lease_id, limit: 1 }, { signal }))
        .leases;
    if (info?.lease_id !== lease.lease_id) return null;
    return { lease, keys: named ? lease.keys.map(atob) : undefined, total: Number(info.attached_keys) };
}

/** One lease, with its time to live and its keys. */
class LeasePage extends View {
    static properties = { error: { state: true } };

    #request = { namespace: this.namespace, lease_id: this.params.lease ?? "" };
    #detail = new Query(this, () => this.#request, loadLease, { everyMs: POLL_MS });

    constructor() {
        super();
        /** @type {unknown} */
        this.error = undefined;
    }

    /** @param {() => Promise<unknown>} action */
    async #run(action) {
        this.error = undefined;
        await action().catch((failure) => (this.error = failure));
        this.#detail.refresh();
    }

    async #renew() {
        const { namespace, lease_id } = this.#request;
        const done = new AbortController();
        try {
            const { value } = await stream(
                "lease/keep-alive",
                { namespace, lease_ids: [lease_id] },
                done.signal,
            ).next();
            const ttl = Number(value?.results[0].ttl_ms);
            if (!ttl) throw new Error("The lease could not be renewed, because it has expired.");
            toast(`Renewed for ${duration(ttl)}.`);
        } finally {
            done.abort();
        }
    }

    async #revoke() {
        if (await revokeLease(this.#request)) navigate(href("keys", { tab: "leases" }));
    }

    render() {
        const id = this.#request.lease_id;
        const detail = this.#detail.value;
        const header = pageHeader({
            title: `Lease ${id}`,
            trail: [{ label: "Leases", href: href("keys", { tab: "leases" }) }],
            badges: copyButton(id, "Copy ID"),
            actions:
                detail && (detail.keys ? detail.lease.may_revoke : this.can("write", "keys"))
                    ? this.#actions()
                    : nothing,
        });
        const gone = empty({
            icon: "clock",
            title: "This lease does not exist",
            text: "It may have expired or been revoked, which deletes its keys.",
        });
        return html`${header} ${errorNotice(this.error)}
        ${loaded(this.#detail, (found) => (found ? html`${this.#facts(found)}${this.#keys(found)}` : html`<div class="card">${gone}</div>`))}`;
    }

    #actions() {
        const attach = () => attachKey(this.namespace, this.#request.lease_id);
        return html`<button class="danger" @click=${() => this.#run(() => this.#revoke())}>
                ${icon("trash")}Revoke
            </button>
            <button @click=${() => this.#run(() => this.#renew())}>${icon("clock")}Renew</button>
            ${this.can("write", "keys") ? html`<button class="primary" @click=${() => this.#run(attach)}>${icon("plus")}Attach key</button>` : nothing}`;
    }

    /** @param {LeaseDetail} detail */
    #facts({ lease, keys, total }) {
        const others = total - (keys?.length ?? total);
        return html`<section class="card card-body" aria-label="Metadata">
            ${facts([
                ["Expires in", remainingTime(lease)],
                ["Time to live", duration(lease.granted_ttl_ms)],
                ["Granted", time(lease.granted_at_ms)],
                ["ID in etcdctl", html`<code>${BigInt(lease.lease_id).toString(16)}</code>`],
                ["Instances, locks and znodes", others > 0 ? others : undefined],
            ])}
        </section>`;
    }

    /** @param {LeaseDetail} detail */
    #keys({ keys, total }) {
        const { rows, controls } = pager(keys ?? []);
        /** @param {string} key */
        const link = (key) =>
            html`<div class="key-row">
                ${icon("key")}<a class="key-name" href=${keyHref(key)}>${shortKey(key)}</a>
            </div>`;
        const none = keys ? "No keys are attached to this lease." : "The names of the keys are too long to list.";
        return html`<section class="card" aria-label="Attached keys">
            <div class="card-header"><h2>${count(keys?.length ?? total, "attached key")}</h2></div>
            ${rows.length ? table("Attached keys", [{ label: "Name", cell: link }], rows, String) : html`<p class="card-body muted">${none}</p>`}
            ${controls}
        </section>`;
    }
}

customElements.define("store-lease-page", LeasePage);
