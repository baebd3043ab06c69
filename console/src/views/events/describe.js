// Turns a change event into words and a link.
import { count, printable, size } from "../../core/format.js";
import { href } from "../../core/router.js";

/** @typedef {Api<"ChangeEvent">} ChangeEvent */

/**
 * @typedef {object} Description
 * @property {string} name what changed
 * @property {string} link the view of that thing
 * @property {string} summary what happened to it
 * @property {string} [note] text that a user or a check gave, such as the reason for a publication
 * @property {import("../../ui/parts.js").Tone} [tone]
 */

/**
 * @typedef {object} Kind
 * @property {string} param its name in the URL
 * @property {Api<"EventKind">} kind
 * @property {string} label
 * @property {import("../../ui/icons.js").IconName} icon
 * @property {import("../../core/session.js").Kind} permission
 * @property {(event: ChangeEvent) => Omit<Description, "name"> & {name?: string}} describe
 */

/** @type {Kind[]} */
export const KINDS = [
    kind("services", "EVENT_KIND_SERVICE", "Services", "services", "services", service),
    kind("health", "EVENT_KIND_HEALTH", "Health", "activity", "services", health),
    kind("config", "EVENT_KIND_CONFIG", "Configuration", "file", "configuration", configuration),
    kind("traffic", "EVENT_KIND_TRAFFIC", "Traffic", "branch", "configuration", traffic),
    kind("keys", "EVENT_KIND_KEY", "Keys", "key", "keys", key),
    kind("locks", "EVENT_KIND_LOCK", "Locks", "lock", "locks", lock),
    kind("access", "EVENT_KIND_ACCESS", "Access", "shield", "access", access),
];

/**
 * @param {Kind["param"]} param
 * @param {Kind["kind"]} kind
 * @param {Kind["label"]} label
 * @param {Kind["icon"]} icon
 * @param {Kind["permission"]} permission
 * @param {Kind["describe"]} describe
 */
function kind(param, kind, label, icon, permission, describe) {
    return { param, kind, label, icon, permission, describe };
}

/**
 * @param {ChangeEvent} event of one of the `KINDS`
 * @returns {Description & {kind: Kind}}
 */
export function describe(event) {
    const found = /** @type {Kind} */ (KINDS.find((candidate) => candidate.kind === event.kind));
    const description = found.describe(event);
    return {
        ...description,
        kind: found,
        name: printable(description.name ?? event.name),
        summary: printable(description.summary),
    };
}

/**
 * Returns the action in words, such as "canary started".
 * @param {ChangeEvent} event
 */
function action(event) {
    return event.action.replace("EVENT_ACTION_", "").replace("_", " ").toLowerCase();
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
function key(event) {
    const written = event.action === "EVENT_ACTION_DELETED" ? "" : ` · ${size(event.key?.size_bytes ?? 0)}`;
    return { link: link(event, "keys", { key: event.name }), summary: `Key ${action(event)}${written}` };
}

/** The service whose instances are the records of nodes. */
const NODES = "/nodes";

/** @param {ChangeEvent} event */
function instanceOf(event) {
    const { node = "", id = "" } = event.instance ?? {};
    if (event.name === NODES) return { name: node || id, noun: "Node", link: link(event, "services", { host: node }) };
    const exists = event.action !== "EVENT_ACTION_DELETED";
    return {
        noun: `Instance ${id}`,
        link: link(event, "services", { service: event.name, ...(exists ? { node, id } : {}) }),
    };
}

/** @param {ChangeEvent} event */
function service(event) {
    if (!event.instance) {
        const deleted = event.action === "EVENT_ACTION_DELETED";
        const changed = event.part === "policy" ? "Service policy updated" : `Callers moved: ${event.part}`;
        return {
            link: link(event, "services", deleted ? {} : { service: event.name }),
            summary: deleted ? "Service deleted" : changed,
        };
    }
    const { noun, ...subject } = instanceOf(event);
    const { address, weight, previous_weight: before } = event.instance;
    /** @type {Record<string, string>} */
    const verbs = {
        created: address ? `registered at ${address}` : "registered",
        deleted: "deregistered",
        drained: "is draining",
        undrained: "stopped draining",
    };
    // The API reports the default weight as 0.
    const [was, is] = [before || 100, weight || 100];
    const reweighted = before === undefined || was === is ? "" : ` · weight ${was} → ${is}`;
    return { ...subject, summary: `${noun} ${verbs[action(event)] ?? "updated"}${reweighted}` };
}

/**
 * @param {ChangeEvent} event
 * @returns {ReturnType<Kind["describe"]>}
 */
function health(event) {
    const { noun, ...subject } = instanceOf(event);
    const { check, status = "", output } = event.instance ?? {};
    const word = status.replace("HEALTH_STATUS_", "").toLowerCase();
    const heartbeat = word === "passing" ? "sends heartbeats again" : "missed its heartbeats";
    return {
        ...subject,
        summary: check === "heartbeat" ? `${noun} ${heartbeat}` : `${noun}: check ${check} is ${word}`,
        note: word === "passing" ? undefined : output,
        tone: word === "passing" ? "ok" : word === "warning" ? "warning" : "error",
    };
}

/**
 * @param {ChangeEvent} event
 * @param {string} noun
 */
function release(event, noun) {
    const { version, from_version: from, comment } = event.config ?? {};
    /** @type {Record<string, string>} */
    const summaries = {
        published: `${noun} published as version ${version}`,
        "rolled back": `${noun} rolled back to version ${from}, as version ${version}`,
        "canary started": `Canary release of version ${version} started`,
        "canary updated": `Canary release of version ${version} has a new rule`,
        "canary promoted": `Canary version ${version} promoted`,
        "canary aborted": `Canary release of version ${version} aborted`,
    };
    return { summary: summaries[action(event)] ?? `${noun} ${action(event)}`, note: comment };
}

/** @param {ChangeEvent} event */
function configuration(event) {
    const request = event.config?.request;
    if (request) {
        const others = request.targets.length > 1 ? ` · ${count(request.targets.length, "target")}` : "";
        const waits = action(event) === "submitted";
        return {
            link: link(event, "approvals", { request: request.id }),
            summary: `Change request ${request.id} ${waits ? "awaits approval" : action(event)}${others}`,
            note: event.config?.comment,
        };
    }
    const entry = event.name.endsWith("/") ? undefined : event.name;
    if (event.part) {
        const schema = event.part === "schema";
        return {
            link: link(event, "config", { entry, tab: entry && (schema ? "schema" : "history") }),
            summary: `${schema ? "Schema" : "Retention policy"} ${action(event)}`,
            note: event.config?.comment,
        };
    }
    const canary = ["canary started", "canary updated"].includes(action(event));
    const params = canary ? { tab: "rollout" } : { tab: "history", version: event.config?.version };
    return { link: link(event, "config", { entry, ...params }), ...release(event, "Entry") };
}

/** @param {ChangeEvent} event */
function traffic(event) {
    return {
        link: link(event, "services", { service: event.name, tab: "traffic" }),
        ...release(event, "Traffic policy"),
    };
}

/** @param {ChangeEvent} event */
function lock(event) {
    const { owner, token, remaining = 0 } = event.lock ?? {};
    const verb = action(event);
    if (event.part === "barrier") return { link: link(event, "locks", {}), summary: `${owner} ${verb} the barrier` };
    if (event.part === "latch") {
        const left = verb === "deleted" ? "" : ` · ${count(remaining, "countdown")} left`;
        return {
            link: link(event, "locks", {}),
            summary: `Latch ${verb === "updated" ? "counted down" : verb}${left}`,
        };
    }
    /** @type {Record<string, string>} */
    const verbs = { joined: "requested the lock", left: "gave up the lock", updated: "published a new value" };
    return { link: link(event, "locks", { lock: event.name }), summary: `${owner} ${verbs[verb]} · token ${token}` };
}

/** @param {ChangeEvent} event */
function access(event) {
    const { roles = [], mode = "" } = event.access ?? {};
    if (event.part === "mode") {
        const summary = `Mode set to ${mode.replace("ACCESS_MODE_", "").toLowerCase()}`;
        return { name: "Access control", link: href("access"), summary };
    }
    const noun = event.part[0].toUpperCase() + event.part.slice(1);
    const verb = event.part === "token" && action(event) === "deleted" ? "revoked" : action(event);
    return {
        link: href("access", { tab: `${event.part}s` }),
        summary: `${noun} ${verb}${roles.length ? ` · roles ${roles.join(", ")}` : ""}`,
    };
}
