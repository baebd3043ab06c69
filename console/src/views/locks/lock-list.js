import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { number, shellQuote } from "../../core/format.js";
import { ChangeWatch, LiveQuery } from "../../core/live.js";
import { href } from "../../core/router.js";
import { canReadAll, readableScopes } from "../../core/session.js";
import { View } from "../../core/view.js";
import { badge, empty, loaded, notice, pageHeader, searchField, time } from "../../ui/parts.js";
import { cursorPager, table } from "../../ui/table.js";
import { permitsInUse, sectionTabs, typeBadge, valueText } from "./parts.js";

const PAGE_LOCKS = 50;
const PREFIX = /^[\w.:@/-]{0,128}$/;

/**
 * @param {{namespace: string, prefix: string, after?: string}} request
 * @param {AbortSignal} signal
 */
async function loadPage(request, signal) {
    if (!PREFIX.test(request.prefix)) return { locks: [], next: "" };
    const { locks, more } = await call("locks/list-locks", { ...request, limit: PAGE_LOCKS }, { signal });
    return { locks, next: more ? locks[locks.length - 1].name : "" };
}

/** @param {Api<"LockSummary">} lock */
function heldBy(lock) {
    const { holder, holder_count } = lock;
    return html`<div class="lock-cell">
        <span
            >${holder?.owner}
            ${holder_count > 1 ? html`<span class="muted">and ${number(holder_count - 1)} more</span>` : nothing}</span
        >
        ${holder?.value ? html`<code class="muted truncate">${valueText(holder.value)}</code>` : nothing}
        ${permitsInUse(lock)}
    </div>`;
}

/** @type {import("../../ui/table.js").Column<Api<"LockSummary">>[]} */
const COLUMNS = [
    { label: "Name", cell: ({ name }) => html`<a href=${href("locks", { lock: name })}>${name}</a>` },
    { label: "Type", cell: ({ holder }) => typeBadge(holder) },
    { label: "Holder or leader", cell: heldBy },
    {
        label: "Queue",
        class: "nowrap",
        cell: ({ waiter_count }) =>
            waiter_count ? badge("warning", `${number(waiter_count)} waiting`) : html`<span class="muted">Empty</span>`,
    },
    { label: "Fencing token", class: "number", cell: ({ holder }) => html`<code>${holder?.token}</code>` },
    { label: "Requested", class: "number", cell: ({ holder }) => time(holder?.since_ms ?? 0) },
];

/** The held locks of the namespace, in the order of their names. */
class LockList extends View {
    #page = new LiveQuery(
        this,
        () =>
            this.#mayList(this.#prefix)
                ? { namespace: this.namespace, prefix: this.#prefix, after: this.params.start }
                : undefined,
        loadPage,
        { keep: true },
    );

    constructor() {
        super();
        new ChangeWatch(
            this,
            () => this.#prefix,
            () => this.#page.changed(),
            "EVENT_KIND_LOCK",
        );
    }

    /** The node refuses to list more than a user may read, so a restricted user starts at a prefix of their grants. */
    get #prefix() {
        return this.params.q?.trim() || (this.#scopes().find((scope) => this.#mayList(scope)) ?? "");
    }

    /** @param {string} prefix */
    #mayList(prefix) {
        return canReadAll("locks", this.namespace, prefix);
    }

    #scopes() {
        return readableScopes("locks", this.namespace).filter((scope) => PREFIX.test(scope));
    }

    render() {
        const description = "The locks, semaphores and elections that clients hold now.";
        return html`${pageHeader({ title: "Locks and elections", description })} ${sectionTabs("")}
            ${this.#restriction()}
            <section class="card" aria-label="Listing">
                <div class="card-header">${searchField("Filter by name prefix", "q", { start: undefined })}</div>
                ${this.#listing()}
            </section>`;
    }

    #restriction() {
        const links = this.#scopes().map((scope) =>
            this.#mayList(scope)
                ? html`<a href=${href("locks", { q: scope })} aria-current=${scope === this.#prefix}>${scope}…</a>`
                : html`<a href=${href("locks", { lock: scope })}>${scope}</a>`,
        );
        if (links.length === 0) return nothing;
        return notice("info", html`<div class="row lock-scopes">Your roles cover only these names: ${links}</div>`);
    }

    #listing() {
        if (!this.#mayList(this.#prefix)) {
            const why = href("access", {
                tab: "check",
                action: "read",
                kind: "locks",
                match: this.#prefix ? "prefix" : "all",
                name: this.#prefix,
            });
            return empty({
                icon: "shield",
                title: "You may not list these locks",
                action: html`<a class="button" href=${why}>See why</a>`,
            });
        }
        return loaded(this.#page, ({ locks, next }) => [
            locks.length ? table("Locks", COLUMNS, locks, (lock) => lock.name) : this.#empty(),
            cursorPager(next),
        ]);
    }

    #empty() {
        if (this.params.start) return empty({ icon: "lock", title: "No more locks" });
        if (this.#prefix) return empty({ icon: "search", title: "No held lock has this prefix" });
        const title = "No locks are held";
        const text = "A lock is listed while a client holds it.";
        if (!this.can("write", "locks")) return empty({ icon: "lock", title, text });
        const namespace = this.namespace === "default" ? "" : ` -n ${shellQuote(this.namespace)}`;
        return empty({
            icon: "lock",
            title,
            text: `${text} This command holds a lock until you stop it.`,
            command: `store lock jobs/nightly${namespace}`,
        });
    }
}

customElements.define("store-lock-list", LockList);
