import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { Query } from "../../core/query.js";
import { href } from "../../core/router.js";
import { View } from "../../core/view.js";
import { icon } from "../../ui/icons.js";
import { errorNotice, loaded, pageHeader } from "../../ui/parts.js";
import { hostName, listenerName } from "./describe.js";
import { stateBadge } from "./health.js";
import { emptyCard, filteredTable, inNamespace, sectionTabs, tags } from "./parts.js";
import { GATEWAY, mayAccess, readableGateways, refreshOnPublication } from "./policies.js";
import { POLL_MS } from "./registry.js";

/** The most gateways in one request for the rollout status. */
const BATCH = 64;

/**
 * @param {{namespace: string}} request
 * @param {AbortSignal} signal
 */
async function loadGateways({ namespace }, signal) {
    const names =
        readableGateways() === "all"
            ? [""]
            : (await call("config/browse", { namespace, group: GATEWAY }, { signal })).entries.map(
                  ({ entry }) => entry?.key?.name,
              );
    const pages = await Promise.all(names.map((gateway) => call("gateway/get", { namespace, gateway }, { signal })));
    return { gateways: pages.flatMap((page) => page.gateways) };
}

/**
 * The gateways whose current version a proxy has rejected. A response has only the sum for its gateways, so those of a batch with a
 * rejection are asked for one by one.
 * @param {{namespace: string, names: string[]}} request
 * @param {AbortSignal} signal
 */
async function loadRejected({ namespace, names }, signal) {
    /** @param {string[]} gateways */
    const isRejected = async (gateways) =>
        (await call("xds/rollout", { namespace, gateways }, { signal })).rejected > 0;
    /** @type {Set<string>} */
    const rejected = new Set();
    for (let start = 0; start < names.length; start += BATCH) {
        const batch = names.slice(start, start + BATCH);
        for (const name of (await isRejected(batch)) ? batch : []) if (await isRejected([name])) rejected.add(name);
    }
    return rejected;
}

/** The gateways of the namespace that the user may read. */
class GatewayList extends View {
    #gateways = new Query(this, () => ({ namespace: this.namespace }), loadGateways);
    #rejected = new Query(
        this,
        () => {
            const names = this.#gateways.value?.gateways.map(({ spec }) => spec?.gateway ?? "");
            return names && { namespace: this.namespace, names };
        },
        loadRejected,
        { everyMs: POLL_MS, keep: true },
    );

    constructor() {
        super();
        refreshOnPublication(this, this.#gateways);
    }

    render() {
        const writable = mayAccess("write", { group: GATEWAY, name: "" });
        const create = html`<a class="button primary" href=${href("config", { tab: "new", group: GATEWAY })}
            >${icon("plus")}New gateway</a
        >`;
        const none = emptyCard({
            icon: "globe",
            title: "No gateways yet",
            text: `A gateway runs Envoy at the edge, with TLS, JWT authentication and rate limits.${writable ? " Choose New gateway, or publish a file." : ""}`,
            command: writable ? inNamespace("store gateway apply -f gateway.yaml") : undefined,
        });
        return html`${pageHeader({ title: "Gateways", description: "Entry points that route outside requests to services.", actions: writable ? create : nothing })}
        ${sectionTabs("gateways")} ${errorNotice(this.#rejected.error)}
        ${loaded(this.#gateways, ({ gateways }) => (gateways.length ? gatewayTable(gateways, this.#rejected.value) : none))}`;
    }
}

/**
 * @param {Api<"GatewayVersion">[]} gateways
 * @param {Set<string> | undefined} rejected
 */
function gatewayTable(gateways, rejected) {
    const items = gateways.map(({ spec, version, problem }) => {
        const { gateway, listeners, hosts } = /** @type {Api<"GatewaySpec">} */ (spec);
        const routes = hosts.flatMap((host) => host.routes);
        const services = [...new Set(routes.flatMap(({ targets }) => targets.map(({ service }) => service)))];
        return {
            gateway,
            version,
            problem,
            services,
            listeners: listeners.map(listenerName),
            hosts: hosts.flatMap(({ names }) => names.map(hostName)),
        };
    });
    return filteredTable({
        label: "Gateways",
        items,
        key: ({ gateway }) => gateway,
        text: ({ gateway, listeners, hosts, services }) => [gateway, ...listeners, ...hosts, ...services].join(" "),
        columns: [
            {
                label: "Gateway",
                cell: ({ gateway, problem }) =>
                    html`<a href=${href("services", { gateway })}>${gateway}</a>
                        ${problem ? stateBadge("error", "Invalid") : nothing}
                        ${rejected?.has(gateway) ? stateBadge("error", "Rejected by a proxy") : nothing}`,
            },
            { label: "Listeners", cell: ({ listeners }) => tags(listeners, "–", 4) },
            { label: "Hosts", cell: ({ hosts }) => tags(hosts, "–", 4) },
            { label: "Services", cell: ({ services }) => tags(services, "–", 4) },
            { label: "Version", class: "number", cell: ({ version }) => version },
        ],
    });
}

customElements.define("store-gateway-list", GatewayList);
