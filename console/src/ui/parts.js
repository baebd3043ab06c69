// Small templates that all views share.
import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { ApiError } from "../core/api.js";
import { CLUSTER_NAME } from "../core/cluster.js";
import { sentence } from "../core/errors.js";
import { relativeTime } from "../core/format.js";
import { hrefWith, navigate, route } from "../core/router.js";
import { icon } from "./icons.js";
import { toast } from "./toast.js";

/** @typedef {"ok" | "warning" | "error" | "info" | "neutral"} Tone */

/**
 * The heading of a page, which also becomes the title of the tab.
 * @param {{title: unknown, badges?: unknown, description?: unknown, actions?: unknown, trail?: {label: string, href: string}[]}} header
 */
export function pageHeader({ title, badges, description, actions, trail }) {
    if (typeof title === "string") document.title = `${title} · ${route.value.namespace} · ${CLUSTER_NAME} · Store`;
    return html`<header class="page-header">
        <div>
            ${trail ? breadcrumbs(trail) : nothing}
            <div class="row">
                <h1>${title}</h1>
                ${badges}
            </div>
            ${description ? html`<p class="muted">${description}</p>` : nothing}
        </div>
        <div class="row">${actions}</div>
    </header>`;
}

/** @param {{label: string, href: string}[]} trail */
export function breadcrumbs(trail, label = "Breadcrumbs") {
    return html`<nav class="breadcrumbs" aria-label=${label}>
        ${trail.map((step) => html`<a href=${step.href}>${step.label}</a>${icon("right")}`)}
    </nav>`;
}

/**
 * Links to the sections of a page.
 * @param {string} label
 * @param {{label: string, href: string, current: boolean, count?: unknown}[]} items
 */
export function tabs(label, items) {
    return html`<nav class="tabs" aria-label=${label}>
        ${items.map(
            (item) =>
                html`<a href=${item.href} aria-current=${item.current ? "page" : "false"}>
                    ${item.label} ${item.count === undefined ? nothing : html`<span class="count">${item.count}</span>`}
                </a>`,
        )}
    </nav>`;
}

/**
 * Buttons of which one is selected.
 * @template {string} T
 * @param {string} label
 * @param {Record<T, unknown>} options the label of each value
 * @param {string} selected
 * @param {(value: T) => void} select
 */
export function segmented(label, options, selected, select) {
    return html`<div class="segmented" role="group" aria-label=${label}>
        ${
            /** @type {T[]} */ (Object.keys(options)).map(
                (value) =>
                    html`<button type="button" aria-pressed=${value === selected} @click=${() => select(value)}>
                        ${options[value]}
                    </button>`,
            )
        }
    </div>`;
}

/**
 * A search field that keeps its text in a parameter of the URL.
 * @param {string} label
 * @param {string} [param]
 * @param {import("../core/router.js").Params} [reset] other parameters to change, such as a page number
 */
export function searchField(label, param = "q", reset = {}) {
    /** @param {Event} event */
    const onInput = (event) => navigate(hrefWith({ ...reset, [param]: inputValue(event) }), { replace: true });
    return html`<div class="search">
        ${icon("search")}
        <input
            type="search"
            aria-label=${label}
            placeholder=${label}
            maxlength="1024"
            .value=${live(route.value.params[param] ?? "")}
            @input=${onInput}
        />
    </div>`;
}

/** @param {Event} event an event of a form control */
export function inputValue(event) {
    return /** @type {HTMLInputElement} */ (event.target).value;
}

/**
 * A form control with its label.
 * @param {string} label
 * @param {unknown} control
 * @param {unknown} [hint]
 */
export function field(label, control, hint) {
    return html`<div class="field">
        <label><span>${label}</span>${control}</label>${hint ? html`<small>${hint}</small>` : nothing}
    </div>`;
}

/**
 * @param {Tone} tone
 * @param {unknown} text
 */
export function badge(tone, text) {
    return html`<span class="badge ${tone}">${text}</span>`;
}

/**
 * @param {Exclude<Tone, "neutral">} tone
 * @param {unknown} content
 */
export function notice(tone, content) {
    return html`<div class="notice ${tone}" role=${tone === "error" ? "alert" : "note"}>
        ${icon(tone)}
        <div>${content}</div>
    </div>`;
}

/** @param {unknown} error undefined shows nothing */
export function errorNotice(error) {
    return error ? notice("error", sentence(error)) : nothing;
}

/**
 * Shows the value of a query, its error, or a placeholder while it loads.
 * @template T
 * @param {{value: T | undefined, error: Error | undefined}} query
 * @param {(value: T) => unknown} content
 */
export function loaded({ value, error }, content) {
    // The shell already shows a banner while the node is unreachable.
    const shown = error instanceof ApiError && error.reason === "UNREACHABLE" ? undefined : error;
    const placeholder = shown
        ? nothing
        : html`<div class="loading" aria-busy="true"><span class="sr-only">Loading…</span></div>`;
    return html`${errorNotice(shown)}${value === undefined ? placeholder : content(value)}`;
}

/**
 * A view without items, which says how to add the first one.
 * @param {{icon: import("./icons.js").IconName, title: string, text?: unknown, command?: string, action?: unknown}} state
 */
export function empty(state) {
    return html`<div class="empty">
        ${icon(state.icon)}
        <h2>${state.title}</h2>
        ${state.text ? html`<p class="muted">${state.text}</p>` : nothing}
        ${state.command ? command(state.command) : nothing} ${state.action}
    </div>`;
}

/** @param {string} text a shell command; see `shellQuote` */
export function command(text) {
    return html`<div class="command"><code>${text}</code>${copyButton(text, "Copy command")}</div>`;
}

/**
 * A button that copies text. Browsers offer the clipboard only over HTTPS and on loopback.
 * @param {string} text
 * @param {string} label
 */
export function copyButton(text, label) {
    if (!navigator.clipboard) return nothing;
    const copy = () => navigator.clipboard.writeText(text).then(() => toast("Copied."));
    return html`<button type="button" class="ghost small" aria-label=${label} title=${label} @click=${copy}>
        ${icon("copy")}
    </button>`;
}

/**
 * A relative time, with the exact time as its tooltip. The shell keeps it current.
 * @param {number | string} epochMilliseconds 0 shows a dash
 */
export function time(epochMilliseconds) {
    const date = new Date(Number(epochMilliseconds));
    if (!date.getTime()) return "–";
    return html`<time
        data-relative
        datetime=${date.toISOString()}
        title=${date.toLocaleString()}
        .textContent=${relativeTime(epochMilliseconds)}
    ></time>`;
}

/** @param {[label: string, value: unknown][]} pairs a pair whose value is undefined is omitted */
export function facts(pairs) {
    return html`<dl class="facts">
        ${pairs.map(([label, value]) =>
            value === undefined
                ? nothing
                : html`<div>
                      <dt>${label}</dt>
                      <dd>${value}</dd>
                  </div>`,
        )}
    </dl>`;
}
