import { html, nothing } from "lit";
import { person } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href } from "../../core/router.js";
import { icon } from "../../ui/icons.js";
import { badge, empty, errorNotice, loaded, notice, pageHeader, tabs } from "../../ui/parts.js";
import { loadOpenRequests, summary, targetName } from "../approvals/request.js";
import { deleteEntry, editDetails } from "./actions.js";
import "./content-tab.js";
import { findDraft } from "./drafts.js";
import { EntryPart } from "./entry-part.js";
import { entryHref, loadHistory, PROXY_GROUPS } from "./entry.js";
import "./history-tab.js";
import "./references-tab.js";
import "./rollout-tab.js";
import "./schema-tab.js";
import { secretBadge } from "./secret.js";

/** @typedef {EntryPart["history"]} History */

const TABS = { "": "Content", history: "History", rollout: "Rollout", references: "References", schema: "Schema" };

/** The read view of an entry: its header and its tabs. */
class EntryPage extends EntryPart {
    static properties = { changes: {} };

    #history = new Query(
        this,
        () => this.target,
        (target, signal) => loadHistory({ ...target, limit: 50 }, signal),
        { everyMs: 5000 },
    );

    #requests = new Query(this, () => this.namespace, loadOpenRequests, { everyMs: 10_000 });

    /** @param {import("lit").PropertyValues} changed */
    updated(changed) {
        if (changed.get("changes") !== undefined) for (const query of [this.#history, this.#requests]) query.refresh();
    }

    render() {
        const history = this.#history.value;
        const { group, name } = this.key;
        const trail = [
            { label: "Configuration", href: href("config") },
            { label: group, href: href("config", { q: `${group}/` }) },
        ];
        return html`${pageHeader({ title: name, trail, badges: history && badges(history), actions: history?.versions.length ? this.#actions(history) : nothing })}
        ${errorNotice(this.failure)} ${this.#openRequests()}
        ${loaded(this.#history, (value) => (value.versions.length ? this.#tabs(value) : this.#missing()))}`;
    }

    /** @param {History} history */
    #actions({ newest_version: newest, gray, versions }) {
        const { group, name } = this.key;
        const service = group === "store.traffic" && this.can("read", "services", name);
        const remove = this.handler(() => deleteEntry(this.target));
        const details = html`<button @click=${this.handler(() => editDetails(this.target))}>
            Description and labels
        </button>`;
        return html`${service ? html`<a class="button" href=${href("services", { service: name })}>Open service</a>` : nothing}
        ${this.writable && newest !== "0" && !gray ? html`<button class="danger" @click=${remove}>${icon("trash")}Delete</button>` : nothing}
        ${this.writable && newest !== "0" && !gray && versions[0].secret ? details : nothing}
        ${this.writable ? html`<a class="button primary" href=${entryHref(this.key, { tab: "edit" })}>${icon("edit")}Edit</a>` : nothing}`;
    }

    #openRequests() {
        return this.#requests.value
            ?.filter(({ targets }) => targets.some((target) => targetName(target) === this.path))
            .map((request) =>
                notice(
                    "info",
                    html`<a href=${href("approvals", { request: request.id })}>Request ${request.id}</a> by
                        <bdi>${person(request.requester, request.requester_name)}</bdi>
                        ${request.state === "STATE_STALE" ? "is stale" : "awaits approval"}: ${summary(request)}.`,
                ),
            );
    }

    #missing() {
        const label = findDraft(this.namespace, this.key) ? "Continue your draft" : "Create it";
        const action = this.writable
            ? html`<a class="button primary" href=${entryHref(this.key, { tab: "edit" })}>${label}</a>`
            : nothing;
        return html`<div class="card">${empty({ icon: "file", title: "This entry does not exist", action })}</div>`;
    }

    /** @param {History} history */
    #tabs(history) {
        const current = Object.hasOwn(TABS, this.params.tab ?? "") ? (this.params.tab ?? "") : "";
        const items = Object.entries(TABS)
            .filter(([tab]) => tab !== "schema" || !PROXY_GROUPS.includes(this.key.group) || current === tab)
            .map(([tab, label]) => ({ label, href: entryHref(this.key, { tab }), current: tab === current }));
        const draft = html`You have an unpublished draft.
            <a href=${entryHref(this.key, { tab: "edit" })}>Continue editing</a>`;
        const content = {
            history: html`<store-config-history
                class="stack"
                .path=${this.path}
                .history=${history}
            ></store-config-history>`,
            rollout: html`<store-config-rollout
                class="stack"
                .path=${this.path}
                .history=${history}
            ></store-config-rollout>`,
            references: html`<store-config-references class="stack" .path=${this.path}></store-config-references>`,
            schema: html`<store-config-schema class="stack" .path=${this.path}></store-config-schema>`,
        }[current];
        return html`${findDraft(this.namespace, this.key) ? notice("info", draft) : nothing} ${tabs("Entry", items)}
        ${content ?? html`<store-config-content class="stack" .path=${this.path} .history=${history}></store-config-content>`}`;
    }
}

/** @param {History} history */
function badges({ versions, newest_version: newest, gray }) {
    const state =
        newest !== "0"
            ? badge("neutral", `Version ${newest}`)
            : versions.length && !gray
              ? badge("error", "Deleted")
              : nothing;
    return html`${secretBadge(versions.find(({ secret }) => secret))}${state}${gray ? badge("warning", `Canary: version ${gray.version}`) : nothing}`;
}

customElements.define("store-config-entry", EntryPage);
