import { html } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { call } from "../../core/api.js";
import { loadStyles } from "../../core/element.js";
import { person } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href } from "../../core/router.js";
import { View } from "../../core/view.js";
import { empty, loaded, pageHeader, tabs, time } from "../../ui/parts.js";
import { cursorPager, table } from "../../ui/table.js";
import "./request-page.js";
import { stateBadge, summary } from "./request.js";
import "./rules.js";

await loadStyles(new URL("approvals.css", import.meta.url).href);

const TABS = { "": "Open requests", all: "All requests", rules: "Rules" };

/** The Approvals view: change requests and approval rules. Its parameters are `tab`, `start`, and `request` (an id). */
export default class ApprovalsView extends View {
    /** Requests are not events, so no stream reports them. */
    #requests = new Query(
        this,
        () =>
            this.params.request || this.params.tab === "rules"
                ? undefined
                : { namespace: this.namespace, closed: this.params.tab === "all", before_id: this.params.start },
        (request, signal) => call("review/list", request, { signal }),
        { everyMs: 5000 },
    );

    render() {
        const { request, tab = "" } = this.params;
        if (request && !/^[1-9]\d{0,17}$/.test(request)) {
            const action = html`<a class="button" href=${href("approvals")}>Show the open requests</a>`;
            return html`${pageHeader({ title: "Request not found" })}${empty({ icon: "search", title: "The address has no valid request number", action })}`;
        }
        if (request) return keyed(request, html`<store-approvals-request class="stack"></store-approvals-request>`);
        const links = Object.entries(TABS).map(([name, label]) => ({
            label,
            href: href("approvals", { tab: name }),
            current: name === tab,
        }));
        return html`${pageHeader({ title: "Approvals", description: "Changes of configuration that need a second user." })}
        ${tabs("Approvals", links)}
        ${tab === "rules" ? html`<store-approvals-rules class="stack"></store-approvals-rules>` : loaded(this.#requests, (page) => this.#table(page))}`;
    }

    updated() {
        this.showsPage(this.params.request ?? "");
    }

    /** @param {Api<"ReviewListResponse">} page */
    #table({ requests, more }) {
        if (requests.length === 0) {
            const title = this.params.tab ? "No requests" : "No open requests";
            const text = "Where a rule requires approval, a change waits here until another user approves it.";
            return html`<div class="card">${empty({ icon: "check", title, text })}</div>`;
        }
        return html`<div class="card">
            ${table(
                "Change requests",
                [
                    {
                        label: "Request",
                        class: "nowrap",
                        cell: ({ id }) => html`<a href=${href("approvals", { request: id })}>Request ${id}</a>`,
                    },
                    {
                        label: "Change",
                        class: "wide",
                        cell: (row) => html`${summary(row)}<br /><small><bdi>${row.comment}</bdi></small>`,
                    },
                    {
                        label: "Submitted",
                        cell: (row) =>
                            html`<bdi>${person(row.requester, row.requester_name)}</bdi><br /><small
                                    >${time(row.submitted_at_ms)}</small
                                >`,
                    },
                    { label: "State", cell: stateBadge },
                ],
                requests,
                (row) => row.id,
            )}
            ${cursorPager(more ? (requests.at(-1)?.id ?? "") : "")}
        </div>`;
    }
}

customElements.define("store-approvals", ApprovalsView);
