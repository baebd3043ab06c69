import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { duration } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { can } from "../../core/session.js";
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

/** The card with the copies from other regions and the services that fail over. A cluster without either has no card. */
export class Regions {
    #used;
    #query;

    /**
     * @param {import("lit").ReactiveElement} host
     * @param {() => Api<"ClusterStatusResponse"> | undefined} cluster
     */
    constructor(host, cluster) {
        this.#used = () => can("read", "cluster") && cluster()?.members.some((member) => member.status?.uses_regions);
        this.#query = new Query(
            host,
            () => (this.#used() ? {} : undefined),
            (request, signal) => call("regions/status", request, { signal }),
            { everyMs: POLL_MS },
        );
    }

    render() {
        if (!this.#used()) return nothing;
        const region = this.#query.value?.region;
        return html`<section class="card" aria-label="Regions">
            <div class="card-header">
                <h2>Regions</h2>
                ${region ? html`<small>This is ${region}</small>` : nothing}
            </div>
            ${loaded(this.#query, (status) => [
                evacuation(status),
                status.home_problems.map((problem) => notice("warning", problem.text)),
                copies(status),
                copyingRegions(status),
                failovers(status),
            ])}
        </section>`;
    }
}

/** @param {Api<"RegionStatusResponse">} status */
function evacuation(status) {
    return status.evacuated
        ? notice("warning", "This region is evacuated. Callers get the instances of other regions.")
        : nothing;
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
            { label: "Note", class: "wide", cell: (row) => [row.status.error, ...row.status.kept].join(" ") },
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

/** @param {Api<"RegionStatusResponse">} status */
function failovers(status) {
    const rows = status.failovers.filter((one) => one.active || failoverNote(one));
    if (rows.length === 0) return nothing;
    return table(
        "Failovers",
        [
            { label: "Service", cell: (row) => html`<strong>${row.service}</strong>` },
            { label: "Namespace", cell: (row) => row.namespace },
            {
                label: "Callers",
                cell: (row) => (row.active ? badge("warning", `Sent to ${row.active.target}`) : "Local"),
            },
            { label: "Note", class: "wide", cell: failoverNote },
        ],
        rows,
        (row) => `${row.namespace}/${row.service}`,
    );
}
