import { html } from "lit";
import { call } from "../../core/api.js";
import { count, shellQuote } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href } from "../../core/router.js";
import { View } from "../../core/view.js";
import { command, errorNotice, facts, loaded, notice, pageHeader } from "../../ui/parts.js";
import { pager, table } from "../../ui/table.js";
import { loadHistory } from "../config/entry.js";
import { edgeSettings, hostName, hostPort, listenerName, period, ruleSettings, settingLines } from "./describe.js";
import "./explain-form.js";
import { card, emptyCard, inNamespace, pageTabs, selected, tags } from "./parts.js";
import { editButton, entryActions, GATEWAY, refreshOnPublication } from "./policies.js";
import { POLL_MS } from "./registry.js";
import { rolloutStatus } from "./rollout.js";
import { routeDiagram, sizeOf } from "./route-diagram.js";

const TABS = { "": "Routes", settings: "Listeners and security", explain: "Explain" };
const HOSTS_PER_PAGE = 10;

/** One gateway. */
class GatewayPage extends View {
    #key = { group: GATEWAY, name: this.params.gateway ?? "" };

    #gateway = new Query(
        this,
        () => this.namespace,
        async (namespace, signal) => {
            const [{ gateways }, history] = await Promise.all([
                call("gateway/get", { namespace, gateway: this.#key.name }, { signal }),
                loadHistory({ namespace, key: this.#key, limit: 1 }, signal),
            ]);
            const { spec, problem, version = "0", revision = "0" } = gateways.at(0) ?? {};
            return { spec, problem, publication: { key: this.#key, version, revision, history } };
        },
    );

    #targets = new Query(
        this,
        () => {
            const { spec, problem, publication } = this.#gateway.value ?? {};
            return spec && !problem && !this.params.tab ? [this.namespace, publication?.version] : undefined;
        },
        ([namespace], signal) => call("gateway/explain", { namespace, gateway: this.#key.name }, { signal }),
        { everyMs: POLL_MS, keep: true },
    );

    constructor() {
        super();
        refreshOnPublication(this, this.#gateway);
    }

    render() {
        const current = this.#gateway.value?.spec;
        return html`${pageHeader({
            title: this.#key.name,
            trail: [{ label: "Gateways", href: href("services", { tab: "gateways" }) }],
            badges: current && tags(current.listeners.map(listenerName), "", 4),
            actions: current && entryActions(this.#key, "gateway"),
        })}
        ${loaded(this.#gateway, ({ spec, problem, publication }) => {
            if (problem) return notice("error", `The stored entry is not a valid gateway: ${problem}`);
            if (spec)
                return html`${pageTabs("Gateway", TABS, { gateway: spec.gateway })}${this.#tab(spec, publication)}`;
            return html`${rolloutStatus(publication)}${emptyCard({ icon: "globe", title: "This gateway is not published", action: editButton(this.#key, "Create it") })}`;
        })}`;
    }

    /**
     * @param {Api<"GatewaySpec">} spec
     * @param {import("./rollout.js").Publication} publication
     */
    #tab(spec, publication) {
        const tab = selected("tab", TABS);
        if (tab === "explain") return html`<store-explain .gateway=${spec}></store-explain>`;
        if (tab === "settings") return html`${listeners(spec)}${issuers(spec)}${defaults(spec)}${bootstrap(spec)}`;
        const { rows, controls } = pager([...spec.hosts.entries()], HOSTS_PER_PAGE);
        const fallback = { share: 100, title: "Response 404" };
        const hosts = rows.map(([index, host]) => {
            const effective = {
                jwt: host.jwt.length ? host.jwt : spec.jwt,
                cors: host.cors ?? spec.cors,
                rate_limits: [...spec.rate_limits, ...host.rate_limits],
                max_request_size: host.max_request_size,
            };
            return card(
                host.names.map(hostName).join(", "),
                routeDiagram(host.routes, {
                    publication,
                    parent: [["hosts", index]],
                    inspect: (target, namespace) => ({
                        available: sizeOf(this.#targets.value?.targets, target, namespace),
                    }),
                    fallback,
                }),
                tags(
                    settingLines([
                        ...edgeSettings(effective),
                        ...ruleSettings(host),
                        ["Certificate", host.certificate],
                    ]),
                    "",
                ),
            );
        });
        return html`${rolloutStatus(publication)}${errorNotice(this.#targets.error)}${hosts}${controls}`;
    }
}

/** @param {Api<"GatewaySpec">} spec */
function listeners(spec) {
    const certificates = [...new Set(spec.hosts.map((host) => host.certificate || spec.certificate))];
    const list = table(
        "Listeners",
        [
            {
                label: "Address",
                cell: ({ address, port }) => html`<strong>${hostPort(address || "0.0.0.0", port)}</strong>`,
            },
            { label: "Protocol", cell: ({ protocol }) => (protocol || "http").toUpperCase() },
            {
                label: "Action",
                cell: ({ redirect_to_https, redirect_port }) =>
                    redirect_to_https
                        ? `Redirects to HTTPS${redirect_port ? ` on port ${redirect_port}` : ""}`
                        : `Serves ${count(spec.hosts.length, "host")}`,
            },
            { label: "Certificates", cell: ({ protocol }) => tags(protocol === "https" ? certificates : []) },
        ],
        spec.listeners,
        listenerName,
    );
    return card("Listeners", list);
}

/** @param {Api<"GatewaySpec">} spec */
function issuers(spec) {
    const list = table(
        "JWT issuers",
        [
            {
                label: "Issuer",
                cell: ({ name, issuer }) => html`<strong>${name}</strong><br /><small>${issuer}</small>`,
            },
            { label: "Audiences", cell: ({ audiences }) => tags(audiences) },
            {
                label: "Passed to services",
                cell: ({ claim_headers, forward_token }) =>
                    tags([
                        ...Object.entries(claim_headers).map((pair) => pair.join(" as ")),
                        ...(forward_token ? ["the token"] : []),
                    ]),
            },
            {
                label: "Public keys",
                class: "wide",
                cell: ({ jwks_url }) => jwks_url || "Part of the gateway's definition",
            },
        ],
        spec.issuers,
        ({ name }) => name,
    );
    const none = html`<p class="card-body muted">
        Requests need no token. To require one, add <code>issuers</code> and <code>jwt</code> to the gateway.
    </p>`;
    return card("JWT issuers", spec.issuers.length ? list : none);
}

/** @param {Api<"GatewaySpec">} spec */
function defaults(spec) {
    const details = facts([
        ...edgeSettings({ max_request_size: "0", ...spec }),
        ["Request idle timeout", period(spec.idle_timeout_ms ?? 300_000)],
        ["Connection idle timeout", period(spec.connection_idle_timeout_ms ?? 3_600_000)],
        ["Trusted X-Forwarded-For hops", spec.trusted_hops],
        ["Escaped slashes in paths", spec.allow_escaped_slashes ? "Forwarded" : "Refused"],
        ["Identity", spec.identity || spec.gateway],
    ]);
    return card("Defaults for all hosts", html`<div class="card-body service-settings">${details}</div>`);
}

/** @param {Api<"GatewaySpec">} spec */
function bootstrap({ gateway }) {
    const generate = inNamespace(`store xds bootstrap --for envoy --gateway ${shellQuote(gateway)}`);
    return card(
        "Run this gateway",
        html`<div class="card-body">${command(`${generate} > envoy.json && envoy -c envoy.json`)}</div>`,
    );
}

customElements.define("store-gateway-page", GatewayPage);
