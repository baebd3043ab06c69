// Chooses the namespace in which a user starts.
import { call } from "../core/api.js";
import { href, navigate, route } from "../core/router.js";
import { can, identity } from "../core/session.js";
import { SECTIONS } from "./sections.js";

const KINDS = /** @type {const} */ (["services", "configuration", "keys", "locks"]);

/**
 * Moves a user who may read nothing of the view in the namespace "default" to one that they may read. A link to an item is
 * left as it is.
 */
export async function openReadableNamespace() {
    const { view, namespace, params } = route.value;
    const own = SECTIONS.find((section) => section.view === view)?.kind;
    /** @param {string} name */
    const readable = (name) => (own ? [own] : KINDS).some((kind) => can("read", kind, name));
    if (namespace !== "default" || Object.keys(params).length > 0 || readable(namespace)) return;
    const granted = (identity.value?.grants ?? [])
        .map((grant) => grant.namespace)
        .filter((name) => name && readable(name));
    if (granted.length === 0) return;
    // A grant may name a pattern, so only the node knows the namespaces that match it and hold data.
    const { namespaces } = await call("namespaces/list", {});
    const ns = [...namespaces, ...granted].find((name) => !name.endsWith("*") && readable(name));
    if (ns && route.value.view === view) navigate(href(view, { ns }), { replace: true });
}
