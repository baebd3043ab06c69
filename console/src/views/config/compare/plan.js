// The calls of Config.Plan, and the requests for the steps of a plan. The cluster compares, validates and orders.
import { call } from "../../../core/api.js";
import { pathOf } from "../entry.js";

/** @typedef {Sparse<Api<"ConfigDraft">> & {key: import("../entry.js").Key}} Draft */
/** @typedef {Omit<Sparse<Api<"ConfigSource">>, "drafts_only">} Lists */
/** @typedef {Api<"ConfigPlanResponse">} Plan */

/**
 * The state that a target should get. Content is in Base64.
 * @typedef {object} Source
 * @property {Map<string, {draft: Draft, content?: string, version?: string}>} entries by GROUP/NAME. A skipped file and a
 *     secret of a namespace have no content, and a file has no version.
 * @property {Map<string, {group: string, name: string, schema: string}>} schemas by GROUP/NAME, or GROUP/ for a group
 * @property {string[]} scope the only groups that it describes; empty for all
 * @property {string[]} unknown the groups, as GROUP/, and the schemas, as "schema PATH", that it may lack by mistake
 */

/** Bytes of JSON. This is within the limits on the size of a request and on the number of its values. */
const PART_BYTES = 1_000_000;
/** Behind a balancer, each member may ask for each part. */
const SENDS_PER_PART = 10;

/**
 * Sends a source, and returns its plan with the items of all pages.
 * @param {ApiRequest<"config/plan">} options
 * @param {Lists} source
 * @param {AbortSignal} signal
 * @returns {Promise<Plan>}
 */
export async function requestPlan(options, source, signal) {
    const parts = split(source);
    // Browsers offer randomUUID only over HTTPS.
    const upload_id = crypto.getRandomValues(new Uint32Array(5)).join("-").padEnd(16, "-");
    const request = { ...options, upload_id, parts: parts.length };
    /** @type {Plan["items"]} */
    let items = [];
    /** @type {number | undefined} */
    let part = 0;
    for (let sent = 0; sent < SENDS_PER_PART * parts.length;) {
        /** @type {Plan} */
        const page = await call("config/plan", { ...request, part, source: parts[part ?? -1] }, { signal });
        part = page.missing_part;
        if (part !== undefined) sent++;
        else if (!page.pending) {
            items = items.concat(page.items);
            if (!page.more) return { ...page, items };
            Object.assign(request, { offset: items.length, plan_id: page.plan_id });
        }
    }
    throw new Error("Other large plans keep the members busy. Try again later.");
}

/** @param {Lists} source */
function split(source) {
    /** @type {Record<string, unknown[]>[]} */
    const parts = [{}];
    const encoder = new TextEncoder();
    let bytes = 0;
    for (const [field, list = []] of Object.entries(source)) {
        for (const item of list) {
            const size = encoder.encode(JSON.stringify(item)).length + 1;
            if (bytes > 0 && bytes + size > PART_BYTES) [parts[parts.length], bytes] = [{}, 0];
            bytes += size;
            (parts[parts.length - 1][field] ??= []).push(item);
        }
    }
    return /** @type {Lists[]} */ (parts);
}

/** @param {Plan} plan */
export function changesOf({ items }) {
    return items.filter(({ action }) => action !== "ACTION_IGNORE");
}

/**
 * Returns each step with the lists of its Config.Apply, and its number of changes.
 * @param {Plan} plan
 * @param {Lists} source
 */
export function stepsOf(plan, source) {
    const contents = new Map(source.drafts?.map(({ key, content }) => [`${key?.group}/${key?.name}`, content]));
    const schemas = new Map(source.schemas?.map(({ group, name, schema }) => [`${group}/${name}`, schema]));
    const steps = plan.steps.map((step) => {
        /** @type {Required<Pick<ApiRequest<"config/apply">, "drafts" | "deletions" | "schemas">>} */
        const lists = { drafts: [], deletions: [], schemas: [] };
        return { ...step, lists, changes: 0 };
    });
    for (const { key, schema, action, expected, draft, step, detach_step: detach } of changesOf(plan)) {
        const { lists } = steps[step];
        steps[step].changes++;
        if (detach !== undefined) steps[detach].lists.schemas.push({ ...key, expected_revision: expected });
        const expected_revision = detach === undefined ? expected : "0";
        if (schema) lists.schemas.push({ ...key, schema: schemas.get(pathOf(key)), expected_revision });
        else if (action === "ACTION_DELETE") lists.deletions.push({ key, expected_version: expected });
        else lists.drafts.push({ ...draft, content: contents.get(pathOf(key)) });
    }
    return steps;
}
