import { html, nothing } from "lit";
import { number, printable, shellQuote } from "../../core/format.js";
import { href, route } from "../../core/router.js";
import { can } from "../../core/session.js";
import { addressOf, pairs, weightOf } from "./describe.js";
import { instanceActions } from "./dialogs.js";
import { instanceBadges } from "./health.js";
import { drainReason, hostLink, whereabouts } from "./hosts.js";
import { emptyCard, filteredTable, inNamespace, tags } from "./parts.js";
import { instanceKey } from "./registry.js";

/** @typedef {import("./registry.js").Registered} Registered */

/**
 * The table of a service's instances.
 * @param {string} service
 * @param {Registered[]} instances
 * @param {boolean} known whether the service exists
 */
export function instancesTab(service, instances, known) {
    const writable = can("write", "services", route.value.namespace, service);
    if (!instances.length)
        return emptyCard({
            icon: "server",
            title: known ? "No instances" : "This service is not registered",
            text: "An instance appears here as soon as it is registered.",
            command: writable ? inNamespace(`store service register ${shellQuote(service)} 127.0.0.1:8080`) : undefined,
        });
    return instanceTable(instances, instances, "node");
}

/**
 * @param {Registered[]} instances the rows
 * @param {Registered[]} all includes the other instances of their services
 * @param {"node" | "service"} varying the field in which the rows differ
 */
export function instanceTable(instances, all, varying) {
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
            varying === "service" && {
                label: "Service",
                cell: ({ instance: { service } }) => html`<a href=${href("services", { service })}>${service}</a>`,
            },
            varying === "node" && {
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
            instances.some(writable) && {
                label: "Actions",
                hideLabel: true,
                class: "actions",
                cell: (state) => (writable(state) ? instanceActions(state, all, true) : nothing),
            },
        ],
    });
}

/** @param {Registered} state */
function searchText(state) {
    const { instance } = state;
    const { id, version, zone, region, metadata } = instance;
    return [id, instance.service, whereabouts(state), version, zone, region, ...instance.tags, ...pairs(metadata)].join(
        " ",
    );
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
