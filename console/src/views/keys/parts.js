// Templates that the pages of this view share.
import { html } from "lit";
import { guard } from "lit/directives/guard.js";
import { href } from "../../core/router.js";
import "../../ui/diff.js";
import { tabs } from "../../ui/parts.js";
import { comparable } from "./values.js";

/** @param {"keys" | "leases"} current */
export function sectionTabs(current) {
    return tabs("Keys and leases", [
        { label: "Keys", href: href("keys"), current: current === "keys" },
        { label: "Leases", href: href("keys", { tab: "leases" }), current: current === "leases" },
    ]);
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
