// The dialogs that delete a key or a prefix.
import { html, nothing } from "lit";
import { ApiError, call } from "../../core/api.js";
import { count, number } from "../../core/format.js";
import { openDialog } from "../../ui/dialog.js";
import { errorNotice } from "../../ui/parts.js";
import { toast } from "../../ui/toast.js";
import { keyName, shortKey } from "./names.js";
import { entryOf } from "./parts.js";

const SAMPLE_KEYS = 5;

/**
 * @param {string} namespace
 * @param {string} prefix
 * @param {AbortSignal} [signal]
 */
export async function countKeys(namespace, prefix, signal) {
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
 * @param {string} namespace
 * @param {string} key
 * @returns {Promise<boolean | undefined>} true if the key was deleted
 */
export function deleteKey(namespace, key) {
    return openDialog({
        title: "Delete this key?",
        danger: true,
        confirm: "Delete key",
        body: () =>
            html`<p>This deletes ${keyName(key)} from the namespace <strong>${namespace}</strong>, and no other key.</p>
                <p class="muted">You can restore it from its history until the history is compacted.</p>`,
        submit: async () => {
            await call("kv/delete", { namespace, delete: { keys: { key: btoa(key) } } });
            toast(`Deleted ${shortKey(key)}.`);
            return true;
        },
    });
}

/**
 * Counts the keys of a prefix, and deletes them after a confirmation. If keys were created after the count, it asks once
 * more. The second confirmation includes new keys, so that a prefix with a steady writer can be deleted at all.
 * @param {string} namespace
 * @param {string} prefix
 * @returns {Promise<boolean | undefined>} true if the keys were deleted
 */
export async function deletePrefix(namespace, prefix) {
    /** @type {Awaited<ReturnType<typeof survey>>} */
    let seen;
    try {
        seen = await survey(namespace, prefix);
    } catch (failure) {
        return openDialog({ title: "The keys could not be counted", body: () => errorNotice(failure) });
    }
    let guarded = true;
    let progress = "";
    let redraw = () => {};
    return openDialog({
        title: "Delete all keys with this prefix?",
        danger: true,
        confirm: "Delete keys",
        body: (update) => {
            redraw = update;
            return html`<p>
                    This deletes <strong>${count(seen.total, "key")}</strong> under ${keyName(prefix)} from the
                    namespace <strong>${namespace}</strong>.
                </p>
                ${keySample(seen.keys, seen.total)}
                <p class="muted" role="status">
                    ${progress || "Deleted keys can be restored only one by one, until the history is compacted."}
                </p>`;
        },
        submit: async () => {
            const deleted = await deleteAll(namespace, prefix, guarded ? seen.revision : undefined, (done) => {
                progress = `Too many for one transaction, so they are deleted in batches: ${number(done)} so far.`;
                redraw();
            });
            if (deleted === undefined) {
                seen = await survey(namespace, prefix);
                guarded = false;
                throw new Error(
                    "Nothing was deleted, because keys were added after the count. Confirm again to delete all keys, including any that are still added.",
                );
            }
            toast(`Deleted ${count(deleted, "key")}.`);
            return true;
        },
    });
}

/**
 * @param {string} namespace
 * @param {string} prefix
 */
async function survey(namespace, prefix) {
    const range = { keys: { prefix: btoa(prefix) }, keys_only: true, with_count: true, limit: String(SAMPLE_KEYS) };
    const result = /** @type {Api<"RangeResult">} */ ((await call("kv/range", { namespace, range })).result);
    return {
        total: Number(result.count),
        revision: result.revision,
        keys: result.entries.map((entry) => atob(entry.key)),
    };
}

/**
 * @param {string} namespace
 * @param {string} prefix
 * @param {string | undefined} countedAt if a key was created after this revision, nothing is deleted
 * @param {(deleted: number) => void} onBatch
 * @returns {Promise<number | undefined>} the number of deleted keys; undefined if there is a newer key
 */
async function deleteAll(namespace, prefix, countedAt, onBatch) {
    const keys = { prefix: btoa(prefix) };
    /** @type {Sparse<Api<"Compare">>[]} */
    const compares = countedAt ? [{ keys, operator: "OPERATOR_LESS_OR_EQUAL", create_revision: countedAt }] : [];
    try {
        const { result } = await call("kv/txn", { namespace, txn: { compares, then: [{ delete: { keys } }] } });
        return result?.succeeded ? Number(result.results[0].delete?.deleted) : undefined;
    } catch (failure) {
        if (!(failure instanceof ApiError && failure.reason === "TOO_LARGE")) throw failure;
    }
    for (let deleted = 0; ; onBatch(deleted)) {
        const { next_start: end, keys: batch } = await call("kv/list", { namespace, prefix: keys.prefix });
        const selected = end ? { span: { start: entryOf(batch[0]).key, end } } : keys;
        deleted += Number((await call("kv/delete", { namespace, delete: { keys: selected } })).result?.deleted);
        if (!end) return deleted;
    }
}
