// The state of xDS clients: Envoy proxies and proxyless gRPC applications.
import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { number, printable } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href } from "../../core/router.js";
import { notice } from "../../ui/parts.js";
import { stateBadge } from "./health.js";

/** Connections are not in the log, so they cannot be watched. */
const POLL_MS = 2000;
const MAX_CLIENTS = 10_000;

/**
 * @param {import("lit").ReactiveElement} host
 * @param {string} [node] omitted for all clients
 */
export function clientQuery(host, node) {
    return new Query(
        host,
        () => ({ node, limit: MAX_CLIENTS }),
        (request, signal) => call("xds/list-clients", request, { signal }),
        { everyMs: POLL_MS },
    );
}

/**
 * Says which clients are missing from a response.
 * @param {Api<"ListXdsClientsResponse">} response
 */
export function omissions({ silent_members, more, clients }) {
    return html`${silent_members.length ? notice("warning", `No response from ${silent_members.join(", ")}. The proxies that are connected there are not shown.`) : nothing}
    ${more ? notice("info", `Only the first ${number(clients.length)} proxies of the cluster were loaded.`) : nothing}`;
}

/** @param {Api<"XdsClientKind">} kind */
export function isRejected({ refusal, rejected }) {
    return refusal !== "" || rejected.length > 0;
}

/**
 * @param {Api<"XdsClientKind">[]} kinds
 * @param {string[]} [warnings]
 */
export function syncBadge(kinds, warnings = []) {
    if (kinds.some(isRejected)) return stateBadge("error", "Rejected");
    if (warnings.length) return stateBadge("warning", "Warning");
    const pending = kinds.some((kind) => Number(kind.acknowledged_revision) < Number(kind.sent_revision));
    return pending ? stateBadge("info", "Pending") : stateBadge("ok", "In sync");
}

/** @param {Api<"XdsClient">} client */
export function roleOf({ namespace: ns, gateway, serves, software }) {
    const grpc = /^grpc/i.test(software);
    if (gateway) return html`<a href=${href("services", { ns, gateway })}>Gateway ${printable(gateway)}</a>`;
    if (serves)
        return html`<a href=${href("services", { ns, service: serves })}
            >${grpc ? "Server" : "Sidecar"} of ${printable(serves)}</a
        >`;
    return grpc ? "gRPC client" : "Outbound proxy";
}
