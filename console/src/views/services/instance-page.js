import { html, nothing } from "lit";
import { duration, number, printable } from "../../core/format.js";
import { href, route } from "../../core/router.js";
import { can } from "../../core/session.js";
import { facts, loaded, pageHeader, time } from "../../ui/parts.js";
import { shareCell } from "./calls.js";
import { configuration } from "./clients.js";
import { pairs, weightOf } from "./describe.js";
import { hostDrainNotice, instanceActions } from "./dialogs.js";
import { instanceBadges, statusBadge } from "./health.js";
import { drainReason, hostLink } from "./hosts.js";
import { card, emptyCard, tags } from "./parts.js";
import { instanceKey } from "./registry.js";

/** @typedef {import("./registry.js").Registered} Registered */

/**
 * The instance that the URL names, with its checks and their output.
 * @param {string} service
 * @param {import("./registry.js").Registry} registry
 * @param {import("./calls.js").Report | undefined} report
 */
export function instancePage(service, registry, report) {
    const { namespace, params } = route.value;
    const described = report?.instances.find(({ node, id }) => node === params.node && id === params.id);
    const uses = report?.configuration.filter(({ instances }) => instances.includes(`${params.node}/${params.id}`));
    const state = registry.value?.instances.find(({ instance }) => instanceKey(instance) === instanceKey(params));
    const back = href("services", { service });
    const action = html`<a class="button" href=${back}>Show all instances</a>`;
    return html`${pageHeader({
        title: printable(params.id ?? ""),
        trail: [
            { label: "Services", href: href("services") },
            { label: service, href: back },
        ],
        badges: state && instanceBadges(state),
        actions: state && can("write", "services", namespace, service) ? instanceActions(state) : nothing,
    })}
    ${loaded(registry, () => (state ? [hostDrainNotice(state.node), checks(state), configuration(uses ?? [], false), registration(state, described)] : emptyCard({ icon: "server", title: "This instance is not registered", action })))}`;
}

/** @param {Registered} state */
export function checks(state) {
    const items = [state, ...(state.node ? [state.node] : [])].flatMap((owner) =>
        owner.checks.map(
            ({ name, status, since_ms, output }) =>
                html`<li>
                    <div class="row">
                        ${statusBadge(status)}
                        <h3>${printable(name)}</h3>
                        <small class="check-kind"
                            >${owner === state ? "" : "Check of the node · "}${checkKind(owner.instance, name)}</small
                        >
                        <small>Changed ${time(since_ms)}</small>
                    </div>
                    ${output ? html`<pre class="service-output">${output}</pre>` : nothing}
                </li>`,
        ),
    );
    const none = html`<p class="card-body muted">
        This instance has no checks, so it always counts as passing. To add one, register it with <code>--ttl</code> or
        <code>--check</code>.
    </p>`;
    return card(
        "Health checks",
        items.length
            ? html`<ul class="service-items">
                  ${items}
              </ul>`
            : none,
    );
}

/**
 * @param {Api<"Instance"> | undefined} instance
 * @param {string} name
 */
function checkKind(instance, name) {
    const check = instance?.checks.find((defined) => defined.name === name);
    if (!check) return `Expires after ${duration(instance?.ttl_ms ?? 0)} without a heartbeat`;
    const { reported, alias, http, grpc, tls, interval_ms } = check;
    if (reported)
        return `Reported by the instance${Number(reported.ttl_ms) ? `, expires after ${duration(reported.ttl_ms)}` : ""}`;
    if (alias) return `Alias of ${alias.id || alias.host || "the node"}`;
    const probe = http ? `HTTP ${http.method || "GET"} ${http.path || "/"}` : grpc ? "gRPC" : "TCP";
    return `${probe}${tls ? " over TLS" : ""}, every ${duration(Number(interval_ms) || 10_000)}`;
}

/**
 * @param {Registered} state
 * @param {Api<"DescribedInstance"> | undefined} described
 */
function registration(state, described) {
    const { instance, registered_at_ms, modified_by, from_interface, override, drained_by_node } = state;
    const drainedBy = override?.draining ? "An operator" : drained_by_node ? "Its node" : "The application";
    const details = facts([
        ["Address", printable(instance.address)],
        [
            "Ports",
            tags(instance.ports.map((port) => [...new Set([port.number, port.name, port.protocol])].join(" ").trim())),
        ],
        ["Node", hostLink(instance)],
        ["Zone", instance.zone || undefined],
        ["Region", instance.region || undefined],
        ["Version", printable(instance.version) || undefined],
        ["Weight", `${number(weightOf(instance))}${override?.weight ? ", set by an operator" : ""}`],
        ["Share of the calls", described && shareCell(described)],
        ["Drained by", instance.draining ? html`${drainedBy} ${drainReason(state)}` : undefined],
        ["Lifetime", Number(instance.ttl_ms) ? "Ephemeral" : "Persistent"],
        ["Registered", time(registered_at_ms)],
        ["Last changed by", modified_by || "anonymous"],
        ["API", from_interface || "store.v1"],
    ]);
    return html`${card("Registration", html`<div class="card-body">${details}</div>`)}
        <div class="grid">
            ${card("Tags", html`<div class="card-body">${tags(instance.tags, "None")}</div>`)}
            ${card("Metadata", html`<div class="card-body">${tags(pairs(instance.metadata), "None")}</div>`)}
        </div>`;
}
