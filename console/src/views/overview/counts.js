import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count, number } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href } from "../../core/router.js";
import { icon } from "../../ui/icons.js";

/** @typedef {"services" | "configuration" | "locks"} Kind */

/** After a change, a count is loaded at once, and then at most this often. */
const REFRESH_INTERVAL_MS = 3000;

/** @type {Partial<Record<Api<"EventKind">, Kind>>} */
const AFFECTED = {
    EVENT_KIND_SERVICE: "services",
    EVENT_KIND_HEALTH: "services",
    EVENT_KIND_CONFIG: "configuration",
    EVENT_KIND_TRAFFIC: "configuration",
    EVENT_KIND_LOCK: "locks",
};

/** The counts also load while the cluster has no leader. */
const read = /** @type {const} */ ({ consistency: "READ_CONSISTENCY_SERIALIZABLE" });

/**
 * The tiles that count what a namespace holds. They load again after an event instead of polling, so that an open console
 * adds nothing to the request rate of an idle cluster.
 */
export class Counts {
    #host;
    #queries;
    /** @type {Map<Kind, boolean>} the kinds that were loaded a moment ago, and whether they have changed since */
    #cooling = new Map();

    /** @param {import("../../core/view.js").View} host */
    constructor(host) {
        this.#host = host;
        const args = (/** @type {Kind} */ kind) => () =>
            host.can("read", kind) ? { namespace: host.namespace, read } : undefined;
        this.#queries = {
            services: new Query(host, args("services"), (request, signal) =>
                call("discovery/list-services", { ...request, readable_only: true }, { signal }),
            ),
            configuration: new Query(host, args("configuration"), (request, signal) =>
                call("config/browse", { ...request, limit: 1 }, { signal }),
            ),
            locks: new Query(host, args("locks"), (request, signal) =>
                call("locks/list-locks", { ...request, readable_only: true }, { signal }),
            ),
        };
    }

    /** @param {Api<"ChangeEvent">[] | undefined} events undefined if anything may have changed */
    changed(events) {
        const kinds = events ? events.flatMap((event) => AFFECTED[event.kind] ?? []) : Object.values(AFFECTED);
        for (const kind of new Set(kinds)) this.#refresh(kind);
    }

    /** @param {Kind} kind */
    #refresh(kind) {
        const cooling = this.#cooling.has(kind);
        this.#cooling.set(kind, cooling);
        if (cooling) return;
        this.#queries[kind].refresh();
        setTimeout(() => {
            const again = this.#cooling.get(kind);
            this.#cooling.delete(kind);
            if (again) this.#refresh(kind);
        }, REFRESH_INTERVAL_MS);
    }

    render() {
        const may = (/** @type {Kind} */ kind) => this.#host.can("read", kind);
        return html`<div class="grid tiles">
            ${may("services") ? this.#services() : nothing} ${may("configuration") ? this.#entries() : nothing}
            ${may("locks") ? this.#locks() : nothing}
        </div>`;
    }

    #services() {
        const { value, error } = this.#queries.services;
        const total = (/** @type {"instances" | "warning" | "critical"} */ field) =>
            value?.services.reduce((sum, service) => sum + service[field], 0) ?? 0;
        const [warning, critical] = [total("warning"), total("critical")];
        const tone = critical ? "error" : warning ? "warning" : value ? "ok" : "neutral";
        const states = [critical && `${number(critical)} critical`, warning && `${number(warning)} warning`].filter(
            Boolean,
        );
        const health = critical || warning ? "unhealthy" : undefined;
        return [
            tile(
                { label: "Services", icon: "services", link: href("services"), error },
                value && [value.services.length, value.more, count(total("instances"), "instance")],
            ),
            tile(
                {
                    label: "Unhealthy instances",
                    icon: tone === "neutral" ? "activity" : tone,
                    tone,
                    link: href("services", { health }),
                    error,
                },
                value && [warning + critical, value.more, states.join(", ") || "No check is failing"],
            ),
        ];
    }

    #entries() {
        const { value, error } = this.#queries.configuration;
        const entries = value?.groups.reduce((sum, group) => sum + group.entries, 0) ?? 0;
        return tile(
            { label: "Configuration entries", icon: "file", link: href("config"), error },
            value && [entries, value.more_groups, count(value.groups.length, "group")],
        );
    }

    #locks() {
        const { value, error } = this.#queries.locks;
        const waiters = value?.locks.reduce((sum, lock) => sum + lock.waiter_count, 0) ?? 0;
        return tile(
            { label: "Locks and elections", icon: "lock", link: href("locks"), error },
            value && [value.locks.length, value.more, count(waiters, "waiter")],
        );
    }
}

/**
 * A tile is a link even if its number could not be loaded.
 * @param {{label: string, icon: import("../../ui/icons.js").IconName, tone?: string, link: string, error?: Error}} tile
 * @param {[total: number, more: boolean, detail: string] | undefined} figures
 */
function tile({ label, icon: name, tone = "info", link, error }, figures) {
    const [total, more, detail] = figures ?? [undefined, false, error ? "Open the view to see them" : "Loading…"];
    return html`<a class="card tile" href=${link}>
        <span class="tile-icon ${tone}">${icon(name)}</span>
        <span class="tile-label">${label}</span>
        <span class="figure">${total === undefined ? "–" : number(total)}${more ? "+" : ""}</span>
        <small>${detail}</small>
    </a>`;
}
