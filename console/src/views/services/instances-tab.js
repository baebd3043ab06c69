import { html, nothing } from "lit";
import { number, printable, shellQuote } from "../../core/format.js";
import { href, route } from "../../core/router.js";
import { can } from "../../core/session.js";
import { loaded, notice } from "../../ui/parts.js";
import { alternatives, callsCard, remoteInstances, shareCell } from "./calls.js";
import { callers, configuration } from "./clients.js";
import { addressOf, statement, weightOf } from "./describe.js";
import { instanceActions } from "./dialogs.js";
import { instanceBadges } from "./health.js";
import { drainReason, hostLink, searchText } from "./hosts.js";
import { emptyCard, filteredTable, inNamespace, tags } from "./parts.js";
import { instanceKey } from "./registry.js";

/** @typedef {import("./registry.js").Registered} Registered */

/**
 * A service's instances with their shares, its failover targets, its configuration versions and its callers.
 * @param {string} service
 * @param {import("./registry.js").Registry} registry
 * @param {ReturnType<typeof import("./registry.js").reportQuery>} query
 */
export function instancesTab(service, registry, query) {
    const report = query.value;
    const described = new Map(report?.instances.map((one) => [instanceKey({ service, ...one }), one]));
    return html`${report?.summary ? callsCard(report) : nothing} ${report && remoteInstances(report)}
    ${loaded(registry, ({ services, instances }) => (instances.length ? instanceTable(instances, described) : noInstances(service, services.has(service), report)))}
    ${loaded(query, (value) => [
        alternatives(service, value),
        configuration(value.configuration, true),
        callers(value),
        value.omissions.map((text) => notice("info", statement(text))),
    ])}`;
}

/**
 * @param {string} service
 * @param {boolean} known whether the service exists in this region
 * @param {import("./calls.js").Report | undefined} report
 */
function noInstances(service, known, report) {
    const writable = can("write", "services", route.value.namespace, service);
    const elsewhere = Boolean(report?.alternatives.length);
    return emptyCard({
        icon: "server",
        title: elsewhere ? "No local instances" : known ? "No instances" : "This service is not registered",
        text: "An instance appears here as soon as it is registered.",
        command:
            writable && !elsewhere
                ? inNamespace(`store service register ${shellQuote(service)} 127.0.0.1:8080`)
                : undefined,
    });
}

/**
 * @param {Registered[]} instances those of one service, or of one host
 * @param {Map<string, Api<"DescribedInstance">>} [described] for one service: the node's description, by `instanceKey`
 */
export function instanceTable(instances, described) {
    /** @param {Registered} state */
    const writable = ({ instance }) => can("write", "services", route.value.namespace, instance.service);
    return filteredTable({
        label: "Instances",
        items: instances,
        key: ({ instance }) => instanceKey(instance),
        text: searchText,
        filters: {
            passing: ["Passing", ({ status }) => status === "HEALTH_STATUS_PASSING"],
            warning: ["Warning", ({ status }) => status === "HEALTH_STATUS_WARNING"],
            critical: ["Critical", ({ status }) => status === "HEALTH_STATUS_CRITICAL"],
            draining: ["Draining", ({ instance }) => instance.draining],
        },
        columns: [
            { label: "Instance", cell: nameCell },
            { label: "Health", class: "instance-health unlabelled", cell: healthCell },
            !described && {
                label: "Service",
                cell: ({ instance: { service } }) => html`<a href=${href("services", { service })}>${service}</a>`,
            },
            described !== undefined && {
                label: "Node and zone",
                cell: ({ instance }) => html`${hostLink(instance)}<br /><small>${instance.zone}</small>`,
            },
            {
                label: "Version and tags",
                cell: ({ instance }) =>
                    html`<div>${printable(instance.version)}</div>
                        ${tags(instance.tags, instance.version ? "" : "–", 3)}`,
            },
            {
                label: "Weight",
                class: "number",
                cell: ({ instance, override }) =>
                    html`${number(weightOf(instance))}${override?.weight ? html`<br /><small>by an operator</small>` : nothing}`,
            },
            described !== undefined && {
                label: "Share",
                class: "number instance-share",
                cell: ({ instance }) => shareCell(described.get(instanceKey(instance))),
            },
            instances.some(writable) && {
                label: "Actions",
                hideLabel: true,
                class: "actions",
                cell: (state) => (writable(state) ? instanceActions(state, true) : nothing),
            },
        ],
    });
}

/** @param {Registered} state */
function nameCell({ instance }) {
    const { service, node, id } = instance;
    return html`<a href=${href("services", { service, node, id })}>${printable(id)}</a><br /><small
            >${printable(addressOf(instance))}</small
        >`;
}

/**
 * The status, with the output of the check that causes it.
 * @param {Registered} state
 */
function healthCell(state) {
    const cause = [...state.checks, ...(state.node?.checks ?? [])].find(
        ({ status }) => status === state.status && status !== "HEALTH_STATUS_PASSING",
    );
    return html`${instanceBadges(state)} ${drainReason(state)}
    ${cause ? html`<small class="service-excerpt">${printable(cause.name)}${cause.output && ": "}${cause.output}</small>` : nothing}`;
}
