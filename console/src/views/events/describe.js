// Gives a change event its icon and its link. The server puts it into words.
import { printable } from "../../core/format.js";
import { href } from "../../core/router.js";

/** @typedef {Api<"ChangeEvent">} ChangeEvent */

/**
 * @typedef {object} Kind
 * @property {string} param its name in the URL
 * @property {Api<"EventKind">} kind
 * @property {string} label
 * @property {import("../../ui/icons.js").IconName} icon
 * @property {import("../../core/session.js").Kind} permission
 * @property {(event: ChangeEvent) => string} link the view of the thing that changed
 */

/** @type {Kind[]} */
export const KINDS = [
    kind("services", "EVENT_KIND_SERVICE", "Services", "services", "services", service),
    kind("health", "EVENT_KIND_HEALTH", "Health", "activity", "services", service),
    kind("config", "EVENT_KIND_CONFIG", "Configuration", "file", "configuration", configuration),
    kind("traffic", "EVENT_KIND_TRAFFIC", "Traffic", "branch", "configuration", (event) =>
        link(event, "services", { service: event.name, tab: "traffic" }),
    ),
    kind("keys", "EVENT_KIND_KEY", "Keys", "key", "keys", (event) => link(event, "keys", { key: event.name })),
    kind("locks", "EVENT_KIND_LOCK", "Locks", "lock", "locks", (event) =>
        link(event, "locks", event.part ? {} : { lock: event.name }),
    ),
    kind("access", "EVENT_KIND_ACCESS", "Access", "shield", "access", (event) =>
        href("access", ["mode", "namespace"].includes(event.part) ? {} : { tab: `${event.part}s` }),
    ),
    kind("regions", "EVENT_KIND_REGION", "Regions", "branch", "cluster", () => href("overview")),
];

/**
 * @param {Kind["param"]} param
 * @param {Kind["kind"]} kind
 * @param {Kind["label"]} label
 * @param {Kind["icon"]} icon
 * @param {Kind["permission"]} permission
 * @param {Kind["link"]} link
 */
function kind(param, kind, label, icon, permission, link) {
    return { param, kind, label, icon, permission, link };
}

/** The service whose instances are the records of nodes. */
const NODES = "/nodes";

/** @type {Record<string, import("../../ui/parts.js").Tone>} */
const TONES = { HEALTH_STATUS_PASSING: "ok", HEALTH_STATUS_WARNING: "warning", HEALTH_STATUS_CRITICAL: "error" };

/** @param {ChangeEvent} event of one of the `KINDS` */
export function describe(event) {
    const found = /** @type {Kind} */ (KINDS.find((candidate) => candidate.kind === event.kind));
    const name = event.name === NODES && event.instance ? event.instance.node : event.name;
    return {
        kind: found,
        name: printable(name || found.label),
        link: found.link(event),
        summary: printable(event.summary),
        note: event.reason,
        tone: TONES[event.instance?.status ?? ""] ?? "neutral",
    };
}

/**
 * @param {ChangeEvent} event
 * @param {string} view
 * @param {import("../../core/router.js").Params} params
 */
function link(event, view, params) {
    return href(view, { ns: event.namespace, ...params });
}

/** @param {ChangeEvent} event */
function service(event) {
    const deleted = event.action === "EVENT_ACTION_DELETED";
    if (!event.instance) return link(event, "services", deleted ? {} : { service: event.name });
    const { node, id } = event.instance;
    if (event.name === NODES) return link(event, "services", { host: node });
    return link(event, "services", { service: event.name, ...(deleted ? {} : { node, id }) });
}

/** @param {ChangeEvent} event */
function configuration(event) {
    const request = event.config?.request;
    if (request) return link(event, "approvals", { request: request.id });
    if (event.part === "rule") return link(event, "approvals", { tab: "rules" });
    const entry = event.name.endsWith("/") ? undefined : event.name;
    if (event.part)
        return link(event, "config", { entry, tab: entry && (event.part === "schema" ? "schema" : "history") });
    const canary = /_CANARY_(STARTED|UPDATED|REJECTED)$/.test(event.action);
    return link(
        event,
        "config",
        canary ? { entry, tab: "rollout" } : { entry, tab: "history", to: event.config?.version },
    );
}
