import { html, nothing } from "lit";
import { printable } from "../../core/format.js";
import { href } from "../../core/router.js";
import { View } from "../../core/view.js";
import { loaded, pageHeader, time } from "../../ui/parts.js";
import { emptyCard, filteredTable, inNamespace, sectionTabs } from "./parts.js";
import { clientQuery, isRejected, omissions, roleOf, syncBadge } from "./proxies.js";

const NAMESPACES_SHOWN = 20;

/** The xDS clients of the namespace, on all members. */
class ProxyList extends View {
    #clients = clientQuery(this);

    render() {
        return html`${pageHeader({ title: "Proxies", description: "Envoy proxies and gRPC applications that are connected through xDS." })}
        ${sectionTabs("proxies")}
        ${loaded(this.#clients, (response) => html`${omissions(response)}${this.#list(response.clients)}`)}`;
    }

    /** @param {Api<"XdsClient">[]} clients */
    #list(clients) {
        const own = clients.filter(({ namespace }) => (namespace || "default") === this.namespace);
        const others = [...new Set(clients.map(({ namespace }) => namespace || "default"))]
            .filter((ns) => ns !== this.namespace)
            .slice(0, NAMESPACES_SHOWN)
            .map((ns, i) => html`${i ? ", " : ""}<a href=${href("services", { ns, tab: "proxies" })}>${ns}</a>`);
        const none = emptyCard({
            icon: "branch",
            title: "No proxies are connected",
            text: "Generate a bootstrap file, and start Envoy with it.",
            command: `${inNamespace("store xds bootstrap --for envoy")} > envoy.json && envoy -c envoy.json`,
        });
        return html`${own.length ? proxyTable(own) : none}${others.length ? html`<p class="muted">Other namespaces with proxies: ${others}</p>` : nothing}`;
    }
}

/** @param {Api<"XdsClient">[]} clients */
function proxyTable(clients) {
    return filteredTable({
        label: "Proxies",
        items: clients,
        // Several clients can report the same node id, so only the position identifies a row.
        key: (client) => clients.indexOf(client),
        text: ({ node, address, software, gateway, serves, zone, member }) =>
            [node, address, software, gateway, serves, zone, member].join(" "),
        filters: {
            rejected: ["Rejected", ({ kinds }) => kinds.some(isRejected)],
            warning: ["Warning", ({ warnings }) => warnings.length > 0],
        },
        columns: [
            {
                label: "Proxy",
                cell: ({ node, address }) =>
                    html`<a href=${href("services", { proxy: node })}>${printable(node) || "(no id)"}</a><br /><small
                            >${address}</small
                        >`,
            },
            { label: "Configuration", class: "wide unlabelled", cell: stateCell },
            {
                label: "Role",
                cell: (client) =>
                    html`<div>${roleOf(client)}</div>
                        <small>${printable(client.software)}</small>`,
            },
            {
                label: "Connected",
                cell: ({ connected_at_ms, member }) => html`${time(connected_at_ms)}<br /><small>to ${member}</small>`,
            },
        ],
    });
}

/** @param {Api<"XdsClient">} client */
function stateCell({ kinds, warnings }) {
    const rejections = kinds.filter(isRejected).map(({ rejected, refusal }) => rejected.join("; ") || refusal);
    return html`${syncBadge(kinds, warnings)}${[...rejections, ...warnings].slice(0, 2).map((text) => html`<small class="service-excerpt">${text}</small>`)}`;
}

customElements.define("store-proxy-list", ProxyList);
