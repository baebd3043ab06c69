import { html, nothing } from "lit";
import { count, printable, shellQuote, size } from "../../core/format.js";
import { ChangeWatch, LiveQuery } from "../../core/live.js";
import { hrefWith, navigate } from "../../core/router.js";
import { View } from "../../core/view.js";
import { icon } from "../../ui/icons.js";
import { badge, empty, loaded, pageHeader, searchField, segmented, time } from "../../ui/parts.js";
import { cursorPager, table } from "../../ui/table.js";
import { countKeys, deletePrefix } from "./deletion.js";
import { loadListing } from "./listing.js";
import {
    directoryOf,
    keyBytes,
    keyHref,
    keyText,
    lastKeyOf,
    parseKey,
    prefixHref,
    shortKey,
    trailTo,
} from "./names.js";
import { entryOf, sectionTabs } from "./parts.js";
import { preview } from "./values.js";

/** @typedef {import("./listing.js").Row} Row */
/** @typedef {import("./listing.js").Listing} Listing */

/** Bounds the rows of the tree, and the requests that one refresh makes. */
const MAX_OPEN_DIRECTORIES = 16;

/** Lists the keys beneath a prefix: as a tree, flat, or as the results of a search. */
class KeyBrowser extends View {
    static properties = { expanded: { attribute: false } };

    #listing = new LiveQuery(this, () => this.#selection(), loadListing, { keep: true });
    #count = new LiveQuery(
        this,
        () => (this.#canAll("read") ? { namespace: this.namespace, prefix: this.#prefix } : undefined),
        ({ namespace, prefix }, signal) => countKeys(namespace, prefix, signal),
    );

    constructor() {
        super();
        /** @type {Set<string>} */
        this.expanded = new Set();
        new ChangeWatch(
            this,
            () => this.#prefix,
            () => [this.#listing, this.#count].forEach((query) => query.changed()),
        );
    }

    get #prefix() {
        return parseKey(this.params.prefix);
    }

    #selection() {
        const { start, mode, q } = this.params;
        const position = { namespace: this.namespace, prefix: this.#prefix, start: parseKey(start) };
        return { ...position, flat: mode === "flat", text: parseKey(q), expanded: [...this.expanded] };
    }

    /**
     * Whether the user's grants cover the first and the last possible key of the prefix.
     * @param {"read" | "write"} action
     */
    #canAll(action) {
        return [this.#prefix, lastKeyOf(this.#prefix)].every((key) => this.can(action, "keys", keyBytes(key)));
    }

    /** @param {Row} row */
    #toggle({ name, open }) {
        const others = [...this.expanded].filter((other) => other !== name);
        this.expanded.delete(name);
        if (!open) this.expanded.add(name);
        if (this.expanded.size > MAX_OPEN_DIRECTORIES)
            this.expanded.delete(others.find((other) => !name.startsWith(other)) ?? name);
        this.requestUpdate();
    }

    render() {
        const { mode, q } = this.params;
        /** @param {string} value */
        const setMode = (value) => navigate(hrefWith({ mode: value === "flat" && value, start: undefined }));
        return html`${this.#header()} ${sectionTabs("keys")}
            <section class="card" aria-label="Listing">
                <div class="card-header">
                    ${searchField(this.#prefix ? "Search names under this prefix" : "Search key names", "q", { start: undefined })}
                    ${q ? nothing : segmented("Layout", { tree: "Tree", flat: "Flat" }, mode === "flat" ? "flat" : "tree", setMode)}
                </div>
                ${loaded(this.#listing, (listing) => this.#results(listing))}
            </section>`;
    }

    #header() {
        const prefix = this.#prefix;
        const total = this.#count.value ?? 0;
        const remove = async () => {
            if (await deletePrefix(this.namespace, prefix)) navigate(prefixHref(directoryOf(prefix.slice(0, -1))));
        };
        const removable = prefix && total > 0 && this.#canAll("write");
        return pageHeader({
            title: prefix ? shortKey(prefix) : "Keys",
            trail: prefix ? trailTo(directoryOf(prefix.slice(0, -1)), { mode: this.params.mode }) : undefined,
            badges: total ? badge("neutral", count(total, "key")) : nothing,
            actions: html`${removable ? html`<button class="danger" @click=${remove}>${icon("trash")}Delete prefix</button>` : nothing}
            ${this.#newKeyLink()}`,
        });
    }

    #newKeyLink() {
        if (!this.can("write", "keys")) return nothing;
        return html`<a class="button primary" href=${prefixHref(this.#prefix, { create: true })}
            >${icon("plus")}New key</a
        >`;
    }

    /** @param {Listing} listing */
    #results({ rows, next, search }) {
        const found = search && `${count(rows.length, "match", "matches")} in ${count(search.examined, "key")}`;
        const searching = parseKey(this.params.q) !== (search?.text ?? "");
        const summary = searching ? "Searching…" : found && (next ? `${found} so far` : found);
        const pager = cursorPager(keyText(next), summary && html`<span role="status">${summary}</span>`);
        if (rows.length === 0) return html`${this.#empty(Boolean(search), Boolean(next))}${pager}`;
        /** @type {(cell: (summary: Api<"KeySummary">) => unknown) => (row: Row) => unknown} */
        const ofKey = (cell) => (row) => (row.summary ? cell(row.summary) : nothing);
        /** @type {import("../../ui/table.js").Column<Row>[]} */
        const columns = [
            { label: "Name", cell: (row) => this.#name(row, search?.text) },
            { label: "Value", class: "key-preview", cell: ofKey(previewCell) },
            { label: "Size", class: "number", cell: ofKey((key) => size(key.value_size)) },
            { label: "Modified", class: "number", cell: ofKey((key) => time(entryOf(key).modified_at_ms)) },
        ];
        return html`<div class="key-table">${table("Keys", columns, rows, (row) => `${row.kind} ${row.name}`)}</div>
            ${pager}`;
    }

    /**
     * @param {Row} row
     * @param {string} [searched]
     */
    #name(row, searched) {
        const { kind, name, hidden, depth, open, summary } = row;
        const label = shortKey(name.slice(hidden) || name);
        const link = kind === "key" ? keyHref(name) : prefixHref(name);
        const leased = summary && entryOf(summary).lease_id !== "0";
        const tree = this.params.mode !== "flat" && !searched;
        const toggle = html`<button
            class="ghost small"
            aria-expanded=${Boolean(open)}
            aria-label="Contents of ${label}"
            @click=${() => this.#toggle(row)}
        >
            ${icon(open ? "down" : "right")}
        </button>`;
        return html`<div class="key-row ${kind}" .style=${`--depth: ${Math.min(depth, 8)}`}>
            ${kind === "directory" ? toggle : tree ? html`<span class="key-indent"></span>` : nothing}
            ${kind === "more" ? html`<a href=${link}>Show all of ${label}</a>` : html`${icon(kind === "key" ? "key" : "folder")}<a class="key-name" href=${link}>${highlight(label, searched)}</a>`}
            ${leased ? badge("neutral", html`${icon("clock")}lease`) : nothing}
        </div>`;
    }

    /**
     * @param {boolean} searched
     * @param {boolean} more
     */
    #empty(searched, more) {
        if (searched) {
            const everywhere = html`<a class="button" href=${prefixHref("", { q: this.params.q })}>Search all keys</a>`;
            const text = more
                ? "Choose Next to search the following keys."
                : "The search looks at names, not at values.";
            return empty({
                icon: "search",
                title: more ? "No matches yet" : "No matching keys",
                text,
                action: this.#prefix ? everywhere : nothing,
            });
        }
        if (this.params.start) return empty({ icon: "key", title: "No more keys" });
        const title = this.#prefix ? "No keys with this prefix" : "No keys yet";
        if (!this.can("write", "keys"))
            return empty({
                icon: "key",
                title,
                text: "Keys that you may read appear here as soon as they are written.",
            });
        const namespace = this.namespace === "default" ? "" : ` -n ${shellQuote(this.namespace)}`;
        const command = `store put ${shellQuote(`${/^[\w/][\w./-]{0,80}$/.test(this.#prefix) ? this.#prefix : "app/"}greeting`)} hello${namespace}`;
        return empty({
            icon: "key",
            title,
            text: "Choose New key, or run this command. A slash in a name makes a level of the tree.",
            command,
        });
    }
}

/** @param {Api<"KeySummary">} summary */
function previewCell(summary) {
    const text = preview(summary);
    return text
        ? html`<code class="truncate muted">${printable(text)}</code>`
        : html`<span class="tag">${text === "" ? "empty" : "binary"}</span>`;
}

/**
 * @param {string} label
 * @param {string} [searched]
 */
function highlight(label, searched) {
    /** @param {string} text */
    const fold = (text) => text.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
    const part = keyText(searched ?? "");
    const at = part ? fold(label).indexOf(fold(part)) : -1;
    return at < 0
        ? label
        : html`${label.slice(0, at)}<mark>${label.slice(at, at + part.length)}</mark>${label.slice(at + part.length)}`;
}

customElements.define("store-key-browser", KeyBrowser);
