import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { Query } from "../../core/query.js";
import { href } from "../../core/router.js";
import { View } from "../../core/view.js";
import { icon } from "../../ui/icons.js";
import { loaded, notice, pageHeader } from "../../ui/parts.js";
import { loadHistory } from "../config/entry.js";
import { authorizationTab } from "./authorization-tab.js";
import { deleteService } from "./dialogs.js";
import "./explain-form.js";
import { serviceBadge } from "./health.js";
import { instancePage } from "./instance-page.js";
import { instancesTab } from "./instances-tab.js";
import { pageTabs, selected } from "./parts.js";
import { entryActions, mayAccess, refreshOnPublication, TRAFFIC } from "./policies.js";
import { Registry } from "./registry.js";
import { trafficTab } from "./traffic-tab.js";

const TABS = { "": "Instances", traffic: "Traffic", authorization: "Authorization", explain: "Explain" };

const PROTECTED =
    "Too few instances are healthy, so the service is protected: critical instances also get requests until enough have recovered.";

/** One service, or one of its instances. */
class ServicePage extends View {
    #service = this.params.service ?? "";
    #key = { group: TRAFFIC, name: this.#service };
    #registry = new Registry(this, () => ({ service: this.#service }));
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
        refreshOnPublication(this, this.#policy);
    }

    render() {
        const service = this.#service;
        if (this.params.id) return instancePage(service, this.#registry);
        const summary = this.#registry.value?.services.get(service);
        const tab = selected("tab", TABS);
        return html`${pageHeader({
            title: service,
            trail: [{ label: "Services", href: href("services") }],
            badges: this.#registry.value && serviceBadge(summary),
            actions: tab
                ? this.#policy.value?.policy && entryActions(this.#key, "policy")
                : this.#deleteButton(summary),
        })}
        ${mayAccess("read", this.#key) || tab ? pageTabs("Service", TABS, { service }) : nothing}
        ${summary?.protected ? notice("warning", PROTECTED) : nothing} ${failoverNotice(summary)}
        ${this.#tab(tab, summary)}`;
    }

    /** @param {Api<"ServiceSummary"> | undefined} summary */
    #deleteButton(summary) {
        if (summary?.instances !== 0 || !this.can("manage", "services", this.#service)) return nothing;
        return html`<button class="danger" @click=${() => deleteService(this.#service)}>
            ${icon("trash")}Delete service
        </button>`;
    }

    /**
     * @param {string} tab
     * @param {Api<"ServiceSummary"> | undefined} summary
     */
    #tab(tab, summary) {
        if (!tab)
            return loaded(this.#registry, ({ instances }) => instancesTab(this.#service, instances, Boolean(summary)));
        if (!mayAccess("read", this.#key))
            return notice("info", "Your role may not read the traffic policy of this service.");
        if (tab === "explain") return html`<store-explain></store-explain>`;
        return loaded(this.#policy, ({ policy, publication }) =>
            tab === "traffic"
                ? trafficTab(policy, publication, this.#registry.value?.instances, summary?.policy)
                : authorizationTab(policy, publication),
        );
    }
}

/** @param {Api<"ServiceSummary"> | undefined} summary */
function failoverNotice(summary) {
    const { failover = [], standby_for = [] } = summary?.policy ?? {};
    const current = summary?.failover?.target;
    const sentences = [
        current ? `Callers now get the instances of ${current}.` : "",
        failover.length ? `This service fails over to ${failover.join(", ")}.` : "",
        standby_for.length ? `This service is the standby of ${standby_for.join(", ")}.` : "",
    ].filter(Boolean);
    return sentences.length ? notice(current ? "warning" : "info", sentences.join(" ")) : nothing;
}

customElements.define("store-service-page", ServicePage);
