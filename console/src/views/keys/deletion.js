// The dialogs that delete a key or a prefix.
import { html, nothing } from "lit";
import { ApiError, call } from "../../core/api.js";
import { HISTORY } from "../../core/cluster.js";
import { count, duration, number } from "../../core/format.js";
import { notice } from "../../ui/parts.js";
import { confirmPlan } from "../../ui/plan-dialog.js";
import { toast } from "../../ui/toast.js";
import {
    COMPANION,
    companionsToDelete,
    isCompanion,
    loadKey,
    lockWarning,
    scanKeys,
    SCANNED_KEYS,
} from "./key-locks.js";
import { keyName, shortKey } from "./names.js";
import { author, entryOf, valueDiff } from "./parts.js";

const SAMPLE_KEYS = 5;

/**
 * Counts the keys of a prefix. Consul's companion keys are left out, unless there are too many keys to search for them.
 * @param {string} namespace
 * @param {string} prefix
 * @param {AbortSignal} signal
 */
export async function countKeys(namespace, prefix, signal) {
    let total = Number((await countStored(namespace, prefix, signal)).count);
    if (total > SCANNED_KEYS) return total;
    const request = { namespace, prefix: btoa(prefix), text: btoa(COMPANION), case_sensitive: true, start: "" };
    do {
        const page = await call("kv/search", request, { signal });
        total -= page.keys.length;
        request.start = page.next_start;
    } while (request.start);
    return Math.max(0, total);
}

/** How long a deleted value can be restored. */
function retention() {
    const { keepMs, keepRevisions } = HISTORY;
    const limits = [keepMs ? duration(keepMs) : "", keepRevisions ? count(keepRevisions, "revision") : ""].filter(
        Boolean,
    );
    return `${limits.length ? `for up to ${limits.join(" or ")}, ` : ""}until the history is compacted`;
}

/**
 * @param {string} namespace
 * @param {string} prefix
 * @param {AbortSignal} [signal]
 */
async function countStored(namespace, prefix, signal) {
    const range = { keys: { prefix: btoa(prefix) }, count_only: true };
    return /** @type {Api<"RangeResult">} */ ((await call("kv/range", { namespace, range }, { signal })).result);
}

/**
 * Names the first few of the keys that an action deletes.
 * @param {string[]} keys
 * @param {number} total
 */
export function keySample(keys, total) {
    const shown = keys.slice(0, SAMPLE_KEYS);
    if (shown.length === 0) return nothing;
    return html`<ul class="key-sample">
        ${shown.map((key) => html`<li>${keyName(key)}</li>`)}
        ${total > shown.length ? html`<li class="muted">and ${number(total - shown.length)} more</li>` : nothing}
    </ul>`;
}

/**
 * Deletes a key if it is still as the user saw it. If it was written meanwhile, the dialog shows the change and asks again.
 * @param {string} namespace
 * @param {string} key
 * @param {Awaited<ReturnType<typeof loadKey>>} shown
 * @returns {Promise<boolean | undefined>} true if the key was deleted
 */
export function deleteKey(namespace, key, shown) {
    let changed = false;
    const force = html`<label class="check"
        ><input type="checkbox" name="force" />Delete it even if it changes again</label
    >`;
    return confirmPlan({
        title: "Delete this key?",
        danger: true,
        confirm: "Delete key",
        inputs: () => (changed ? force : nothing),
        plan: async (values) => {
            const seen = await loadKey(namespace, key);
            if (!seen.entry) throw new Error("This key has already been deleted.");
            changed ||= seen.entry.mod_revision !== shown.entry?.mod_revision;
            return { ...seen, entry: seen.entry, forced: values.has("force") };
        },
        // Acquiring a lock writes the key too, so this also detects a new holder.
        outcome: ({ entry, forced }) => forced || entry.mod_revision,
        body: ({ entry, lock }) =>
            html`<p>This deletes ${keyName(key)} from the namespace <strong>${namespace}</strong>, and no other key.</p>
                ${lockWarning(lock ? [lock] : [])}
                ${changed ? valueDiff(`The change by ${author(entry)}`, shown.entry?.value ?? "", entry.value) : nothing}
                <p class="muted">You can restore it ${retention()}.</p>`,
        submit: async ({ entry, session, forced }) => {
            const compares = forced ? [] : [{ keys: { key: btoa(key) }, mod_revision: entry.mod_revision }];
            const then = [key, ...companionsToDelete(key, Boolean(session) || forced)].map((name) => ({
                delete: { keys: { key: btoa(name) } },
            }));
            if (!(await call("kv/txn", { namespace, txn: { compares, then } })).result?.succeeded) throw conflict();
            toast(`Deleted ${shortKey(key)}.`);
            return true;
        },
    });
}

function conflict() {
    return new ApiError({ code: "ABORTED", reason: "VERSION_CONFLICT", message: "A key has just been written." });
}

/**
 * Counts the keys of a prefix, and deletes them after a confirmation. If keys were written after the count, it asks
 * again. The user can then include new keys, so that a prefix with a steady writer can be deleted at all.
 * @param {string} namespace
 * @param {string} prefix
 * @returns {Promise<boolean | undefined>} true if the keys were deleted
 */
export function deletePrefix(namespace, prefix) {
    /** @type {number | undefined} */
    let first;
    let changed = false;
    const force = html`<label class="check"
        ><input type="checkbox" name="force" />Also delete the keys that are written meanwhile</label
    >`;
    let progress = "";
    let redraw = () => {};
    return confirmPlan({
        title: "Delete all keys with this prefix?",
        danger: true,
        confirm: "Delete keys",
        inputs: () => (changed ? force : nothing),
        plan: async (values) => {
            const seen = await survey(namespace, prefix);
            changed ||= (first ??= seen.written) !== seen.written;
            return { ...seen, forced: values.has("force") };
        },
        outcome: ({ total, written, forced }) => forced || [total, written],
        body: (seen, update) => {
            redraw = update;
            return html`<p>
                    This deletes <strong>${count(seen.total, "key")}</strong> under ${keyName(prefix)} from the
                    namespace <strong>${namespace}</strong>.
                </p>
                ${keySample(seen.keys, seen.total)} ${lockWarning(seen.locks)}
                ${seen.partial ? notice("info", `Only the first ${number(SCANNED_KEYS)} keys were checked for Consul and etcd locks.`) : nothing}
                <p class="muted" role="status">
                    ${progress || `Deleted keys can be restored only one by one, ${retention()}.`}
                </p>`;
        },
        submit: async (seen) => {
            const deleted = await deleteAll(namespace, prefix, seen.forced ? undefined : seen.revision, (done) => {
                progress = `Too many for one transaction, so they are deleted in batches: ${number(done)} so far.`;
                redraw();
            });
            changed ||= deleted === undefined;
            if (deleted === undefined) throw conflict();
            toast(`Deleted ${count(Math.max(0, deleted - seen.companions), "key")}.`);
            return true;
        },
    });
}

/**
 * @param {string} namespace
 * @param {string} prefix
 */
async function survey(namespace, prefix) {
    const stored = await countStored(namespace, prefix);
    const { keys, locks, next, written } = await scanKeys({ namespace, prefix });
    const listed = keys.filter((key) => !isCompanion(key));
    const companions = keys.length - listed.length;
    return {
        total: Number(stored.count) - companions,
        revision: stored.revision,
        written,
        keys: listed,
        companions,
        locks,
        partial: Boolean(next),
    };
}

/**
 * @param {string} namespace
 * @param {string} prefix
 * @param {string | undefined} countedAt if a key was written after this revision, nothing is deleted
 * @param {(deleted: number) => void} onBatch
 * @returns {Promise<number | undefined>} the number of deleted keys; undefined if there is a newer key
 */
async function deleteAll(namespace, prefix, countedAt, onBatch) {
    const keys = { prefix: btoa(prefix) };
    const all = prefix === "";
    /** @type {Sparse<Api<"Compare">>[]} */
    const compares = countedAt ? [{ keys, operator: "OPERATOR_LESS_OR_EQUAL", mod_revision: countedAt }] : [];
    try {
        const { result } = await call("kv/txn", { namespace, txn: { compares, then: [{ delete: { keys, all } }] } });
        return result?.succeeded ? Number(result.results[0].delete?.deleted) : undefined;
    } catch (failure) {
        if (!(failure instanceof ApiError && failure.reason === "TOO_LARGE")) throw failure;
    }
    for (let deleted = 0; ; onBatch(deleted)) {
        const { next_start: end, keys: batch } = await call("kv/list", { namespace, prefix: keys.prefix });
        const selected = end ? { span: { start: entryOf(batch[0]).key, end } } : keys;
        deleted += Number((await call("kv/delete", { namespace, delete: { keys: selected, all } })).result?.deleted);
        if (!end) return deleted;
    }
}
