// Templates that the pages of this view share.
import { html, nothing } from "lit";
import { number, printable, shellQuote } from "../../core/format.js";
import { href, hrefWith, navigate, route } from "../../core/router.js";
import { can } from "../../core/session.js";
import { empty, searchField, segmented, tabs } from "../../ui/parts.js";
import { pager, table } from "../../ui/table.js";
import { readableGateways } from "./policies.js";

/** @param {"" | "hosts" | "gateways" | "proxies"} current */
export function sectionTabs(current) {
    const sections = [
        { tab: "", label: "Services", offered: true },
        { tab: "hosts", label: "Hosts", offered: true },
        { tab: "gateways", label: "Gateways", offered: readableGateways() },
        { tab: "proxies", label: "Proxies", offered: can("read", "cluster") },
    ];
    return tabs(
        "Services, hosts, gateways and proxies",
        sections
            .filter(({ offered }) => offered)
            .map(({ tab, label }) => ({ label, href: href("services", { tab }), current: tab === current })),
    );
}

/**
 * The value of a URL parameter if it is one of the options, and otherwise "".
 * @param {string} param
 * @param {object} options
 */
export function selected(param, options) {
    const value = route.value.params[param] ?? "";
    return Object.hasOwn(options, value) ? value : "";
}

/**
 * @param {string} label
 * @param {Record<string, string>} labels the label of each value of `tab`
 * @param {import("../../core/router.js").Params} page the parameters that name the page
 */
export function pageTabs(label, labels, page) {
    const current = selected("tab", labels);
    return tabs(
        label,
        Object.entries(labels).map(([tab, text]) => ({
            label: text,
            href: href("services", { ...page, tab }),
            current: tab === current,
        })),
    );
}

/**
 * @param {string} title
 * @param {unknown} content
 * @param {unknown} [aside] shown beside the title
 */
export function card(title, content, aside) {
    return html`<section class="card">
        <div class="card-header">
            <h2>${title}</h2>
            ${aside}
        </div>
        ${content}
    </section>`;
}

/** @param {Parameters<typeof empty>[0]} state */
export function emptyCard(state) {
    return html`<div class="card">${empty(state)}</div>`;
}

/**
 * @param {string[]} texts
 * @param {string} [none] shown if there are no texts
 */
export function tags(texts, none = "–", limit = Infinity) {
    if (!texts.length) return none ? html`<span class="muted">${none}</span>` : nothing;
    return html`<span class="service-tags">
        ${texts.slice(0, limit).map((text) => html`<span class="tag ${limit < Infinity ? "short" : ""}">${printable(text)}</span> `)}
        ${texts.length > limit ? html`<small>+${number(texts.length - limit)}</small>` : nothing}
    </span>`;
}

/**
 * A command for the current namespace.
 * @param {string} command
 */
export function inNamespace(command) {
    const { namespace } = route.value;
    return namespace === "default" ? command : `${command} --namespace ${shellQuote(namespace)}`;
}

/**
 * A paged table with a search field and filters, whose state is in the parameters `q`, `health` and `page`.
 * @template T
 * @param {object} list
 * @param {string} list.label
 * @param {T[]} list.items
 * @param {(item: T) => unknown} list.key
 * @param {(item: T) => string} list.text an item is found if this text contains every word of the search
 * @param {Record<string, [label: string, test: (item: T) => boolean]>} [list.filters]
 * @param {(import("../../ui/table.js").Column<T> | false)[]} list.columns
 */
export function filteredTable({ label, items, key, text, filters, columns }) {
    const words = route.value.params.q?.toLowerCase().match(/\S+/g) ?? [];
    const found = words.reduce((rest, word) => rest.filter((item) => text(item).toLowerCase().includes(word)), items);
    /** @type {NonNullable<typeof filters>} */
    const all = { "": ["All", () => true], ...filters };
    const current = selected("health", all);
    const options = Object.entries(all).map(([value, [name, test]]) => [
        value,
        html`${name} <span class="count">${number(found.filter(test).length)}</span>`,
    ]);
    const { rows, controls } = pager(found.filter(all[current][1]));
    const action = html`<a class="button" href=${hrefWith({ q: "", health: "", page: "" })}>Clear filters</a>`;
    return html`<section class="card service-table">
        <div class="card-header">
            ${searchField(`Search ${label.toLowerCase()}`, "q", { page: "" })}
            ${filters ? segmented("Health", Object.fromEntries(options), current, (health) => navigate(hrefWith({ health, page: "" }))) : nothing}
        </div>
        ${rows.length ? table(label, columns, rows, key) : empty({ icon: "search", title: `No ${label.toLowerCase()} match`, action })}
        ${controls}
    </section>`;
}
