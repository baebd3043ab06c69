import { html, nothing } from "lit";
import { count, number, printable } from "../../core/format.js";
import { href } from "../../core/router.js";
import { View } from "../../core/view.js";
import { icon } from "../../ui/icons.js";
import { badge, loaded, pageHeader } from "../../ui/parts.js";
import { hostDrainNotice } from "./dialogs.js";
import { statusBadge } from "./health.js";
import { byHost, drainReason, whereabouts } from "./hosts.js";
import { checks } from "./instance-page.js";
import { instanceTable } from "./instances-tab.js";
import { emptyCard, filteredTable, sectionTabs, tags } from "./parts.js";
import { Registry } from "./registry.js";

/** @typedef {import("./hosts.js").Host} Host */

const FAILING = /** @type {const} */ (["HEALTH_STATUS_CRITICAL", "HEALTH_STATUS_WARNING"]);

/** The list of hosts, or the host that the URL names with the instances of all its services. */
class HostPages extends View {
    #registry = new Registry(this, () => ({ all_instances: true, nodes: true }));

    render() {
        const hosts = byHost(this.#registry.value?.instances ?? []);
        const name = this.params.host;
        if (!name)
            return html`${pageHeader({ title: "Hosts", description: "The nodes on which instances run." })}
            ${sectionTabs("hosts")} ${loaded(this.#registry, () => hostTable(hosts))}`;
        const host = hosts.find((other) => other.name === name.toLowerCase());
        return html`${pageHeader({
            title: printable(name),
            trail: [{ label: "Hosts", href: href("services", { tab: "hosts" }) }],
            badges: host && badges(host),
            description:
                host &&
                `${count(host.instances.length, "instance")} · ${printable(distinct(states(host), "address").slice(0, 5).join(", "))}`,
        })}
        ${loaded(this.#registry, () => [
            hostDrainNotice(host?.record),
            host?.instances.length
                ? instanceTable(host.instances)
                : emptyCard({ icon: "server", title: "No instances run on this host" }),
            host?.record?.checks.length ? checks(host.record) : nothing,
        ])}`;
    }
}

/** @param {Host} host */
function states({ record, instances }) {
    return record ? [record, ...instances] : instances;
}

/**
 * @param {Host["instances"]} instances
 * @param {"address" | "service"} field
 */
function distinct(instances, field) {
    return [...new Set(instances.map(({ instance }) => instance[field]))];
}

/** @param {Host} host */
function worstStatus(host) {
    return FAILING.find((status) => states(host).some((state) => state.status === status)) ?? "HEALTH_STATUS_PASSING";
}

/** @param {Host} host */
function badges(host) {
    return html`${statusBadge(worstStatus(host))}
    ${host.record?.instance.draining ? badge("neutral", html`${icon("pause")}Draining`) : nothing}`;
}

/** @param {Host[]} hosts */
function hostTable(hosts) {
    if (!hosts.length)
        return emptyCard({
            icon: "server",
            title: "No hosts yet",
            text: "A host appears here with its first instance.",
        });
    return filteredTable({
        label: "Hosts",
        items: hosts,
        key: ({ name }) => name,
        text: (host) => [...states(host).map(whereabouts), ...distinct(host.instances, "service")].join(" "),
        filters: {
            passing: ["Passing", (host) => worstStatus(host) === "HEALTH_STATUS_PASSING"],
            warning: ["Warning", (host) => worstStatus(host) === "HEALTH_STATUS_WARNING"],
            critical: ["Critical", (host) => worstStatus(host) === "HEALTH_STATUS_CRITICAL"],
            draining: ["Draining", ({ record }) => Boolean(record?.instance.draining)],
        },
        columns: [
            {
                label: "Host",
                cell: ({ name }) => html`<a href=${href("services", { host: name })}>${printable(name)}</a>`,
            },
            {
                label: "Health",
                class: "instance-health unlabelled",
                cell: (host) => [badges(host), drainReason(host.record)],
            },
            { label: "Addresses", cell: (host) => tags(distinct(states(host), "address"), "–", 2) },
            { label: "Services", cell: ({ instances }) => tags(distinct(instances, "service"), "–", 3) },
            { label: "Instances", class: "number", cell: ({ instances }) => number(instances.length) },
        ],
    });
}

customElements.define("store-hosts", HostPages);
