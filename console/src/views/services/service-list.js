import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href } from "../../core/router.js";
import { View } from "../../core/view.js";
import { errorNotice, loaded, pageHeader } from "../../ui/parts.js";
import { healthBar, serviceBadge } from "./health.js";
import { whereabouts } from "./hosts.js";
import { emptyCard, filteredTable, inNamespace, sectionTabs, tags } from "./parts.js";
import { mayAccess, refreshOnPublication, TRAFFIC } from "./policies.js";
import { compareNames, Registry } from "./registry.js";

/** The services of the namespace, including those that have only a traffic policy so far. */
class ServiceList extends View {
    /** Only a search needs the instances, for their addresses. */
    #registry = new Registry(this, () => (this.params.q ? { all_instances: true } : { names: true }));
    #policies = new Query(
        this,
        () => (this.#showsPolicies ? { namespace: this.namespace } : undefined),
        async (request, signal) => {
            const { policies } = await call("traffic/get", request, { signal });
            return new Map(policies.map(({ policy }) => [policy?.service ?? "", policy]));
        },
    );

    constructor() {
        super();
        refreshOnPublication(this, this.#policies);
    }

    get #showsPolicies() {
        return mayAccess("read", { group: TRAFFIC, name: "" });
    }

    render() {
        const services = [...(this.#registry.value?.services.values() ?? [])];
        const instances = services.reduce((sum, service) => sum + service.instances, 0);
        const description = instances
            ? `${count(instances, "instance")} of ${count(services.length, "service")}.`
            : "Registered instances and their health.";
        return html`${pageHeader({ title: "Services", description })} ${sectionTabs("")}
        ${this.#policies.value ? nothing : errorNotice(this.#policies.error)}
        ${loaded(this.#registry, (value) => this.#table(value.services))}`;
    }

    /** @param {Map<string, Api<"ServiceSummary">>} services */
    #table(services) {
        const policies = this.#policies.value;
        const names = [...new Set([...services.keys(), ...(policies?.keys() ?? [])])]
            .filter((name) => services.has(name) || this.can("read", "services", name))
            .sort(compareNames);
        if (!names.length) return this.#empty();
        /** @type {Map<string, string>} */
        const places = new Map();
        for (const state of this.#registry.value?.instances ?? [])
            places.set(state.instance.service, `${places.get(state.instance.service) ?? ""} ${whereabouts(state)}`);
        return filteredTable({
            label: "Services",
            items: names.map((name) => ({ name, summary: services.get(name) })),
            key: ({ name }) => name,
            text: ({ name }) => name + (places.get(name) ?? ""),
            filters: {
                passing: [
                    "Passing",
                    ({ summary }) => Boolean(summary?.passing && summary.passing === summary.instances),
                ],
                warning: ["Warning", ({ summary }) => Boolean(summary?.warning)],
                critical: ["Critical", ({ summary }) => Boolean(summary?.critical)],
                draining: ["Draining", ({ summary }) => Boolean(summary?.draining)],
            },
            columns: [
                {
                    label: "Service",
                    cell: ({ name }) => html`<a href=${href("services", { service: name })}>${name}</a>`,
                },
                { label: "Health", class: "service-state", cell: ({ summary }) => serviceBadge(summary) },
                {
                    label: "Instances",
                    class: "wide unlabelled",
                    cell: ({ summary }) => (summary?.instances ? healthBar(summary) : nothing),
                },
                this.#showsPolicies && {
                    label: "Traffic policy",
                    class: "unlabelled",
                    cell: ({ name }) => policySummary(policies?.get(name)),
                },
            ],
        });
    }

    #empty() {
        return emptyCard({
            icon: "services",
            title: "No services yet",
            text: "A service appears here as soon as its first instance is registered.",
            command: this.can("write", "services")
                ? inNamespace("store service register web 127.0.0.1:8080")
                : undefined,
        });
    }
}

/** @param {Api<"TrafficPolicy"> | undefined} policy */
function policySummary(policy) {
    if (!policy) return nothing;
    const { service, routes, authorization } = policy;
    const split = routes.find(({ targets }) => targets.length > 1)?.targets.map(({ weight }) => weight ?? 0);
    const rules = authorization?.mode === "ENFORCEMENT_OBSERVE" ? "authorization (observe)" : "authorization";
    const features = [split ? `split ${split.join("/")}` : "", authorization ? rules : ""].filter(Boolean);
    return html`<div class="row">
        <a href=${href("services", { service, tab: "traffic" })}
            >${routes.length ? count(routes.length, "route") : "Default route"}</a
        >
        ${tags(features, "")}
    </div>`;
}

customElements.define("store-service-list", ServiceList);
