import { html } from "lit";
import { count } from "../../core/format.js";
import { facts } from "../../ui/parts.js";
import { BALANCING, pairs, period, present, ruleSettings } from "./describe.js";
import { card, emptyCard } from "./parts.js";
import { editButton } from "./policies.js";
import { rolloutStatus } from "./rollout.js";
import { ownInstances, routeDiagram, sizeOf } from "./route-diagram.js";

/** @typedef {import("./calls.js").Report} Report */

const EXAMPLE = `timeout: 2s
subsets:
  stable: {version: 1}
  canary: {version: 2}
routes:
  - name: all
    targets:
      - {subset: stable, weight: 95}
      - {subset: canary, weight: 5}
`;

/**
 * The routes and settings of a service's traffic policy.
 * @param {Api<"TrafficPolicy"> | undefined} policy
 * @param {import("./rollout.js").Publication} publication
 * @param {Report | undefined} report
 */
export function trafficTab(policy, publication, report) {
    if (!policy)
        return html`${rolloutStatus(publication)}${emptyCard({
            icon: "branch",
            title: "No traffic policy",
            text: "A policy adds routes, canaries, timeouts and retries. This example sends 5% of the requests to version 2:",
            action: html`<pre class="service-output policy-example">${EXAMPLE}</pre>
                ${editButton(publication.key, "Create a policy")}`,
        })}`;
    const inspect = inspector(policy, report);
    const diagram = routeDiagram(policy.routes, { publication, parent: [], inspect, fallback: ownInstances(inspect) });
    return html`${rolloutStatus(publication)}
    ${card("Routes", diagram, html`<small>The first matching route applies</small>`)}
    ${card("Defaults for all routes", html`<div class="card-body service-settings">${settings(policy, report)}</div>`)}`;
}

/**
 * @param {Api<"TrafficPolicy">} policy
 * @param {Report | undefined} report
 * @returns {import("./route-diagram.js").Context["inspect"]}
 */
function inspector(policy, report) {
    const unnamed = { version: report?.summary?.policy?.default_version, tags: [], metadata: {} };
    return (target) => {
        const named = policy.subsets.find(({ name }) => name === target.subset);
        const own = !target.service || target.service === policy.service;
        const { version, tags, metadata } = named ?? unnamed;
        const selector = present(
            version && `version ${version}`,
            ...tags.map((tag) => `tag ${tag}`),
            ...pairs(metadata),
        );
        return { selector: named || own ? selector.join(", ") : "", available: sizeOf(report?.targets, target) };
    };
}

/**
 * @param {Api<"TrafficPolicy">} policy
 * @param {Report | undefined} report
 */
function settings({ hash_header, rules, breaker, ejection, failover_zones, slow_start_ms }, report) {
    const limits = Object.entries(breaker ?? {})
        .filter(([, limit]) => limit)
        .map(([name, limit]) => `${limit} ${name.replace("max_", "")}`);
    return facts([
        ["Load balancing", report && BALANCING[report.calls.balancing]],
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
