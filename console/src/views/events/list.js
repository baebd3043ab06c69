import { html, nothing } from "lit";
import { guard } from "lit/directives/guard.js";
import { repeat } from "lit/directives/repeat.js";
import { loadStyles } from "../../core/element.js";
import { printable, shellQuote } from "../../core/format.js";
import { icon } from "../../ui/icons.js";
import { empty, time } from "../../ui/parts.js";
import { describe } from "./describe.js";

await loadStyles(import.meta.resolve("./events.css"));

const clock = new Intl.DateTimeFormat(undefined, { timeStyle: "medium", hourCycle: "h23" });

/**
 * A list of events, each with a link to the thing that changed.
 * @param {string} label
 * @param {Api<"ChangeEvent">[]} events
 * @param {{namespaces?: boolean, exact?: boolean}} [options] whether to show namespaces, and clock times with revisions
 */
export function eventList(label, events, { namespaces = false, exact = false } = {}) {
    return html`<ol class="events" aria-label=${label}>
        ${repeat(
            events,
            (event) => event,
            (event) => guard([event], () => row(event, namespaces, exact)),
        )}
    </ol>`;
}

/**
 * The placeholder of an empty list.
 * @param {import("../../core/view.js").View} view
 */
export function noEvents(view) {
    return empty({
        icon: "activity",
        title: "Nothing has changed recently",
        text: "Changes of keys, services, configuration and locks appear here as they happen.",
        command: view.can("write", "keys", "greeting")
            ? `store put greeting hello -n ${shellQuote(view.namespace)}`
            : undefined,
    });
}

/**
 * @param {Api<"ChangeEvent">} event
 * @param {boolean} namespaces
 * @param {boolean} exact
 */
function row(event, namespaces, exact) {
    const { kind, name, link, summary, note, tone } = describe(event);
    return html`<li>
        <span class="event-icon ${tone}" title=${kind.label}>${icon(kind.icon)}</span>
        <div class="event-text">
            <a href=${link} title=${name}>${name}</a>
            ${namespaces && kind.param !== "access" ? html`<span class="tag">${event.namespace}</span>` : nothing}
            <span>${summary}</span>
            ${note ? html`<q class="muted" title=${note}>${note}</q>` : nothing}
        </div>
        <small class="event-author">${author(event)}</small>
        <small class="event-time">${exact ? exactTime(event) : time(event.at_ms)}</small>
    </li>`;
}

/**
 * The author is a name that the publisher chose, so the authenticated principal is always shown with it.
 * @param {Api<"ChangeEvent">} event
 */
function author(event) {
    const principal = event.principal || "anonymous";
    const named = event.config?.author;
    const approver = event.config?.review?.approver;
    const who = named && named !== principal ? `${named} (${principal})` : principal;
    return printable(approver ? `${who}, approved by ${approver}` : who);
}

/** @param {Api<"ChangeEvent">} event */
function exactTime(event) {
    const at = new Date(Number(event.at_ms));
    const day = at.toDateString() === new Date().toDateString() ? "" : `${at.toLocaleDateString()} `;
    return html`<span>rev ${event.revision}</span> <time datetime=${at.toISOString()}>${day}${clock.format(at)}</time>`;
}
