// How change requests are listed, named and marked.
import { call } from "../../core/api.js";
import { badge } from "../../ui/parts.js";

/** @typedef {Api<"ChangeRequest">} ChangeRequest */

const NAMES_SHOWN = 3;

/** @type {Record<string, string>} */
const VERBS = {
    publish: "Publish",
    rollback: "Roll back",
    delete: "Delete",
    start_gray: "Canary release of",
    promote_gray: "Promote the canary of",
    set_schema: "Set the schema of",
    delete_schema: "Delete the schema of",
    set_retention: "Set the retention of",
    purge: "Purge",
    apply: "Change",
};

/** @type {Record<string, [import("../../ui/parts.js").Tone, string]>} */
const STATES = {
    STATE_OPEN: ["info", "Open"],
    STATE_STALE: ["warning", "Stale"],
    STATE_APPROVED: ["ok", "Approved"],
    STATE_REJECTED: ["error", "Rejected"],
    STATE_WITHDRAWN: ["neutral", "Withdrawn"],
};

/** @param {Api<"ReviewTarget">} target */
export function targetName({ group, name }) {
    return name ? `${group}/${name}` : group;
}

/**
 * A request of the kind "apply" can have both an entry and its schema as targets.
 * @param {Api<"ReviewTarget">} target
 */
export function targetTitle(target) {
    return `${target.schema ? "schema of " : ""}${targetName(target)}`;
}

/** @param {ChangeRequest} request */
export function summary({ kind, targets }) {
    const rest = targets.length - NAMES_SHOWN;
    const name = kind === "apply" ? targetTitle : targetName;
    const names = targets.slice(0, NAMES_SHOWN).map(name).join(", ");
    return `${VERBS[kind] ?? kind} ${names}${rest > 0 ? ` and ${rest} more` : ""}`;
}

/** @param {ChangeRequest} request */
export function stateName({ state }) {
    return STATES[state]?.[1] ?? state;
}

/** @param {ChangeRequest} request */
export function stateBadge(request) {
    return badge(STATES[request.state]?.[0] ?? "neutral", stateName(request));
}

/**
 * The open and the stale requests that the user may see.
 * @param {string} namespace
 * @param {AbortSignal} [signal]
 */
export async function loadOpenRequests(namespace, signal) {
    /** @type {ChangeRequest[]} */
    const requests = [];
    for (let more = true; more;) {
        const page = await call("review/list", { namespace, before_id: requests.at(-1)?.id }, { signal });
        requests.push(...page.requests);
        more = page.more && page.requests.length > 0;
    }
    return requests;
}
