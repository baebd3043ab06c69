import { html, nothing } from "lit";
import { ApiError } from "../../core/api.js";
import { loadStyles } from "../../core/element.js";
import { number } from "../../core/format.js";
import { href } from "../../core/router.js";
import { can } from "../../core/session.js";
import { View } from "../../core/view.js";
import { empty, loaded, pageHeader } from "../../ui/parts.js";
import { EventFeed, readableKinds } from "../events/feed.js";
import { eventList, noEvents } from "../events/list.js";
import { ClusterStatus } from "./cluster-status.js";
import { Counts } from "./counts.js";
import { members } from "./members.js";
import { deleteNamespace, mayDeleteNamespace } from "./namespace-deletion.js";
import { Regions } from "./regions.js";
import { periodChoice, requestCharts } from "./requests.js";
import { unknownVerdict, verdict } from "./verdict.js";

await loadStyles(import.meta.resolve("./overview.css"));

const RECENT_CHANGES = 8;

/** The Overview view: the health of the cluster, and the contents and latest changes of the namespace. */
export default class OverviewView extends View {
    #cluster = new ClusterStatus(this);
    #counts = new Counts(this);
    #regions = new Regions(this, () => this.#cluster.query.value);
    #changes = new EventFeed(
        this,
        () => this.#selection(),
        RECENT_CHANGES,
        (events) => this.#counts.changed(events),
    );

    #selection() {
        const kinds = readableKinds(this.namespace).map((kind) => kind.kind);
        return kinds.length ? { namespace: this.namespace, filter: { kinds } } : undefined;
    }

    render() {
        const { query } = this.#cluster;
        const cluster = query.value;
        const remove = html`<button class="danger" @click=${() => deleteNamespace(this.namespace)}>
            Delete namespace
        </button>`;
        const actions = [
            can("read", "cluster") ? periodChoice() : nothing,
            mayDeleteNamespace(this.namespace) ? remove : nothing,
        ];
        const description = html`The health of the cluster, and the contents of the namespace
            <strong>${this.namespace}</strong>.`;
        return html`${pageHeader({ title: "Overview", description, actions })} ${this.#verdict()}
        ${this.#counts.render()}
        ${cluster && can("read", "cluster") ? requestCharts(cluster, this.#cluster.samples) : nothing}
        ${cluster ? this.#members(cluster) : nothing} ${this.#regions.render()}
        ${this.#selection() ? this.#recentChanges() : nothing}`;
    }

    #verdict() {
        const { query } = this.#cluster;
        if (query.stopped || (query.error instanceof ApiError && query.error.temporary)) return unknownVerdict();
        if (query.error instanceof ApiError && query.error.code === "PERMISSION_DENIED") {
            const text = "Ask an administrator for a role, such as reader.";
            return html`<div class="card">
                ${empty({ icon: "shield", title: "You have no permissions yet", text })}
            </div>`;
        }
        return loaded(query, (cluster) => verdict(cluster.members, this.#cluster.recent()));
    }

    /** @param {Api<"ClusterStatusResponse">} cluster */
    #members(cluster) {
        const { revision = 0, raft_term: term = 0 } = cluster.header ?? {};
        return html`<section class="card members" aria-label="Members">
            <div class="card-header">
                <h2>Members</h2>
                <small>Revision ${number(revision)} · term ${number(term)}</small>
            </div>
            ${members(cluster, () => this.#cluster.query.refresh())}
        </section>`;
    }

    #recentChanges() {
        return html`<section class="card" aria-label="Recent changes">
            <div class="card-header">
                <h2>Recent changes</h2>
                <a class="button small" href=${href("events")}>All events</a>
            </div>
            ${loaded(this.#changes, ({ events }) => (events.length ? eventList("Recent changes", events) : noEvents(this)))}
        </section>`;
    }
}

customElements.define("store-overview", OverviewView);
