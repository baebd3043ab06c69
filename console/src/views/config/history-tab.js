import { html, nothing } from "lit";
import { person } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href, hrefWith, navigate } from "../../core/router.js";
import { badge, errorNotice, inputValue, loaded, time } from "../../ui/parts.js";
import { table } from "../../ui/table.js";
import { rollBack } from "./actions.js";
import { EntryPart } from "./entry-part.js";
import { authorOf, entryHref, loadHistory, loadVersion } from "./entry.js";
import { contentDiff } from "./forms.js";

/** @typedef {Api<"ConfigEntry">} Version */

const STEPS = {
    ACTION_UNSPECIFIED: "Changed",
    ACTION_RULE_CHANGED: "Rule changed",
    ACTION_PROMOTED: "Promoted",
    ACTION_ABORTED: "Aborted",
};

/** The versions of an entry, and the diff of the two that the URL names. */
class HistoryTab extends EntryPart {
    static properties = { olderPages: { state: true } };

    /** The pages that follow the newest one. */
    #older = new Query(
        this,
        () => (this.olderPages ? { pages: this.olderPages, before: this.history.versions.at(-1)?.version } : undefined),
        async ({ pages, before }, signal) => {
            const loadedPages = { versions: /** @type {Version[]} */ ([]), more: true };
            for (let i = 0; i < pages && loadedPages.more; i++) {
                const page = await loadHistory(
                    { ...this.target, before_version: loadedPages.versions.at(-1)?.version ?? before },
                    signal,
                );
                loadedPages.versions.push(...page.versions);
                loadedPages.more = page.more;
            }
            return loadedPages;
        },
        { keep: true },
    );

    #compared = new Query(
        this,
        () => this.#pair,
        (pair, signal) => Promise.all(pair.map((version) => loadVersion(this.namespace, this.key, version, signal))),
        { keep: true },
    );

    constructor() {
        super();
        this.olderPages = 0;
    }

    get #versions() {
        return [...this.history.versions, ...(this.#older.value?.versions ?? [])];
    }

    /** By default, a version is compared with the one that was in effect before it. */
    get #pair() {
        const to = this.params.to ?? this.history.versions[0]?.version ?? "0";
        const previous = this.#versions.find((entry) => Number(entry.version) < Number(to) && !entry.gray);
        return [this.params.from ?? previous?.version ?? "0", to];
    }

    render() {
        const [from, to] = this.#pair;
        /** @param {import("./entry.js").Head[]} pair */
        const diff = ([a, b]) => {
            const label =
                a.version === "0" ? `Version ${b.version}` : `From version ${a.version} to version ${b.version}`;
            const deletion = this.#versions.some(
                (entry) => entry.deleted && [a.version, b.version].includes(entry.version),
            );
            return contentDiff(label, a, b, a.version === "0" || deletion);
        };
        const more = html`<div class="pager">
            <button class="small" @click=${() => this.olderPages++}>Show older versions</button>
        </div>`;
        return html`${errorNotice(this.failure ?? this.#older.error)}
            <div class="card">
                <div class="card-header">
                    <h2>Compare</h2>
                    <div class="row">${this.#select("From", "from", from)}${this.#select("To", "to", to)}</div>
                </div>
                <div class="card-body">${loaded(this.#compared, diff)}</div>
            </div>
            <div class="card config-history">
                ${this.#table()}${(this.#older.value ?? this.history).more ? more : nothing}
            </div>`;
    }

    /**
     * @param {string} label
     * @param {string} param
     * @param {string} selected
     */
    #select(label, param, selected) {
        const [from, to] = this.#pair;
        const numbers = new Set([...this.#versions.map((entry) => entry.version), selected]);
        /** @param {Event} event */
        const choose = (event) => navigate(hrefWith({ from, to, [param]: inputValue(event) }));
        return html`<label class="row">
            <span class="muted">${label}</span>
            <select @change=${choose}>
                ${[...numbers].map((number) => html`<option value=${number} .selected=${number === selected}>${number === "0" ? "Nothing" : `Version ${number}`}</option>`)}
            </select>
        </label>`;
    }

    #table() {
        /** @param {Version} entry */
        const version = (entry) =>
            html`<div class="row">
                <a class="nowrap" href=${entryHref(this.key, { version: entry.version })}>Version ${entry.version}</a
                >${this.#state(entry)}
            </div>`;
        return table(
            "Versions",
            [
                { label: "Version", cell: version },
                {
                    label: "Reason",
                    class: "wide",
                    cell: reasons,
                },
                { label: "Actions", class: "actions", hideLabel: true, cell: (entry) => this.#actions(entry) },
            ],
            this.#versions,
            (entry) => entry.version,
        );
    }

    /** @param {Version} entry */
    #state(entry) {
        const { newest_version: newest, gray } = this.history;
        return [
            entry.version === newest ? badge("ok", "Current") : nothing,
            entry.version === gray?.version
                ? badge("warning", "Canary")
                : entry.gray
                  ? badge("neutral", "Not promoted")
                  : nothing,
            entry.deleted ? badge("error", "Deletion") : nothing,
            entry.cause === "CONFIG_CAUSE_ROLLBACK" ? badge("info", `Rollback to ${entry.from_version}`) : nothing,
        ];
    }

    /** @param {Version} entry */
    #actions({ version, deleted }) {
        const { newest_version: newest, gray } = this.history;
        const [verb, preposition] = newest === "0" ? ["Restore", ""] : ["Roll back", " to"];
        const roll = html`<button
            class="small"
            aria-label="${verb}${preposition} version ${version}"
            @click=${this.handler(() => rollBack(this.target, version))}
        >
            ${verb}
        </button>`;
        const reveal = () => this.scrollIntoView({ block: "start" });
        return html`${this.writable && !gray && !deleted && version !== newest ? roll : nothing}
            <a
                class="button small"
                aria-label="Changes of version ${version}"
                href=${hrefWith({ from: undefined, to: version })}
                @click=${reveal}
                >Changes</a
            >`;
    }
}

/**
 * The reason of a version, and those of the later steps of its canary release.
 * @param {Version} entry
 */
function reasons(entry) {
    const steps = [
        { ...entry, label: entry.cause === "CONFIG_CAUSE_GRAY" ? "Canary started" : "", at_ms: entry.published_at_ms },
        ...entry.canary_steps.map((step) => ({ ...step, label: STEPS[step.action] })),
    ];
    return steps.map(
        (step) =>
            html`<div>
                ${step.label ? html`<strong>${step.label}:</strong>` : nothing} <bdi>${step.comment || "–"}</bdi
                ><br /><small>${authorOf(step)} · ${time(step.at_ms)}</small>${reviewOf(step.review)}
            </div>`,
    );
}

/** @param {Api<"ConfigReview"> | undefined} review */
function reviewOf(review) {
    if (!review) return nothing;
    const { request_id: id, requester, approver, override_reason: reason } = review;
    return reason
        ? html`<br /><small><strong>Approval overridden:</strong> <bdi>${reason}</bdi></small>`
        : html`<br /><small
                  >Approved by <bdi>${person(approver, review.approver_name)}</bdi> in
                  <a href=${href("approvals", { request: id })}>request ${id}</a> of
                  <bdi>${person(requester, review.requester_name)}</bdi></small
              >`;
}

customElements.define("store-config-history", HistoryTab);
