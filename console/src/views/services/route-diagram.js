import { html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { live } from "lit/directives/live.js";
import { call } from "../../core/api.js";
import { toText } from "../../core/bytes.js";
import { count } from "../../core/format.js";
import { href, route as location } from "../../core/router.js";
import { View } from "../../core/view.js";
import { errorNotice, inputValue, notice } from "../../ui/parts.js";
import { conditions, present, routeSettings, settingLines, targetName } from "./describe.js";
import { colourClass, flow } from "./flow.js";
import { tags } from "./parts.js";
import { mayAccess } from "./policies.js";
import { rebalance } from "./shares.js";

/** @typedef {Api<"TrafficRoute"> | Api<"GatewayRoute">} Route */

/**
 * @typedef {object} Context
 * @property {import("./rollout.js").Publication} publication
 * @property {import("./weights.js").Position} parent the position of the routes' owner in the entry
 * @property {(target: Api<"TrafficTarget">, namespace: string) => {selector?: string, available?: number}} inspect what is known about the
 *     instances of a target
 * @property {import("./flow.js").Branch} fallback the destination of requests that match no route
 */

/** @typedef {{route: Route, index: number, context: Context, palette: string[]}} Row */

const OWN_INSTANCES = { service: "", subset: "", port: "" };

/**
 * The routes of a policy or of a gateway's host, in the order in which they are evaluated.
 * @param {Route[]} routes
 * @param {Context} context
 */
export function routeDiagram(routes, context) {
    // A target has the same colour in all routes. Splits choose first, so that their targets differ.
    const widestFirst = routes.map(({ targets }) => targets).sort((a, b) => b.length - a.length);
    const palette = [...new Set(widestFirst.flat().map(targetName))];
    const exhaustive = routes.some(
        ({ matches }) => !matches.length || matches.some((match) => ["", "/*"].includes(conditions(match).join())),
    );
    const rows = routes.map((route, index) => {
        // An unpublished split is discarded if another user replaces the route or its targets.
        const identity = JSON.stringify([context.parent, route.name, route.targets.map(targetName)]);
        return html`<li>
            ${keyed(identity, html`<store-route .row=${{ route, index, context, palette }}></store-route>`)}
        </li>`;
    });
    const rest = html`<h3>${routes.length ? "All other requests" : "All requests"}</h3>`;
    return html`<ol class="service-items">
        ${rows}${exhaustive ? nothing : html`<li class="route-fallback">${flow(rest, [context.fallback])}</li>`}
    </ol>`;
}

/** One route. If it has several targets, sliders change their weights. */
class RouteElement extends View {
    static properties = { row: {}, draft: { state: true }, failure: { state: true } };

    #reviewing = false;
    /** @type {{index: number, from: number[]} | undefined} */
    #adjustment;

    constructor() {
        super();
        this.row = /** @type {Row} */ ({});
        /**
         * The unpublished weights, with the version that the user saw when first moving a slider.
         * @type {{weights: number[], version: string} | undefined}
         */
        this.draft = undefined;
        /** @type {unknown} */
        this.failure = undefined;
    }

    get #published() {
        const { targets } = this.row.route;
        return targets.map(({ weight }) => weight ?? (targets.length > 1 ? 0 : 100));
    }

    get #adjustable() {
        const { key, history } = this.row.context.publication;
        return this.row.route.targets.length > 1 && !history.gray && mayAccess("write", key);
    }

    willUpdate() {
        if (!this.#adjustable || this.draft?.weights.join() === this.#published.join()) this.draft = undefined;
    }

    render() {
        const weights = this.draft?.weights ?? this.#published;
        return html`${flow(source(this.row), branches(this.row, weights))}${this.#adjustable ? this.#controls(weights) : nothing}`;
    }

    /** @param {number[]} weights */
    #controls(weights) {
        const { route, context } = this.row;
        const { targets } = route;
        const canary = targetName(targets[0]).includes("canary") ? 0 : 1;
        const sliders = targets.length === 2 ? [canary] : [...targets.keys()];
        const failing = targets.filter(
            (target, i) => this.draft && weights[i] && context.inspect(target, namespaceOf(route)).available === 0,
        );
        return html`<form class="route-split" @submit=${this.#review}>
                <div class="stack tight">${sliders.map((index) => this.#slider(weights, index))}</div>
                <div class="row">
                    <small class="grow ${this.draft ? "text-warning" : ""}"
                        >${this.draft ? `Not published (now ${this.#published.join("/")})` : "Drag to shift traffic"}</small
                    >
                    <button
                        type="button"
                        class="small"
                        aria-disabled=${!this.draft}
                        @click=${() => (this.draft = undefined)}
                    >
                        Reset
                    </button>
                    <button class="small ${this.draft ? "primary" : ""}" aria-disabled=${!this.draft}>
                        Review change
                    </button>
                </div>
            </form>
            ${failing.map((target) => notice("warning", `${targetName(target)} has no available instance, so its share of the requests would fail.`))}
            ${errorNotice(this.draft && this.failure)}`;
    }

    /**
     * @param {number[]} weights
     * @param {number} index
     */
    #slider(weights, index) {
        const { route, context, palette } = this.row;
        const name = targetName(route.targets[index]);
        const label = `Share of ${name} in ${routeName(this.row)}`;
        /** @param {Event} event */
        const onInput = (event) => {
            if (!(/** @type {HTMLInputElement} */ (event.target).validity.valid)) return;
            // During one adjustment the ratio of the other targets is kept, so that rounding errors do not add up.
            if (!this.draft || this.#adjustment?.index !== index) this.#adjustment = { index, from: weights };
            this.failure = undefined;
            this.draft = {
                weights: rebalance(this.#adjustment.from, index, Number(inputValue(event))),
                version: this.draft?.version ?? context.publication.version,
            };
        };
        const value = String(weights[index]);
        return html`<div class="route-slider ${colourClass({ colour: palette.indexOf(name) })}">
            <strong>${name}</strong>
            <input
                type="range"
                aria-label=${label}
                aria-valuetext="${value}%"
                .value=${live(value)}
                @input=${onInput}
            />
            <span class="nowrap"
                ><input
                    type="number"
                    required
                    min="0"
                    max="100"
                    aria-label="${label}, in percent"
                    .value=${value}
                    @input=${onInput}
                />
                %</span
            >
        </div>`;
    }

    /** @param {SubmitEvent} event */
    async #review(event) {
        event.preventDefault();
        if (!this.draft || this.#reviewing) return;
        const { weights, version } = this.draft;
        const { index, context } = this.row;
        const { key } = context.publication;
        this.#reviewing = true;
        try {
            const [{ withWeights }, { reviewAndPublish }, { entry }] = await Promise.all([
                import("./weights.js"),
                import("../config/publish-dialog.js"),
                call("config/get", { namespace: this.namespace, key, version }),
            ]);
            const text = withWeights(
                toText(entry?.content ?? "") ?? "",
                [...context.parent, ["routes", index]],
                weights,
            );
            if (this.isConnected && (await reviewAndPublish({ key, text, base: entry }))) this.draft = undefined;
        } catch (failure) {
            this.failure = failure;
        }
        this.#reviewing = false;
    }
}

/** @param {Route} route */
function namespaceOf(route) {
    return "namespace" in route ? route.namespace : "";
}

/**
 * The number of instances that the node has counted for a target; undefined if the user may not read them.
 * @param {Api<"TargetSize">[] | undefined} sizes
 * @param {Api<"TrafficTarget">} target
 */
export function sizeOf(sizes, { service, subset, port }, namespace = "") {
    return sizes?.find(
        (size) =>
            size.namespace === namespace && size.service === service && size.subset === subset && size.port === port,
    )?.instances;
}

/** @param {Row} row */
function routeName({ route, index }) {
    return route.name || `routes[${index}]`;
}

/** @param {Row} row */
function source(row) {
    const { route, index } = row;
    const matches = route.matches.map(
        (match, i) =>
            html`<div class="route-match">
                ${i ? html`<small>or</small>` : nothing}${conditions(match).map((text) => html`<code>${text}</code> `)}
            </div>`,
    );
    return html`<div class="row">
            <span class="count">${index + 1}</span>
            <h3>${routeName(row)}</h3>
        </div>
        ${matches.length ? matches : html`<small>${index ? "All other requests" : "All requests"}</small>`}
        ${tags(settingLines(routeSettings(route)), "")}`;
}

/**
 * @param {Row} row
 * @param {number[]} weights
 * @returns {import("./flow.js").Branch[]}
 */
function branches({ route, context, palette }, weights) {
    if (route.redirect) {
        const { status, https, host, path } = route.redirect;
        return [
            {
                share: 100,
                title: `Redirect ${status || 301}`,
                detail: present(https && "HTTPS", host + path).join(" · "),
            },
        ];
    }
    if ("response" in route && route.response) {
        const { status, body } = route.response;
        return [
            {
                share: 100,
                title: `Response ${status || 200}`,
                detail: html`<span class="service-excerpt">${body}</span>`,
            },
        ];
    }
    if (!route.targets.length) return [targetBranch(OWN_INSTANCES, context.inspect)];
    return route.targets.map((target, i) => ({
        ...targetBranch(target, context.inspect, namespaceOf(route)),
        share: weights[i],
        colour: palette.indexOf(targetName(target)),
    }));
}

/**
 * @param {Api<"TrafficTarget">} target
 * @param {Context["inspect"]} inspect
 * @param {string} [namespace] empty for the current one
 */
function targetBranch(target, inspect, namespace = "") {
    const { selector, available } = inspect(target, namespace);
    const link = href("services", { ns: namespace || location.value.namespace, service: target.service });
    const details = present(
        namespace && namespace !== location.value.namespace && `namespace ${namespace}`,
        selector,
        target.port && `port ${target.port}`,
        target.tls && "TLS",
        available && count(available, "available instance"),
    );
    return {
        share: 100,
        title: target.service ? html`<a href=${link}>${targetName(target)}</a>` : targetName(target),
        detail: html`${details.join(" · ")}${available === 0 ? html`${details.length ? " · " : ""}<span class="text-error">no available instance</span>` : nothing}`,
    };
}

/**
 * The destination of a policy's requests that match no route.
 * @param {Context["inspect"]} inspect
 */
export function ownInstances(inspect) {
    return targetBranch(OWN_INSTANCES, inspect);
}

customElements.define("store-route", RouteElement);
