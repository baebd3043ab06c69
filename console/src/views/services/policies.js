// What traffic policies and gateways have in common: both are configuration entries.
import { html, nothing } from "lit";
import { href, route } from "../../core/router.js";
import { can, canReadAll, readableScopes } from "../../core/session.js";
import { Subscription } from "../../core/subscription.js";
import { icon } from "../../ui/icons.js";

/** @typedef {import("../config/entry.js").Key} Key */

export const TRAFFIC = "store.traffic";
export const GATEWAY = "store.gateway";

/**
 * @param {"read" | "write"} action
 * @param {Key} key
 */
export function mayAccess(action, { group, name }) {
    return can(action, "configuration", route.value.namespace, `${group}/${name}`);
}

/** Which gateways of the namespace the user may read; undefined if none. */
export function readableGateways() {
    const { namespace } = route.value;
    if (canReadAll("configuration", namespace, `${GATEWAY}/`)) return "all";
    return readableScopes("configuration", namespace).some((scope) => scope.startsWith(`${GATEWAY}/`))
        ? "some"
        : undefined;
}

/**
 * The URL of an entry in the Configuration view.
 * @param {Key} key
 * @param {"edit" | "history" | "rollout"} tab
 */
export function configHref({ group, name }, tab) {
    return href("config", { entry: `${group}/${name}`, tab });
}

/**
 * @param {Key} key
 * @param {string} label
 */
export function editButton(key, label) {
    if (!mayAccess("write", key)) return nothing;
    return html`<a class="button primary" href=${configHref(key, "edit")}>${icon("edit")}${label}</a>`;
}

/**
 * @param {Key} key
 * @param {string} noun
 */
export function entryActions(key, noun) {
    return html`<a class="button" href=${configHref(key, "history")}>${icon("clock")}History</a
        >${editButton(key, `Edit ${noun}`)}`;
}

/**
 * Refreshes a query whenever a traffic policy or a gateway of the namespace may have changed.
 * @param {import("../../core/view.js").View} host
 * @param {{refresh: () => void}} query
 */
export function refreshOnPublication(host, query) {
    /** @type {ApiRequest<"events/watch">} */
    const request = { namespace: host.namespace, filter: { kinds: ["EVENT_KIND_CONFIG", "EVENT_KIND_TRAFFIC"] } };
    /** @param {Api<"ChangeEvent">} event */
    const relevant = ({ kind, name }) => kind === "EVENT_KIND_TRAFFIC" || name.startsWith(`${GATEWAY}/`);
    new Subscription(
        host,
        "events/watch",
        () => (host.can("read", "configuration") ? request : undefined),
        ({ events }, fresh) => (fresh || events.some(relevant)) && query.refresh(),
    );
}
