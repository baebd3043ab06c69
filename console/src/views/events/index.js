import { html, nothing } from "lit";
import { call, online } from "../../core/api.js";
import { count } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { hrefWith, navigate } from "../../core/router.js";
import { View } from "../../core/view.js";
import { icon } from "../../ui/icons.js";
import { badge, empty, loaded, notice, pageHeader, searchField, segmented } from "../../ui/parts.js";
import { EventFeed, pageOf, readableKinds } from "./feed.js";
import { eventList, noEvents } from "./list.js";

const PAGE_SIZE = 100;

/** The parameters that select a page, which a new filter resets. */
const FIRST_PAGE = { before: undefined, skip: undefined };

/** @typedef {import("./feed.js").Page} Page */

/** The Events view: the latest changes as they happen, or with the parameter `before` a page of older ones. */
export default class EventsView extends View {
    #feed = new EventFeed(this, () => (this.params.before ? undefined : this.#selection()), PAGE_SIZE);

    #history = new Query(
        this,
        () =>
            this.params.before && this.#selection()
                ? { ...this.#selection(), before_revision: this.params.before, skip: Number(this.params.skip ?? 0) }
                : undefined,
        async (request, signal) => {
            const page = await call("events/list", { ...request, limit: PAGE_SIZE }, { signal });
            return pageOf(page, { before: request.before_revision, skip: request.skip });
        },
    );

    /**
     * What was on the screen when the user paused. The stream stays open, to count what has happened since.
     * @type {{page: Page, received: number, params: string} | undefined}
     */
    #paused;

    constructor() {
        super();
        this.observe(online);
    }

    #kinds() {
        return readableKinds(this.params.all ? undefined : this.namespace);
    }

    #chosenKind() {
        return this.#kinds().find((kind) => kind.param === this.params.kind);
    }

    /** @returns {import("./feed.js").Selection | undefined} */
    #selection() {
        const chosen = this.#chosenKind();
        const kinds = (chosen ? [chosen] : this.#kinds()).map((kind) => kind.kind);
        if (kinds.length === 0) return undefined;
        const all = Boolean(this.params.all);
        // Access control is cluster-wide, and its events are in the default namespace.
        const namespace = all || chosen?.param === "access" ? "" : this.namespace;
        return {
            namespace,
            filter: {
                kinds,
                name_contains: this.params.q ?? "",
                principal_contains: this.params.who ?? "",
                retained_only: Boolean(this.params.operators),
                all_namespaces: all,
            },
        };
    }

    #togglePause = () => {
        const page = this.#feed.value;
        const params = JSON.stringify(this.params);
        this.#paused = this.#paused || !page ? undefined : { page, received: this.#feed.received, params };
        this.requestUpdate();
    };

    render() {
        if (this.#paused?.params !== JSON.stringify(this.params)) this.#paused = undefined;
        const live = this.#paused ? { value: this.#paused.page, error: undefined } : this.#feed;
        const denied = empty({
            icon: "shield",
            title: "You may not read anything in this namespace",
            text: "Choose another namespace, or ask an administrator for a role.",
        });
        return html`${pageHeader({
                title: "Events",
                badges: this.#state(),
                description: "What changed, when, and who changed it.",
                actions: this.#action(),
            })}
            ${this.#filters()}
            <div class="card">
                ${this.#selection() ? loaded(this.params.before ? this.#history : live, (page) => this.#page(page)) : denied}
            </div>`;
    }

    #state() {
        if (this.params.before) return badge("neutral", `Before revision ${this.params.before}`);
        if (!this.#paused)
            return this.#feed.value && !this.#feed.error && !this.#feed.stopped && online.value
                ? badge("ok", "Live")
                : nothing;
        const missed = this.#feed.received - this.#paused.received;
        return badge("warning", missed ? `Paused · ${count(missed, "new event")}` : "Paused");
    }

    #action() {
        if (this.params.before) {
            return html`<a class="button" href=${hrefWith(FIRST_PAGE)}>${icon("play")} Back to live</a>`;
        }
        return html`<button @click=${this.#togglePause}>
            ${this.#paused ? html`${icon("play")} Resume` : html`${icon("pause")} Pause`}
        </button>`;
    }

    #filters() {
        const options = { "": "All", ...Object.fromEntries(this.#kinds().map((kind) => [kind.param, kind.label])) };
        const select = (/** @type {string} */ kind) => navigate(hrefWith({ kind, ...FIRST_PAGE }));
        const toggle = (/** @type {string} */ param, /** @type {string} */ label) => {
            const change = () => navigate(hrefWith({ [param]: this.params[param] ? undefined : 1, ...FIRST_PAGE }));
            return html`<label class="check"
                ><input type="checkbox" .checked=${Boolean(this.params[param])} @change=${change} /> ${label}</label
            >`;
        };
        return html`<div class="row event-filters">
            ${searchField("Filter by name", "q", FIRST_PAGE)} ${searchField("Filter by user", "who", FIRST_PAGE)}
            ${segmented("Kind of event", options, this.#chosenKind()?.param ?? "", select)}
            ${toggle("operators", "Only operators' changes")} ${toggle("all", "All namespaces")}
        </div>`;
    }

    /** @param {Page} page */
    #page({ events, older, incomplete, droppedUntilMs, compactedUntilMs }) {
        const list = eventList("Events", events, { namespaces: Boolean(this.params.all), exact: true });
        const cut = notice("warning", "A revision has too many changes to list them all.");
        const dropped = droppedUntilMs
            ? notice(
                  "warning",
                  `Some changes until ${new Date(droppedUntilMs).toLocaleString()} are missing, because there were too many to keep.`,
              )
            : nothing;
        const footer = html`<div class="pager">
            <span class="muted"
                >${events.length ? count(events.length, "event") : "Older revisions were not searched yet."}</span
            >
            <a class="button small" href=${hrefWith({ ...FIRST_PAGE, ...older })}>Older events</a>
        </div>`;
        return html`${events.length ? list : older ? nothing : this.#empty()} ${incomplete ? cut : nothing} ${dropped}
        ${compactedUntilMs ? notice("info", `Until ${new Date(compactedUntilMs).toLocaleString()}, only the operators' changes are kept.`) : nothing}
        ${older ? footer : nothing}`;
    }

    #empty() {
        if (this.params.before) {
            return empty({
                icon: "clock",
                title: "No older events",
                text: "Operators' changes are kept for 30 days by default, and other events for an hour.",
            });
        }
        if (this.params.q || this.params.who || this.params.operators || this.#chosenKind()) {
            return empty({
                icon: "search",
                title: "No recent event matches",
                text: "A matching change appears here as it happens.",
            });
        }
        return noEvents(this);
    }
}

customElements.define("store-events", EventsView);
