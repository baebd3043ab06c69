import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { Query } from "../../core/query.js";
import { href } from "../../core/router.js";
import { View } from "../../core/view.js";
import { icon } from "../../ui/icons.js";
import { badge, loaded, notice, pageHeader } from "../../ui/parts.js";
import { loadHistory } from "../config/entry.js";
import { authorizationTab } from "./authorization-tab.js";
import { callNotices } from "./calls.js";
import { deleteService } from "./dialogs.js";
import "./explain-form.js";
import { serviceBadge, stateBadge } from "./health.js";
import { instancePage } from "./instance-page.js";
import { instancesTab } from "./instances-tab.js";
import { pageTabs, selected } from "./parts.js";
import { entryActions, mayAccess, refreshOnPublication, TRAFFIC } from "./policies.js";
import { Registry, reportQuery } from "./registry.js";
import { trafficTab } from "./traffic-tab.js";

const TABS = { "": "Instances", traffic: "Traffic", authorization: "Authorization", explain: "Explain" };

/** The description of a larger service is too large to load at every change, so it is only polled. */
const LIVE_SHARES = 1000;

/** One service, or one of its instances. */
class ServicePage extends View {
    #service = this.params.service ?? "";
    #key = { group: TRAFFIC, name: this.#service };
    #report = reportQuery(this, this.#service);
    #registry = new Registry(
        this,
        () => ({ service: this.#service }),
        ({ instances }) => instances.length <= LIVE_SHARES && this.#report.refresh(),
    );
    #policy = new Query(
        this,
        () => (mayAccess("read", this.#key) ? this.namespace : undefined),
        async (namespace, signal) => {
            const [{ policies }, history] = await Promise.all([
                call("traffic/get", { namespace, service: this.#service }, { signal }),
                loadHistory({ namespace, key: this.#key, limit: 1 }, signal),
            ]);
            const { policy, version = "0", revision = "0" } = policies.at(0) ?? {};
            return { policy, publication: { key: this.#key, version, revision, history } };
        },
    );

    constructor() {
        super();
        refreshOnPublication(this, { refresh: () => [this.#policy, this.#report].forEach((query) => query.refresh()) });
    }

    render() {
        const service = this.#service;
        if (this.params.id) return instancePage(service, this.#registry, this.#report.value);
        const report = this.#report.value;
        const summary = this.#registry.value?.services.get(service);
        const tab = selected("tab", TABS);
        return html`${pageHeader({
            title: service,
            trail: [{ label: "Services", href: href("services") }],
            badges: report ? badges(report) : summary && serviceBadge(summary),
            actions: tab
                ? this.#policy.value?.policy && entryActions(this.#key, "policy")
                : this.#deleteButton(summary),
        })}
        ${mayAccess("read", this.#key) || tab ? pageTabs("Service", TABS, { service }) : nothing}
        ${report?.summary ? callNotices(report.calls) : nothing} ${this.#tab(tab)}`;
    }

    /** @param {Api<"ServiceSummary"> | undefined} summary */
    #deleteButton(summary) {
        if (summary?.instances !== 0 || !this.can("manage", "services", this.#service)) return nothing;
        return html`<button class="danger" @click=${() => deleteService(this.#service)}>
            ${icon("trash")}Delete service
        </button>`;
    }

    /** @param {string} tab */
    #tab(tab) {
        if (!tab) return instancesTab(this.#service, this.#registry, this.#report);
        if (!mayAccess("read", this.#key))
            return notice("info", "Your role may not read the traffic policy of this service.");
        if (tab === "explain") return html`<store-explain></store-explain>`;
        return loaded(this.#policy, ({ policy, publication }) =>
            tab === "traffic"
                ? trafficTab(policy, publication, this.#report.value)
                : authorizationTab(policy, publication),
        );
    }
}

/** @param {import("./calls.js").Report} report */
function badges({ summary, calls, alternatives }) {
    if (!summary) return alternatives.length ? badge("neutral", "Copy only") : serviceBadge(undefined);
    const failing = calls.failing_percent
        ? stateBadge("error", calls.failing_percent < 100 ? "Some calls fail" : "Calls fail")
        : nothing;
    // The summary has the failover that the leader has stored, which follows the real one.
    return [serviceBadge({ ...summary, failover: calls.failover }), failing];
}

customElements.define("store-service-page", ServicePage);
