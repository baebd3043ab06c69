import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count, duration } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href } from "../../core/router.js";
import { can } from "../../core/session.js";
import { confirmPlan } from "../../ui/plan-dialog.js";
import { badge, loaded, notice } from "../../ui/parts.js";
import { table } from "../../ui/table.js";

/** @typedef {{of: Api<"RegionImport">, region: string, part: string, names: string[], status: Api<"CopyStatus">}} Copy */

const POLL_MS = 2000;

/** @type {Record<string, [import("../../ui/parts.js").Tone, string]>} */
const STATES = {
    STATE_FRESH: ["ok", "Fresh"],
    STATE_CONNECTING: ["info", "Connecting"],
    STATE_PAUSED: ["warning", "Paused"],
    STATE_STALE: ["error", "Stale"],
};

/** The card with the links, the copies and the failover policies that the user may read. A cluster without any has no card. */
export class Regions {
    #used;
    #query;

    /**
     * @param {import("lit").ReactiveElement} host
     * @param {() => Api<"ClusterStatusResponse"> | undefined} cluster
     */
    constructor(host, cluster) {
        const readable = () => can("read", "cluster") || can("read", "services") || can("read", "configuration");
        this.#used = () => readable() && cluster()?.members.some((member) => member.status?.uses_regions);
        this.#query = new Query(
            host,
            () => (this.#used() ? { readable_only: true } : undefined),
            (request, signal) => call("regions/status", request, { signal }),
            { everyMs: POLL_MS },
        );
    }

    render() {
        if (!this.#used()) return nothing;
        const now = this.#query.value;
        return html`<section class="card" aria-label="Regions">
            <div class="card-header">
                <h2>Regions</h2>
                ${now?.region ? html`<small class="grow">This is ${now.region}</small>` : nothing}
                ${now && (now.evacuated || now.links.length) && can("manage", "cluster") ? this.#evacuateButton(!now.evacuated) : nothing}
            </div>
            ${loaded(this.#query, (status) => [
                evacuation(status),
                status.home_problems.map((problem) => notice("warning", problem.text)),
                links(status),
                copies(status),
                copyingRegions(status),
                failovers(status),
            ])}
        </section>`;
    }

    /** @param {boolean} evacuated */
    #evacuateButton(evacuated) {
        const label = evacuated ? "Evacuate" : "End evacuation";
        const confirm = () =>
            confirmPlan({
                title: evacuated ? "Evacuate this region?" : "End the evacuation?",
                confirm: label,
                danger: evacuated,
                wide: true,
                plan: () => call("regions/status", { if_evacuated: evacuated }),
                outcome: (plan) => [plan.evacuated, plan.failovers, plan.without_failover, plan.without_failover_names],
                body: (plan) => [
                    html`<p>This affects all namespaces. Afterwards:</p>`,
                    evacuation(plan),
                    failovers(plan),
                ],
                submit: () => call("regions/evacuate", { evacuated }),
            });
        return html`<button class="small" @click=${confirm}>${label}…</button>`;
    }
}

/** @param {Api<"RegionStatusResponse">} status */
function evacuation(status) {
    if (!status.evacuated) return nothing;
    const stuck = status.failovers.filter((one) => one.not_evacuated).map((one) => `${one.namespace}/${one.service}`);
    const staying = stuck.length + status.without_failover;
    if (staying === 0)
        return notice("warning", "This region is evacuated. Callers get the instances of other regions.");
    const unnamed = status.without_failover - status.without_failover_names.length;
    const lacking = [...status.without_failover_names, ...(unnamed ? [count(unnamed, "other service")] : [])];
    return notice(
        "error",
        html`This region is evacuated, but the calls to ${count(staying, "service")} stay here.
        ${lacking.length ? `Without a failover policy: ${lacking.join(", ")}.` : nothing}
        ${stuck.length ? `Without healthy instances in a fresh region: ${stuck.join(", ")}.` : nothing}`,
    );
}

/**
 * Only a user who may read the cluster gets the addresses of a link.
 * @param {Api<"RegionStatusResponse">} status
 */
function links(status) {
    const rows = status.links.filter((link) => link.endpoints.length > 0);
    if (rows.length === 0) return nothing;
    const imported = new Set(status.imports.map((one) => one.region));
    return table(
        "Links",
        [
            { label: "Link to", cell: (link) => html`<strong>${link.region}</strong>` },
            { label: "Addresses", cell: (link) => link.endpoints.join(", ") },
            {
                label: "Security",
                cell: (link) =>
                    link.credential ? badge("ok", `TLS, credential ${link.credential}`) : badge("warning", "No TLS"),
            },
            { label: "Note", class: "wide", cell: (link) => (imported.has(link.region) ? "" : "Nothing is imported") },
        ],
        rows,
        (link) => link.region,
    );
}

/**
 * @param {Api<"RegionImport">} of
 * @param {string} region the other region
 * @returns {Copy[]}
 */
function parts(of, region) {
    const { services = [], groups = [] } = of.selection ?? {};
    return [
        ...(of.services ? [{ of, region, part: "Services", names: services, status: of.services }] : []),
        ...(of.configuration ? [{ of, region, part: "Groups", names: groups, status: of.configuration }] : []),
    ];
}

/** @param {Api<"RegionStatusResponse">} status */
function copies(status) {
    return copyTable(
        "Copies",
        "From",
        status.imports.flatMap((of) => parts(of, of.region)),
    );
}

/** @param {Api<"RegionStatusResponse">} status */
function copyingRegions(status) {
    return copyTable(
        "Other regions",
        "Copied by",
        status.copying_regions.flatMap((other) => other.imports.flatMap((of) => parts(of, other.region))),
    );
}

/**
 * @param {string} name
 * @param {string} direction
 * @param {Copy[]} rows
 */
function copyTable(name, direction, rows) {
    if (rows.length === 0) return nothing;
    return table(
        name,
        [
            { label: direction, cell: (row) => html`<strong>${row.region}</strong>` },
            { label: "Namespace", cell: (row) => row.of.namespace },
            { label: "Copies", cell: (row) => `${row.part}: ${row.names.join(", ")}` },
            { label: "State", cell: (row) => badge(...(STATES[row.status.state] ?? ["neutral", "Unknown"])) },
            { label: "Proven age", class: "nowrap", cell: (row) => age(row.status) },
            {
                label: "Note",
                class: "wide",
                cell: (row) =>
                    [
                        row.status.source_evacuated ? "The source is evacuated." : "",
                        row.status.error,
                        ...row.status.kept,
                    ].join(" "),
            },
        ],
        rows,
        (row) => `${row.of.namespace}/${row.region}/${row.part}`,
    );
}

/** @param {Api<"CopyStatus">} status */
function age(status) {
    return status.age_ms === undefined ? "–" : duration(1000 * Math.ceil(Number(status.age_ms) / 1000));
}

/** @param {Api<"FailoverStatus">} service */
function failoverNote(service) {
    return [
        service.active?.reason,
        service.not_evacuated ? "no fresh region has healthy instances" : "",
        ...service.unserved_subsets.map((subset) => `subset ${subset} has no healthy instance here or in a target`),
        ...service.problems,
    ]
        .filter(Boolean)
        .join("; ");
}

/** @param {Api<"FailoverStatus">} service */
function callers({ active }) {
    if (!active) return "Local";
    const whole = active.subsets_only ? [] : [`Sent to ${active.target}`];
    const subsets = active.subsets.filter((one) => active.subsets_only || one.target !== active.target);
    return badge(
        "warning",
        [...whole, ...subsets.map((one) => `Subset ${one.subset} sent to ${one.target}`)].join("; ") ||
            "Partly sent away",
    );
}

/** @param {Api<"RegionStatusResponse">} status */
function failovers(status) {
    const rows = status.failovers;
    if (rows.length === 0) return nothing;
    return table(
        "Failovers",
        [
            {
                label: "Service",
                cell: (row) =>
                    html`<a href=${href("services", { ns: row.namespace, service: row.service })}>${row.service}</a>`,
            },
            { label: "Namespace", cell: (row) => row.namespace },
            { label: "Callers", cell: callers },
            { label: "Targets", cell: (row) => row.targets.join(", ") },
            { label: "Note", class: "wide", cell: failoverNote },
        ],
        rows,
        (row) => `${row.namespace}/${row.service}`,
    );
}
