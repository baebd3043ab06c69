// Reads a namespace as the source of a plan. It requests only what the user may read, because each denial would be
// written to the audit log, and it never requests the content of a secret.
import { call } from "../../../core/api.js";
import { can, canReadAll, readableScopes } from "../../../core/session.js";
import { formatOf, pathOf, typeOf } from "../entry.js";

/** @typedef {import("./plan.js").Source} Source */

/** Leaves two of a browser's six connections to streams and to other windows. */
const PARALLEL_READS = 4;

/**
 * @template T
 * @param {Iterable<T>} items
 * @param {(item: T) => Promise<unknown>} action
 */
export async function inParallel(items, action) {
    const queue = [...items].reverse();
    const work = async () => {
        try {
            while (queue.length) await action(/** @type {T} */ (queue.pop()));
        } finally {
            queue.length = 0;
        }
    };
    await Promise.all(Array.from({ length: PARALLEL_READS }, work));
}

/**
 * Returns the readable entries by GROUP/NAME, without their labels and content.
 * @param {string} namespace
 * @param {string} group empty for all
 * @param {AbortSignal} signal
 */
export async function browse(namespace, group, signal) {
    if (!can("read", "configuration", namespace))
        throw new Error(`Your role may not read the configuration of the namespace ${namespace}.`);
    /** @type {Api<"ConfigSummary">[]} */
    const summaries = [];
    for (let more = true; more;) {
        const page = await call("config/browse", { namespace, group, after: summaries.at(-1)?.entry?.key }, { signal });
        summaries.push(...page.entries);
        more = page.more;
    }
    return new Map(summaries.map((summary) => [pathOf(summary.entry?.key), summary]));
}

/**
 * @param {string} namespace
 * @param {string} group empty for all
 * @param {AbortSignal} signal
 * @returns {Promise<Source>}
 */
export async function readNamespace(namespace, group, signal) {
    /** @type {Source["entries"]} */
    const entries = new Map();
    /** @param {Api<"ConfigEntry">} entry */
    const add = (entry) => {
        const { version, guessed_type, description, labels, secret } = entry;
        const key = /** @type {import("../entry.js").Key} */ (entry.key);
        const draft = { key, type: typeOf(formatOf(entry)), guessed_type, description, labels, secret };
        entries.set(pathOf(key), { draft, version, content: secret ? undefined : entry.content });
    };
    // List needs permission for a whole prefix. The other entries are read one by one.
    const scopes = readableScopes("configuration", namespace).filter((scope) => scope.includes("/"));
    const prefixes = [group && `${group}/`].filter((start) => canReadAll("configuration", namespace, start));
    const singles = [];
    for (const [path, { entry }] of prefixes.length ? [] : await browse(namespace, group, signal)) {
        if (!entry || entry.gray || prefixes.some((start) => path.startsWith(start))) continue;
        const prefix = [`${entry.key?.group}/`, ...scopes].find(
            (start) => path.startsWith(start) && canReadAll("configuration", namespace, start),
        );
        if (prefix) prefixes.push(prefix);
        else singles.push(entry);
    }
    await inParallel(prefixes, async (prefix) => {
        const [listed, name_prefix] = prefix.split("/");
        const request = { namespace, group: listed, name_prefix, with_content: true };
        for (let after, more = true; more;) {
            /** @type {Api<"ConfigListResponse">} */
            const page = await call("config/list", { ...request, after }, { signal });
            page.entries.forEach(add);
            [after, more] = [page.entries.at(-1)?.key, page.more];
        }
    });
    await inParallel(singles, async ({ key, version, secret }) => {
        const { entry } = await call("config/get", { namespace, key, version, metadata_only: secret }, { signal });
        if (entry) add(entry);
    });
    const whole = [...prefixes, ...(group ? [] : scopes)].filter(
        (start) => /^([\w@-][\w.@-]*\/)?$/.test(start) && canReadAll("configuration", namespace, start),
    );
    const groups = new Set(whole.map((start) => start.slice(0, -1)));
    return { entries, schemas: await readSchemas(namespace, groups, signal), scope: [], unknown: [] };
}

/**
 * @param {string} namespace
 * @param {Iterable<string>} groups wholly readable ones; an empty name means all
 * @param {AbortSignal} [signal]
 */
export async function readSchemas(namespace, groups, signal) {
    /** @type {Source["schemas"]} */
    const all = new Map();
    await inParallel(groups, async (listed) => {
        const { schemas } = await call("config/list-schemas", { namespace, group: listed }, { signal });
        for (const { group, name, schema } of schemas) all.set(pathOf({ group, name }), { group, name, schema });
    });
    return all;
}
