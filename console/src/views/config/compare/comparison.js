// Has the cluster compare a source with a target namespace, and turns a selection of the differences into a source.
import { call } from "../../../core/api.js";
import { can, canReadAll } from "../../../core/session.js";
import { keyOf, pathOf } from "../entry.js";
import { browse, inParallel, readNamespace, readSchemas } from "./listing.js";
import { requestPlan } from "./plan.js";

/**
 * @typedef {object} Sides
 * @property {string} from the source namespace, or the name of the directory
 * @property {import("./directory.js").Directory} [directory]
 * @property {string} to the target namespace
 * @property {string} group empty for all
 */
/** @typedef {Awaited<ReturnType<typeof compare>>} Comparison */
/** @typedef {ReturnType<typeof describe>} Difference */

/**
 * Includes the target's version, so that a selection never replaces a change that the user has not seen.
 * @param {Api<"ConfigPlanItem">} item
 */
export function idOf({ schema, key, expected }) {
    return `${schema ? "schema " : ""}${pathOf(key)} ${expected}`;
}

/**
 * @param {Sides} sides
 * @param {AbortSignal} signal
 */
export async function compare(sides, signal) {
    const { from, directory, to, group } = sides;
    const [source, targets] = await Promise.all([
        directory ?? readNamespace(from, group, signal),
        browse(to, group, signal),
    ]);
    /** @param {string} path */
    const inGroup = (path) => !group || keyOf(path).group === group;
    const paths = [...new Set([...source.entries.keys(), ...targets.keys()])].filter(inGroup);
    // An entry that one side hides from this user may well exist there.
    const readable = paths.filter((path) => namespacesOf(sides).every((ns) => can("read", "configuration", ns, path)));
    const schemas = [...source.schemas].filter(([path]) => inGroup(path) && isWhole(sides, keyOf(path).group));
    const entries = readable.flatMap((path) => source.entries.get(path) ?? []);
    const sent = entries.filter(({ draft, content }) => content !== undefined && !draft.secret);
    const allSchemas = isWhole(sides, group);
    const names = [...readable, ...schemas.map(([path]) => path)];
    const lists = {
        drafts: sent.map(({ draft, content }) => ({ ...draft, content })),
        withheld: entries.flatMap(({ draft: { key, secret }, content }) =>
            secret || content === undefined ? { key, secret } : [],
        ),
        schemas: schemas.map(([, schema]) => schema),
        scope: group ? [group] : source.scope,
        ...(allSchemas ? {} : limitTo(sides, names)),
    };
    const { items, unchanged } =
        allSchemas || names.length
            ? await requestPlan({ namespace: to, mode: "MODE_COMPARE", prune: true }, lists, signal)
            : { items: [], unchanged: 0 };
    const differences = items
        .map((item) => describe(item, sides, source, targets))
        .filter(({ state, content, version }) => state === "removed" || content !== undefined || version)
        .sort((a, b) => Number(b.item.schema) - Number(a.item.schema) || (a.path < b.path ? -1 : 1));
    const equal = unchanged + schemas.length - differences.filter((one) => one.item.schema && one.content).length;
    const emptySource = ![...source.entries.keys()].some(inGroup);
    return {
        sides,
        source,
        targets,
        differences,
        equal,
        unreadable: paths.length - readable.length,
        emptySource,
        allSchemas,
    };
}

/** @param {Sides} sides */
function namespacesOf({ from, directory, to }) {
    return directory ? [to] : [from, to];
}

/**
 * Whether the user may read all of a group on both sides, which its schemas need.
 * @param {Sides} sides
 * @param {string} group empty for all
 */
function isWhole(sides, group) {
    return namespacesOf(sides).every((namespace) => canReadAll("configuration", namespace, group && `${group}/`));
}

/**
 * Limits a plan to the groups of some names, or to the names themselves where the user may not read the whole group.
 * @param {Sides} sides
 * @param {string[]} paths
 */
function limitTo(sides, paths) {
    const keys = paths.map(keyOf);
    const groups = new Set([...new Set(keys.map(({ group }) => group))].filter((group) => isWhole(sides, group)));
    return { selected_groups: [...groups], selected_entries: keys.filter(({ group }) => !groups.has(group)) };
}

/**
 * @param {Api<"ConfigPlanItem">} item
 * @param {Sides} sides
 * @param {import("./plan.js").Source} source
 * @param {Awaited<ReturnType<typeof browse>>} targets
 */
function describe(item, { from, directory, to }, source, targets) {
    const path = pathOf(item.key);
    const key = keyOf(path);
    const { schema, action } = item;
    const [entry, target] = schema ? [] : [source.entries.get(path), targets.get(path)];
    const content = schema ? source.schemas.get(path)?.schema : entry?.content;
    const secret = Boolean(entry?.draft.secret || item.draft?.secret || target?.entry?.secret);
    const removed = !entry && !content;
    const known = action !== "ACTION_IGNORE" || item.differs;
    /** @type {"added" | "changed" | "removed" | "unknown"} what a promotion does; unknown if a secret hides it */
    const state = removed ? "removed" : item.expected === "0" ? "added" : known ? "changed" : "unknown";
    const names = key.name ? [path] : [path, `${path}\uffff`];
    const unknown = source.unknown.some((name) => name === `${key.group}/` || (schema && name === `schema ${path}`));
    const obstacle = [
        !names.every((name) => can(schema ? "manage" : "write", "configuration", to, name)) &&
            `Your role may not change it in ${to}`,
        entry?.draft.secret &&
            !directory &&
            !can("reveal", "configuration", from, path) &&
            `Your role may not reveal it in ${from}`,
        target && target.gray_version !== "0" && `A canary release is active in ${to}`,
        removed && unknown && "Its file may exist, but was not read",
        action === "ACTION_IGNORE" && !schema && !secret && item.reason,
    ].find(Boolean);
    return { id: idOf(item), item, path, key, state, secret, content, version: entry?.version, obstacle };
}

/**
 * Returns the source whose plan has only the selected changes, with the versions that were compared. This is the only read
 * of a secret, and only of a selected one.
 * @param {Comparison} comparison
 * @param {Difference[]} selected
 * @param {AbortSignal} signal
 */
export async function selectedSource({ sides, source, targets }, selected, signal) {
    const entries = selected.filter(({ item }) => !item.schema);
    const limits = limitTo(
        sides,
        selected.map(({ path }) => path),
    );
    /** @type {import("./plan.js").Draft[]} */
    const drafts = [];
    await inParallel(entries, async ({ path, key, version, content }) => {
        const draft = source.entries.get(path)?.draft;
        if (!draft) return;
        content ??= (await call("config/get", { namespace: sides.from, key, version }, { signal })).entry?.content;
        drafts.push({ ...draft, content });
    });
    // Pruning deletes all that a source lacks, so the source then also names everything that stays.
    const prune = selected.some(({ state }) => state === "removed");
    const chosen = new Set(entries.map(({ path }) => path));
    const withheld = [...(prune ? targets.keys() : [])]
        .filter((path) => !chosen.has(path))
        .map((path) => ({ key: keyOf(path) }));
    const schemas = await readSchemas(sides.to, prune ? limits.selected_groups : [], signal);
    for (const { path, key, content } of selected.filter(({ item }) => item.schema)) {
        if (content) schemas.set(path, { ...key, schema: content });
        else schemas.delete(path);
    }
    const named_secrets = entries.filter(({ secret }) => secret).map(({ key }) => key);
    return { prune, lists: { drafts, withheld, schemas: [...schemas.values()], named_secrets, ...limits } };
}
