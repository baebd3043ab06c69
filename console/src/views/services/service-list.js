import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href } from "../../core/router.js";
import { View } from "../../core/view.js";
import { badge, errorNotice, loaded, pageHeader } from "../../ui/parts.js";
import { placeName, present } from "./describe.js";
import { healthBar, serviceBadge } from "./health.js";
import { searchText } from "./hosts.js";
import { emptyCard, filteredTable, inNamespace, sectionTabs, tags } from "./parts.js";
import { mayAccess, refreshOnPublication, TRAFFIC } from "./policies.js";
import { compareNames, POLL_MS, Registry } from "./registry.js";

/**
 * The copies from other regions, by service.
 * @param {string} namespace
 * @param {AbortSignal} signal
 */
async function loadCopies(namespace, signal) {
    /** @type {Map<string, Api<"ServiceSummary">[]>} */
    const copies = new Map();
    for (let after = "", more = true; more;) {
        const request = { namespace, after, copies: true, readable_only: true };
        const page = await call("discovery/list-services", request, { signal });
        for (const copy of page.services.filter(({ from_region }) => from_region))
            copies.set(copy.service, [...(copies.get(copy.service) ?? []), copy]);
        more = page.more;
        after = page.services.at(-1)?.service ?? "";
    }
    return copies;
}

/** The services of the namespace, including those that have only a traffic policy or a copy from another region. */
class ServiceList extends View {
    /** Only a search needs the instances. */
    #registry = new Registry(this, () => (this.params.q ? { all_instances: true } : { names: true }));
    #copies = new Query(this, () => this.namespace, loadCopies, { everyMs: POLL_MS });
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
        ${this.#copies.value || this.#registry.error ? nothing : errorNotice(this.#copies.error)}
        ${loaded(this.#registry, (value) => this.#table(value.services))}`;
    }

    /** @param {Map<string, Api<"ServiceSummary">>} services */
    #table(services) {
        const policies = this.#policies.value;
        const copies = this.#copies.value;
        const names = [...new Set([...services.keys(), ...(copies?.keys() ?? []), ...(policies?.keys() ?? [])])]
            .filter((name) => services.has(name) || this.can("read", "services", name))
            .sort(compareNames);
        if (!names.length) return this.#empty();
        /** @type {Map<string, string>} */
        const texts = new Map();
        for (const state of this.#registry.value?.instances ?? [])
            texts.set(state.instance.service, `${texts.get(state.instance.service) ?? ""} ${searchText(state)}`);
        const regional = Boolean(copies?.size) || [...services.values()].some((summary) => roles(summary).length);
        return filteredTable({
            label: "Services",
            items: names.map((name) => ({ name, summary: services.get(name) })),
            key: ({ name }) => name,
            text: ({ name }) => name + (texts.get(name) ?? ""),
            filters: {
                passing: [
                    "Passing",
                    ({ summary }) => Boolean(summary?.passing && summary.passing === summary.instances),
                ],
                unhealthy: ["Unhealthy", ({ summary }) => Boolean(summary?.warning || summary?.critical)],
                warning: ["Warning", ({ summary }) => Boolean(summary?.warning)],
                critical: ["Critical", ({ summary }) => Boolean(summary?.critical)],
                draining: ["Draining", ({ summary }) => Boolean(summary?.draining)],
            },
            columns: [
                {
                    label: "Service",
                    cell: ({ name }) =>
                        html`<a href=${href("services", { service: name, q: this.params.q })}>${name}</a>`,
                },
                {
                    label: "Health",
                    class: "service-state",
                    cell: ({ name, summary }) =>
                        !summary && copies?.has(name) ? badge("neutral", "Copy only") : serviceBadge(summary),
                },
                {
                    label: "Instances",
                    class: "wide unlabelled",
                    cell: ({ summary }) => (summary?.instances ? healthBar(summary) : nothing),
                },
                regional && {
                    label: "Failover and copies",
                    class: "unlabelled",
                    cell: ({ name, summary }) => html`${tags(roles(summary), "")}${copies?.get(name)?.map(copyLink)}`,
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

/**
 * What a service's policy says about failover, whether or not it is in use.
 * @param {Api<"ServiceSummary"> | undefined} summary
 */
function roles(summary) {
    const { failover = [], standby_for = [] } = summary?.policy ?? {};
    return present(
        failover.length && `failover: ${failover.map(placeName).join(", ")}`,
        standby_for.length && `standby of ${standby_for.join(", ")}`,
    );
}

/** @param {Api<"ServiceSummary">} copy */
function copyLink({ service, from_region: region, instances }) {
    return html`<div class="nowrap">
        <a href=${href("services", { service, region })}>Copy from ${region}</a>
        <small>${count(instances, "instance")}</small>
    </div>`;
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
