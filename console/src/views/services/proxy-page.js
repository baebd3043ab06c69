import { html, nothing } from "lit";
import { number, printable, shellQuote } from "../../core/format.js";
import { href } from "../../core/router.js";
import { View } from "../../core/view.js";
import { command, facts, loaded, notice, pageHeader, time } from "../../ui/parts.js";
import { pager, table } from "../../ui/table.js";
import { card, emptyCard } from "./parts.js";
import { clientQuery, isRejected, omissions, roleOf, syncBadge } from "./proxies.js";

const CONNECTIONS_PER_PAGE = 5;

/** The connections of the xDS clients with one node id: what they rejected, their warnings and their resources. */
class ProxyPage extends View {
    #node = this.params.proxy ?? "";
    #clients = clientQuery(this, this.#node);

    render() {
        const clients = this.#clients.value?.clients ?? [];
        const { rows, controls } = pager(clients, CONNECTIONS_PER_PAGE);
        const dump = html`<div class="card-body">${command(`store xds dump ${shellQuote(this.#node)}`)}</div>`;
        const content = clients.length
            ? html`${rows.map(connection)}${controls}${card("Print the resources that it was sent", dump)}`
            : emptyCard({ icon: "branch", title: "This proxy is not connected" });
        return html`${pageHeader({
            title: printable(this.#node),
            trail: [{ label: "Proxies", href: href("services", { tab: "proxies" }) }],
            badges: clients.length
                ? syncBadge(
                      clients.flatMap(({ kinds }) => kinds),
                      clients.flatMap(({ warnings }) => warnings),
                  )
                : nothing,
        })}
        ${loaded(this.#clients, (response) => html`${omissions(response)}${content}`)}`;
    }
}

/** @param {Api<"XdsClient">} client */
function connection(client) {
    const details = facts([
        ["Role", roleOf(client)],
        ["Software", printable(client.software) || undefined],
        ["Address", client.address],
        ["Inbound", client.inbound.join(", ") || undefined],
        ["Metrics", client.metrics || undefined],
        ["Namespace", client.namespace],
        ["Zone", printable(client.zone) || undefined],
        ["User", client.principal || "anonymous"],
        ["Protocol", client.delta ? "Delta xDS" : "State-of-the-world xDS"],
        ["Member", client.member],
        ["Connected", time(client.connected_at_ms)],
    ]);
    const resources = table(
        "Resources",
        [
            { label: "Type", cell: ({ kind }) => html`<strong>${kind}</strong>` },
            { label: "State", cell: (kind) => syncBadge([kind]) },
            { label: "Resources", class: "number", cell: (kind) => number(kind.resources) },
            { label: "Sent revision", class: "number", cell: (kind) => kind.sent_revision },
            { label: "Accepted revision", class: "number", cell: (kind) => kind.acknowledged_revision },
        ],
        client.kinds,
        ({ kind }) => kind,
    );
    return html`${client.kinds.filter(isRejected).map(rejection)}
    ${client.warnings.map((warning) => notice("warning", html`<strong>${printable(client.node)}:</strong> ${warning}`))}
    ${card("Connection", html`<div class="card-body">${details}</div>`)} ${card("Resources", resources)}`;
}

/** @param {Api<"XdsClientKind">} subscription */
function rejection({ kind, rejected, refusal }) {
    return notice(
        "error",
        html`<strong>Rejected: ${rejected.join("; ") || kind}</strong>
            <pre>${refusal}</pre>`,
    );
}

customElements.define("store-proxy-page", ProxyPage);
