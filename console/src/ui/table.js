import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { number } from "../core/format.js";
import { hrefWith, navigate, route } from "../core/router.js";

/**
 * @template T
 * @typedef {{label: string, cell: (row: T) => unknown, class?: string, hideLabel?: boolean}} Column
 */

/**
 * A table whose rows become cards on a narrow screen. The first column names the row.
 * @template T
 * @param {string} label
 * @param {(Column<T> | false)[]} columns useful classes: `number`, `actions`, `wide`, `nowrap`
 * @param {T[]} rows at most a few hundred; see `pager`
 * @param {(row: T) => unknown} key identifies a row, so that the focus stays on it during live updates
 */
export function table(label, columns, rows, key) {
    const shown = columns.filter((column) => column !== false);
    /** @param {T} row */
    const cells = (row) =>
        shown.map(
            (column) =>
                html`<td class=${column.class ?? ""} data-label=${column.hideLabel ? "" : column.label}>
                    ${column.cell(row)}
                </td>`,
        );
    return html`<table class="table" aria-label=${label}>
        <thead>
            <tr>
                ${shown.map((column) => html`<th scope="col" class=${column.class ?? ""}><span class=${column.hideLabel ? "sr-only" : ""}>${column.label}</span></th>`)}
            </tr>
        </thead>
        <tbody>
            ${repeat(
                rows,
                key,
                (row) =>
                    html`<tr>
                        ${cells(row)}
                    </tr>`,
            )}
        </tbody>
    </table>`;
}

/**
 * Cuts a list that is held in memory into pages. The page number is a parameter of the URL.
 * @template T
 * @param {T[]} items
 */
export function pager(items, pageSize = 50, param = "page") {
    const last = Math.max(1, Math.ceil(items.length / pageSize));
    const page = Math.min(last, Math.max(1, Math.floor(Number(route.value.params[param])) || 1));
    const rows = items.slice((page - 1) * pageSize, page * pageSize);
    /** @type {(label: string, target: number) => unknown} */
    const button = (label, target) =>
        html`<button
            class="small"
            ?disabled=${target < 1 || target > last}
            @click=${() => navigate(hrefWith({ [param]: target }))}
        >
            ${label}
        </button>`;
    const range = `${number((page - 1) * pageSize + 1)}–${number((page - 1) * pageSize + rows.length)} of ${number(items.length)}`;
    const controls = html`<div class="pager">
        <span class="muted">${range}</span>${button("Previous", page - 1)}${button("Next", page + 1)}
    </div>`;
    return { rows, controls: last > 1 ? controls : nothing };
}

/**
 * The URL of the page before each page that was reached with Next. The node pages only forwards.
 * @type {Map<string, string>}
 */
const previousPages = new Map();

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
