import { html, nothing } from "lit";
import { href } from "../../core/router.js";
import { facts, notice } from "../../ui/parts.js";
import { table } from "../../ui/table.js";
import { stateBadge } from "./health.js";
import { card, emptyCard, tags } from "./parts.js";
import { editButton } from "./policies.js";
import { rolloutStatus } from "./rollout.js";

const EXAMPLE = `tls: {mode: mutual}
authorization:
  mode: observe
  allow:
    - {from: [orders], paths: [/charges/*]}`;

/**
 * The callers that a service accepts, and how they are identified.
 * @param {Api<"TrafficPolicy"> | undefined} policy
 * @param {import("./rollout.js").Publication} publication
 */
export function authorizationTab(policy, publication) {
    const none = emptyCard({
        icon: "shield",
        title: "No authorization rules",
        text: "To restrict which services may call this one, add rules like these to its traffic policy.",
        action: html`<pre class="service-output">${EXAMPLE}</pre>
            ${editButton(publication.key, "Add rules")}`,
    });
    return html`${rolloutStatus(publication)} ${policy?.authorization ? rules(policy, policy.authorization) : none}
    ${policy?.tls ? mutualTls(policy.service, policy.tls) : nothing}`;
}

/**
 * @param {Api<"TrafficPolicy">} policy
 * @param {Api<"TrafficAuthorization">} authorization
 */
function rules({ service, health_paths }, { mode, allow }) {
    const observed = mode === "ENFORCEMENT_OBSERVE";
    const rows = allow.map((rule, index) => ({ ...rule, name: `allow[${index}]` }));
    if (health_paths.length) rows.push({ name: "healthPaths", from: [], methods: ["GET"], paths: health_paths });
    const list = table(
        "Allowed callers",
        [
            {
                label: "Caller",
                cell: ({ from }) =>
                    html`<strong
                        >${from.map((name) => (name === "*" ? "Any caller with a certificate" : name)).join(", ") || "Any caller"}</strong
                    >`,
            },
            { label: "Methods", cell: ({ methods }) => tags(methods, "Any") },
            { label: "Paths", cell: ({ paths }) => tags(paths, "Any") },
            { label: "Rule", cell: ({ name }) => html`<code class="muted">${name}</code>` },
        ],
        rows,
        ({ name }) => name,
    );
    const footer = html`<div class="pager">
        <span class="muted">All ${rows.length ? "other " : ""}requests ${observed ? "would be" : "are"} denied.</span>
        <a class="button small" href=${href("services", { service, tab: "explain" })}>Check a caller</a>
    </div>`;
    return html`${observed ? notice("warning", "In observe mode, no request is denied. Sidecars log and count the requests that these rules would deny.") : nothing}
    ${card("Allowed callers", [rows.length ? list : nothing, footer], observed ? stateBadge("warning", "Observe mode") : stateBadge("ok", "Enforced"))}`;
}

/**
 * @param {string} service
 * @param {Api<"TrafficTls">} tls
 */
function mutualTls(service, { mode, names }) {
    const details = facts([
        ["Client certificate", mode === "ENCRYPTION_MUTUAL" ? "Required" : "Optional (permissive mode)"],
        ["Identity of the instances", names.join(", ") || service],
        ["Applied by", "Sidecars, and gRPC servers that use xDS"],
    ]);
    return card("Mutual TLS", html`<div class="card-body service-settings">${details}</div>`);
}
