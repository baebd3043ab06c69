import { html, nothing } from "lit";
import { number, printable } from "../../core/format.js";
import { href } from "../../core/router.js";
import { View } from "../../core/view.js";
import { badge, loaded, notice, pageHeader } from "../../ui/parts.js";
import { addressOf, weightOf } from "./describe.js";
import { instanceBadges } from "./health.js";
import { searchText } from "./hosts.js";
import { emptyCard, filteredTable, tags } from "./parts.js";
import { instanceKey, Registry, reportQuery } from "./registry.js";

/** The read-only copy of a service from another region. */
class CopyPage extends View {
    #service = this.params.service ?? "";
    #registry = new Registry(this, () => ({ service: this.#service, from_region: this.params.region }));
    #report = reportQuery(this, this.#service);

    render() {
        const { region } = this.params;
        const { problem, in_use } = this.#report.value?.alternatives.find(({ name }) => name === region) ?? {};
        return html`${pageHeader({
            title: `${this.#service} in ${region}`,
            trail: [
                { label: "Services", href: href("services") },
                { label: this.#service, href: href("services", { service: this.#service }) },
            ],
            badges: badge("neutral", "Copy"),
            description: `To change these instances or to see their checks, use the console of ${region}.`,
        })}
        ${problem ? notice("warning", `Store avoids this region for the service: ${problem}.`) : nothing}
        ${in_use ? notice("info", "The callers in this region get these instances now.") : nothing}
        ${loaded(this.#registry, ({ instances }) => (instances.length ? copyTable(instances) : emptyCard({ icon: "server", title: "No instances" })))}`;
    }
}

/** @param {import("./registry.js").Registered[]} instances */
function copyTable(instances) {
    return filteredTable({
        label: "Instances",
        items: instances,
        key: ({ instance }) => instanceKey(instance),
        text: searchText,
        columns: [
            {
                label: "Instance",
                cell: ({ instance }) =>
                    html`${printable(instance.id)}<br /><small>${printable(addressOf(instance))}</small>`,
            },
            { label: "Health", class: "instance-health unlabelled", cell: instanceBadges },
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
        ],
    });
}

customElements.define("store-copy-page", CopyPage);
