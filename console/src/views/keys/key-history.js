import { html, nothing } from "lit";
import { guard } from "lit/directives/guard.js";
import { repeat } from "lit/directives/repeat.js";
import { call } from "../../core/api.js";
import { size } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { hrefWith, navigate } from "../../core/router.js";
import { View } from "../../core/view.js";
import { openDialog } from "../../ui/dialog.js";
import "../../ui/editor.js";
import { icon } from "../../ui/icons.js";
import { badge, empty, inputValue, loaded, notice, time } from "../../ui/parts.js";
import { cursorPager } from "../../ui/table.js";
import { toast } from "../../ui/toast.js";
import { compareAndSet } from "./compare-and-set.js";
import { keyBytes, keyHref, keyName } from "./names.js";
import { author, entryOf, valueDiff } from "./parts.js";
import { display, formatsOf } from "./values.js";

const PAGE_CHANGES = 20;

/** The changes of a key. The URL's `rev` selects one of them, and `vs` the revision that it is compared with. */
class KeyHistory extends View {
    static properties = { key: { attribute: false }, entry: { attribute: false } };

    /** The revision of the current entry is an argument, so the list is loaded again whenever the key changes. */
    #changes = new Query(
        this,
        () => ({ start: this.params.start, current: this.entry?.mod_revision }),
        ({ start }, signal) => this.#read({ max_revision: start, limit: PAGE_CHANGES, omit_values: true }, signal),
        { keep: true },
    );

    #comparison = new Query(
        this,
        () => (this.#selected ? { revision: this.#selected, other: this.params.vs } : undefined),
        async ({ revision, other }, signal) => {
            const [change, base] = await Promise.all([
                this.#changeAt(revision, signal),
                this.#changeAt(other ?? String(Number(revision) - 1), signal),
            ]);
            return { change: change?.entry?.mod_revision === revision ? change : undefined, base };
        },
        { keep: true },
    );

    constructor() {
        super();
        this.key = "";
        /** @type {Api<"KeyValue"> | undefined} */
        this.entry = undefined;
    }

    /** @returns {string | undefined} */
    get #selected() {
        return this.params.rev ?? this.#changes.value?.changes[0]?.entry?.mod_revision;
    }

    /**
     * @param {ApiRequest<"kv/history">} request
     * @param {AbortSignal} signal
     */
    #read(request, signal) {
        return call("kv/history", { namespace: this.namespace, key: btoa(this.key), ...request }, { signal });
    }

    /**
     * Returns the last change at or before a revision.
     * @param {string} revision
     * @param {AbortSignal} signal
     */
    async #changeAt(revision, signal) {
        return revision === "0"
            ? undefined
            : (await this.#read({ max_revision: revision, limit: 1 }, signal)).changes.at(0);
    }

    render() {
        return loaded(this.#changes, ({ changes, next_max_revision: next, compact_revision: compacted }) => {
            const end =
                compacted === "0" ? "The history is complete." : `Changes before revision ${compacted} were compacted.`;
            if (changes.length === 0 && !this.params.start) {
                return html`<div class="card">
                    ${empty({ icon: "clock", title: "No history", text: compacted === "0" ? "This key has never been written." : end })}
                </div>`;
            }
            return html`<div class="split">
                <nav class="card key-changes" aria-label="Changes">
                    ${repeat(
                        changes,
                        (change) => change.entry?.mod_revision,
                        (change) => this.#link(change),
                    )}
                    ${next === "0" ? html`<p class="pager"><small>${end}</small></p>` : nothing}
                    ${cursorPager(next === "0" ? "" : next)}
                </nav>
                <div class="stack">
                    ${loaded(this.#comparison, ({ change, base }) =>
                        change
                            ? this.#detail(change, base, changes)
                            : notice("info", "The key has no change at this revision, or the change was compacted."),
                    )}
                </div>
            </div>`;
        });
    }

    /** @param {Api<"KeyChange">} change */
    #link(change) {
        const entry = entryOf(change);
        const revision = entry.mod_revision;
        return html`<a href=${hrefWith({ rev: revision, vs: undefined })} aria-current=${revision === this.#selected}>
            <span class="row between"><strong>Revision ${revision}</strong> ${this.#badge(change)}</span>
            <small
                >${author(entry)} ·
                ${time(entry.modified_at_ms)}${change.deleted ? "" : ` · ${size(change.value_size)}`}</small
            >
        </a>`;
    }

    /** @param {Api<"KeyChange">} change */
    #badge({ deleted, entry }) {
        if (deleted) return badge("error", "deleted");
        if (entry?.mod_revision === this.entry?.mod_revision) return badge("ok", "current");
        return entry?.version === "1" ? badge("neutral", "created") : nothing;
    }

    /**
     * @param {Api<"KeyChange">} change
     * @param {Api<"KeyChange"> | undefined} base
     * @param {Api<"KeyChange">[]} listed
     */
    #detail(change, base, listed) {
        const entry = entryOf(change);
        const { mod_revision: revision, value } = entry;
        const restorable =
            !change.deleted && revision !== this.entry?.mod_revision && this.can("write", "keys", keyBytes(this.key));
        const label = base ? `From revision ${entryOf(base).mod_revision} to ${revision}` : "The oldest known value";
        return html`<div class="row between">
                <h2>Revision ${revision}</h2>
                <div class="row">
                    ${this.#comparisonField(revision, listed)}
                    ${restorable ? html`<button @click=${() => this.#restore(entry)}>${icon("undo")}Restore</button>` : nothing}
                </div>
            </div>
            ${valueDiff(label, base?.entry?.value ?? "", value)}
            ${base && base.entry?.lease_id !== entry.lease_id && !change.deleted ? html`<p class="muted">Lease: ${leaseText(base)} → ${leaseText(change)}</p>` : nothing}
            ${base && value ? guard([value], () => wholeValue(value)) : nothing}`;
    }

    /**
     * @param {string} revision
     * @param {Api<"KeyChange">[]} listed
     */
    #comparisonField(revision, listed) {
        const { vs = "" } = this.params;
        const current = this.entry?.mod_revision;
        const others = new Set([current ?? "", ...listed.map((change) => entryOf(change).mod_revision), vs]);
        const options = ["", ...[...others].filter((other) => other && other !== revision)];
        /** @param {string} other */
        const label = (other) =>
            other ? `Revision ${other}${other === current ? " (current)" : ""}` : "The change before";
        /** @param {Event} event */
        const select = (event) => navigate(hrefWith({ rev: revision, vs: inputValue(event) }));
        return html`<label class="row">
            <span class="muted">Compare with</span>
            <select @change=${select}>
                ${repeat(options, String, (other) => html`<option value=${other} .selected=${other === vs}>${label(other)}</option>`)}
            </select>
        </label>`;
    }

    /** @param {Api<"KeyValue">} old */
    async #restore(old) {
        const { namespace, key } = this;
        let expected = this.entry;
        const restored = await openDialog({
            title: `Restore revision ${old.mod_revision}?`,
            wide: true,
            confirm: "Restore value",
            body: () =>
                html`<p>
                        This writes the old value to ${keyName(key)} as a new revision.
                        ${expected ? "The key's lease does not change." : "The key is created again, without a lease."}
                    </p>
                    ${valueDiff("What restoring changes", expected?.value ?? "", old.value)}`,
            submit: async () => {
                const { written, current } = await compareAndSet(namespace, key, expected, old.value);
                if (written) return true;
                expected = current;
                throw new Error(
                    "Nothing was restored, because the key has just changed. Check the new difference, and confirm again.",
                );
            },
        });
        if (!restored) return;
        toast(`Restored revision ${old.mod_revision}.`);
        navigate(keyHref(key, { tab: "history" }));
    }
}

/** @param {Api<"KeyChange">} change */
function leaseText({ entry }) {
    return entry?.lease_id === "0" ? "none" : entry?.lease_id;
}

/** @param {string} value */
function wholeValue(value) {
    const [format] = formatsOf(value);
    return html`<section class="card" aria-label="Value at this revision">
        <div class="card-header"><h3>Value at this revision</h3></div>
        <store-editor
            readonly
            label="Value"
            format=${format === "json" ? "json" : "text"}
            .value=${display(value, format)}
        ></store-editor>
    </section>`;
}

customElements.define("store-key-history", KeyHistory);
