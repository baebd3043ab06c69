// URLs of the form #/VIEW?ns=NAMESPACE&NAME=VALUE. The fragment never reaches the server, so a reverse proxy needs no
// rewriting, and query parameters carry any text, including names such as "..".
import { Signal } from "./signal.js";

/** @typedef {Record<string, string | number | boolean | undefined>} Params */
/** @typedef {{view: string, namespace: string, params: Record<string, string | undefined>}} Route */

export const route = new Signal(parse());
addEventListener("hashchange", () => (route.value = parse()));

/** @returns {Route} */
function parse() {
    const [, view, query] = /^#?\/?([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
    const { ns, ...params } = Object.fromEntries(new URLSearchParams(query));
    return { view, namespace: ns || "default", params };
}

/**
 * Returns the URL of a view, in the current namespace unless `params.ns` names another. Empty parameters are omitted.
 * @param {string} view
 * @param {Params} [params]
 */
export function href(view, params = {}) {
    const query = new URLSearchParams();
    /** @type {Params} */
    const all = { ns: route.value.namespace, ...params };
    for (const [name, value] of Object.entries(all)) {
        if (value !== undefined && value !== "" && value !== false) query.set(name, String(value));
    }
    if (query.get("ns") === "default") query.delete("ns");
    return `#/${view}${query.size ? "?" : ""}${query.toString().replaceAll("%2F", "/")}`;
}

/**
 * Returns the current URL with some parameters changed.
 * @param {Params} changes
 */
export function hrefWith(changes) {
    return href(route.value.view, { ...route.value.params, ...changes });
}

/**
 * @param {string} url
 * @param {{replace?: boolean}} [options] `replace` adds no entry to the browser's history, as suits typing in a filter
 */
export function navigate(url, { replace = false } = {}) {
    history[replace ? "replaceState" : "pushState"](null, "", url);
    route.value = parse();
}
