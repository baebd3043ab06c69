import { html } from "lit";
import { count } from "../../core/format.js";
import { facts } from "../../ui/parts.js";
import { pairs, period, present, ruleSettings } from "./describe.js";
import { isAvailable } from "./health.js";
import { card, emptyCard } from "./parts.js";
import { editButton } from "./policies.js";
import { rolloutStatus } from "./rollout.js";
import { ownInstances, routeDiagram } from "./route-diagram.js";

/** @typedef {import("./registry.js").Registered} Registered */

/** @type {Record<Api<"Balancing">, string>} */
const BALANCING = {
    BALANCING_UNSPECIFIED: "",
    BALANCING_ROUND_ROBIN: "Round robin",
    BALANCING_RANDOM: "Random",
    BALANCING_WEIGHTED: "Weighted round robin",
    BALANCING_LEAST_REQUESTS: "Least requests",
    BALANCING_PEAK_EWMA: "Peak EWMA",
    BALANCING_CONSISTENT_HASH: "Consistent hash",
};

/**
 * The routes and settings of a service's traffic policy.
 * @param {Api<"TrafficPolicy"> | undefined} policy
 * @param {import("./rollout.js").Publication} publication
 * @param {Registered[] | undefined} instances undefined if they are not known
 * @param {Api<"ServicePolicy"> | undefined} defaults
 */
export function trafficTab(policy, publication, instances, defaults) {
    if (!policy)
        return html`${rolloutStatus(publication)}${emptyCard({
            icon: "branch",
            title: "No traffic policy",
            text: "Requests go to all available instances. A policy adds routes, canaries, timeouts and retries.",
            action: editButton(publication.key, "Create a policy"),
        })}`;
    const inspect = inspector(policy, instances, defaults?.default_version ?? "");
    const diagram = routeDiagram(policy.routes, { publication, parent: [], inspect, fallback: ownInstances(inspect) });
    return html`${rolloutStatus(publication)}
    ${card("Routes", diagram, html`<small>The first matching route applies</small>`)}
    ${card("Defaults for all routes", html`<div class="card-body service-settings">${settings(policy, defaults)}</div>`)}`;
}

/**
 * Counts the available instances of each subset once, however many routes lead to it.
 * @param {Api<"TrafficPolicy">} policy
 * @param {Registered[] | undefined} instances
 * @param {string} defaultVersion
 * @returns {import("./route-diagram.js").Context["inspect"]}
 */
function inspector(policy, instances, defaultVersion) {
    const candidates = instances?.filter(isAvailable).map((state) => state.instance);
    /** @type {Api<"TrafficSubset">} */
    const unnamed = { name: "", version: defaultVersion, tags: [], metadata: {} };
    const subsets = [unnamed, ...policy.subsets].map(({ name, version, tags, metadata }) => {
        const entries = Object.entries(metadata);
        const members = candidates?.filter(
            (instance) =>
                (!version || instance.version === version) &&
                tags.every((tag) => instance.tags.includes(tag)) &&
                entries.every(([key, value]) => instance.metadata[key] === value),
        );
        return {
            name,
            members,
            selector: present(
                version && `version ${version}`,
                ...tags.map((tag) => `tag ${tag}`),
                ...pairs(metadata),
            ).join(", "),
        };
    });
    return ({ service, subset, port }) => {
        const { selector, members } = subsets.find(({ name }) => name === subset) ?? {};
        if (service && service !== policy.service) return subset ? { selector } : {};
        const reachable = port ? members?.filter(({ ports }) => ports.some(({ name }) => name === port)) : members;
        return { selector, available: reachable?.length };
    };
}

/**
 * @param {Api<"TrafficPolicy">} policy
 * @param {Api<"ServicePolicy"> | undefined} defaults
 */
function settings({ balancing, hash_header, rules, breaker, ejection, failover_zones, slow_start_ms }, defaults) {
    const limits = Object.entries(breaker ?? {})
        .filter(([, limit]) => limit)
        .map(([name, limit]) => `${limit} ${name.replace("max_", "")}`);
    return facts([
        ["Load balancing", BALANCING[balancing] || (defaults && BALANCING[defaults.balancing]) || "Round robin"],
        ["Hash header", hash_header || undefined],
        ...ruleSettings(rules),
        ["Circuit breaker", limits.join(", ") || undefined],
        [
            "Outlier ejection",
            ejection &&
                (ejection.after_failures < 0
                    ? "off"
                    : `${period(Number(ejection.time_ms) || 10_000)} after ${count(ejection.after_failures || 5, "failure")}`),
        ],
        ["Failover zones", failover_zones.join(", ") || undefined],
        ["Slow start", Number(slow_start_ms) ? period(slow_start_ms) : undefined],
    ]);
}
