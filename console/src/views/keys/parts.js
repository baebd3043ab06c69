// Templates that the pages of this view share.
import { html, nothing } from "lit";
import { guard } from "lit/directives/guard.js";
import { href, hrefWith, navigate, route } from "../../core/router.js";
import "../../ui/diff.js";
import { tabs } from "../../ui/parts.js";
import { comparable } from "./values.js";

/**
 * The URL of the page before each page that was reached with Next. The node pages only forwards.
 * @type {Map<string, string>}
 */
const previousPages = new Map();

/** @param {"keys" | "leases"} current */
export function sectionTabs(current) {
    return tabs("Keys and leases", [
        { label: "Keys", href: href("keys"), current: current === "keys" },
        { label: "Leases", href: href("keys", { tab: "leases" }), current: current === "leases" },
    ]);
}

/**
 * Buttons for a list that the node pages. The position is the URL's parameter `start`.
 * @param {string} next the start of the next page; empty on the last page
 * @param {unknown} [summary]
 */
export function cursorPager(next, summary) {
    const first = !route.value.params.start;
    if (first && !next) return summary ? html`<div class="pager"><span class="muted">${summary}</span></div>` : nothing;
    const previous = previousPages.get(hrefWith({}));
    const forward = () => {
        previousPages.set(hrefWith({ start: next }), hrefWith({}));
        navigate(hrefWith({ start: next }));
    };
    return html`<div class="pager">
        <span class="muted">${summary}</span>
        <button class="small" ?disabled=${first} @click=${() => navigate(hrefWith({ start: undefined }))}>First</button>
        <button class="small" ?disabled=${first || !previous} @click=${() => previous && navigate(previous)}>
            Previous
        </button>
        <button class="small" ?disabled=${!next} @click=${forward}>Next</button>
    </div>`;
}

/**
 * @param {string} label
 * @param {string} before a value in Base64
 * @param {string} after
 */
export function valueDiff(label, before, after) {
    return guard([label, before, after], () => {
        const [from, to] = comparable(before, after);
        return html`<store-diff label=${label} .from=${from} .to=${to}></store-diff>`;
    });
}

/** @param {Api<"KeyValue">} entry */
export function author(entry) {
    return entry.modified_by || "anonymous";
}

/** @param {string} id */
export function leaseLink(id) {
    return html`<a class="mono" href=${href("keys", { lease: id })}>${id}</a>`;
}

/**
 * The entry of a summary or a change, which the node always sets.
 * @param {{entry?: Api<"KeyValue">}} holder
 */
export function entryOf({ entry }) {
    return /** @type {Api<"KeyValue">} */ (entry);
}
