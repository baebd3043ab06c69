// Where the calls to a service go, as the node has described it. Nothing here computes a share or a state.
import { html, nothing } from "lit";
import { count, number, printable } from "../../core/format.js";
import { href } from "../../core/router.js";
import { facts, notice } from "../../ui/parts.js";
import { pager, table } from "../../ui/table.js";
import { BALANCING, percent, placeName, STANDBY, statement } from "./describe.js";
import { stateBadge, statusBadge } from "./health.js";
import { card } from "./parts.js";

/** @typedef {Api<"DescribeServiceResponse"> & {calls: Api<"ServiceCalls">}} Report */

/**
 * The failover and the problems of a service.
 * @param {Api<"ServiceCalls">} calls
 * @param {string} [prefix]
 */
export function callNotices({ failover, problems }, prefix = "") {
    return [...(failover ? [failover.reason] : []), ...problems].map((text) =>
        notice("warning", statement(prefix + text)),
    );
}

/** @param {Api<"DescribedInstance"> | undefined} instance */
export function shareCell(instance) {
    if (!instance) return nothing;
    return html`${percent(instance.percent)}${instance.reason ? html`<br /><small>${instance.reason}</small>` : nothing}`;
}

/** @param {Report} report */
export function callsCard({ calls, region, caller_count }) {
    const details = facts([
        ["Instances that get calls", number(calls.called_instances)],
        ["Load balancing", BALANCING[calls.balancing]],
        ["Region", region || undefined],
        ["Subscribed callers", number(caller_count)],
    ]);
    const notes = ["shares are those of the calls without attributes (GET /)", ...calls.notes].map(statement);
    return card(
        "Calls",
        html`<div class="card-body service-settings stack tight">${details}<small>${notes.join(" ")}</small></div>`,
    );
}

/**
 * The instances of failover targets that callers get now.
 * @param {Report} report
 */
export function remoteInstances({ instances }) {
    const { rows, controls } = pager(
        instances.filter(({ source }) => source),
        undefined,
        "remote",
    );
    if (!rows.length) return nothing;
    const label = "Instances of failover targets";
    const list = table(
        label,
        [
            {
                label: "Instance",
                cell: ({ id, address }) => html`${printable(id)}<br /><small>${printable(address)}</small>`,
            },
            { label: "Health", class: "unlabelled", cell: ({ status }) => statusBadge(status) },
            { label: "Node and zone", cell: ({ node, zone }) => html`${printable(node)}<br /><small>${zone}</small>` },
            { label: "Version", cell: ({ version }) => printable(version) || "–" },
            { label: "Weight", class: "number", cell: ({ weight }) => number(weight) },
            { label: "Share", class: "number", cell: shareCell },
        ],
        rows,
        ({ node, id }) => `${node}\n${id}`,
    );
    return card(label, html`${list}${controls}`);
}

/**
 * The link to a failover target or a copy.
 * @param {string} service
 * @param {string} name
 */
export function placeLink(service, name) {
    const page = name.startsWith(STANDBY) ? { service: name.slice(STANDBY.length) } : { service, region: name };
    return html`<a href=${href("services", page)}>${placeName(name)}</a>`;
}

/**
 * The failover targets of a service, and its copies from other regions.
 * @param {string} service
 * @param {Report} report
 */
export function alternatives(service, report) {
    if (!report.alternatives.length) return nothing;
    const label = "Failover targets and copies";
    const list = table(
        label,
        [
            { label: "Place", cell: ({ name }) => placeLink(service, name) },
            {
                label: "Use",
                cell: ({ in_use, failover_target }) =>
                    in_use ? stateBadge("info", "Gets calls") : failover_target ? "Failover target, idle" : "Copy only",
            },
            { label: "Available", cell: ({ healthy }) => count(healthy, "instance") },
            {
                label: "Problem",
                class: "wide",
                cell: ({ problem }) => (problem ? html`<span class="text-warning">${problem}</span>` : "–"),
            },
        ],
        report.alternatives,
        ({ name }) => name,
    );
    return card(label, list);
}
