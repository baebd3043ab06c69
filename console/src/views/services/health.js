// The health of checks, instances and services.
import { html, nothing } from "lit";
import { number } from "../../core/format.js";
import { icon } from "../../ui/icons.js";
import { badge } from "../../ui/parts.js";
import { placeName } from "./describe.js";

/** @typedef {import("./registry.js").Registered} Registered */

const STATES = /** @type {const} */ (["passing", "warning", "critical"]);

/**
 * @param {"ok" | "warning" | "error" | "info"} tone
 * @param {string} text
 */
export function stateBadge(tone, text) {
    return badge(tone, html`${icon(tone)}${text}`);
}

/** @param {Api<"HealthStatus">} status */
export function statusBadge(status) {
    if (status === "HEALTH_STATUS_PASSING") return stateBadge("ok", "Passing");
    return status === "HEALTH_STATUS_WARNING" ? stateBadge("warning", "Warning") : stateBadge("error", "Critical");
}

/** @param {Registered} state */
export function instanceBadges({ status, instance, drained_by_node }) {
    const draining = badge("neutral", html`${icon("pause")}${drained_by_node ? "Node draining" : "Draining"}`);
    return html`${statusBadge(status)} ${instance.draining ? draining : nothing}`;
}

/**
 * Where the callers of a service are sent during a failover, and otherwise the worst status among its instances.
 * @param {Api<"ServiceSummary"> | undefined} summary
 */
export function serviceBadge(summary) {
    if (summary?.failover) {
        const { target, evacuation, subsets_only } = summary.failover;
        const state = evacuation ? "evacuated" : "failing over";
        const text = `${subsets_only ? "partly " : ""}${state} to ${placeName(target)}`;
        return stateBadge("warning", text.charAt(0).toUpperCase() + text.slice(1));
    }
    if (!summary?.instances) return badge("neutral", "No instances");
    if (summary.draining === summary.instances) return stateBadge("warning", "All draining");
    return statusBadge(`HEALTH_STATUS_${summary.critical ? "CRITICAL" : summary.warning ? "WARNING" : "PASSING"}`);
}

/** @param {Api<"ServiceSummary">} summary */
export function healthBar(summary) {
    const present = STATES.filter((state) => summary[state]);
    const counts = present.map((state) => `${number(summary[state])} ${state}`).join(", ");
    return html`<div class="health-summary">
        <span class="health-bar"
            >${present.map((state) => html`<span class=${state} .style=${`flex-grow: ${summary[state]}`}></span>`)}</span
        >
        <span class="muted">${counts}${summary.draining ? ` (${number(summary.draining)} draining)` : ""}</span>
    </div>`;
}
