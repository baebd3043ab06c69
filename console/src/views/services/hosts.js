// The registry by host. The API calls a host a node, and keeps its optional record as an instance of a reserved service.
import { html, nothing } from "lit";
import { printable } from "../../core/format.js";
import { href } from "../../core/router.js";
import { addressOf, pairs } from "./describe.js";
import { compareNames, NODES } from "./registry.js";

/** @typedef {import("./registry.js").Registered} Registered */
/** @typedef {{name: string, record?: Registered, instances: Registered[]}} Host */

/** The metadata entry in which Consul's maintenance mode keeps its reason. */
export const DRAIN_REASON = "consul-maintenance-reason";

/** @param {Api<"Instance">} instance */
function hostName({ host, node }) {
    return (host || node).toLowerCase();
}

/** @param {Api<"Instance">} instance */
export function hostLink(instance) {
    return html`<a href=${href("services", { host: hostName(instance) })}>${printable(instance.node)}</a>`;
}

/**
 * The text by which a search finds where an instance runs.
 * @param {Registered} state
 */
export function whereabouts({ instance, node }) {
    const addresses = instance.ports.map((port) => addressOf({ ...instance, ports: [port] }));
    return [instance.node, instance.host, instance.address, ...addresses, node?.instance?.address ?? ""].join(" ");
}

/**
 * The text by which a search finds an instance.
 * @param {Registered} state
 */
export function searchText(state) {
    const { id, service, version, zone, region, tags, metadata } = state.instance;
    return [id, service, whereabouts(state), version, zone, region, ...tags, ...pairs(metadata)].join(" ");
}

/** @param {Registered[]} states instances and records of hosts */
export function byHost(states) {
    /** @type {Map<string, Host>} */
    const hosts = new Map();
    for (const state of states) {
        const name = hostName(state.instance);
        const host = hosts.get(name) ?? { name, instances: [] };
        hosts.set(name, host);
        if (state.instance.service === NODES) host.record = state;
        else host.instances.push(state);
        // A role that may not read the records of hosts still gets them with its instances.
        host.record ??= /** @type {Registered | undefined} */ (state.node);
    }
    return [...hosts.values()].sort((a, b) => compareNames(a.name, b.name));
}

/** @param {Api<"InstanceState"> | undefined} state of an instance or a host */
export function drainReason(state) {
    const { instance } = (state?.drained_by_node ? state.node : state) ?? {};
    const reason = instance?.draining && instance.metadata[DRAIN_REASON];
    return reason ? html`<small class="service-excerpt" title=${reason}>Reason: <bdi>${reason}</bdi></small>` : nothing;
}
