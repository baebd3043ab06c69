import { html, nothing } from "lit";
import { number, printable, shellQuote } from "../../core/format.js";
import { href, route } from "../../core/router.js";
import { can } from "../../core/session.js";
import { addressOf, pairs, weightOf } from "./describe.js";
import { instanceActions } from "./dialogs.js";
import { instanceBadges } from "./health.js";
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
            {
                label: "Node and zone",
                cell: ({ instance }) => html`${printable(instance.node)}<br /><small>${instance.zone}</small>`,
            },
            {
                label: "Version and tags",
                cell: ({ instance }) =>
                    html`<div>${printable(instance.version)}</div>
                        ${tags(instance.tags, instance.version ? "" : "–", 3)}`,
            },
            { label: "Weight", class: "number", cell: ({ instance }) => number(weightOf(instance)) },
            writable && {
                label: "Actions",
                hideLabel: true,
                class: "actions",
                cell: (state) => instanceActions(state, instances, true),
            },
        ],
    });
}

/** @param {Registered} state */
function searchText({ instance }) {
    const { id, node, version, zone, region, metadata } = instance;
    return [id, node, addressOf(instance), version, zone, region, ...instance.tags, ...pairs(metadata)].join(" ");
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
    return html`${instanceBadges(state)}
    ${cause ? html`<small class="service-excerpt">${printable(cause.name)}${cause.output && ": "}${cause.output}</small>` : nothing}`;
}
