import { call } from "../../core/api.js";

/**
 * Writes a value if the key is still as the user saw it. An existing key keeps its lease.
 * @param {string} namespace
 * @param {string} key
 * @param {Api<"KeyValue"> | undefined} expected undefined if the key must not exist
 * @param {string} value in Base64
 * @returns {Promise<{written: boolean, current?: Api<"KeyValue">}>} `current` is the entry that prevented the write
 */
export async function compareAndSet(namespace, key, expected, value) {
    const keys = { key: btoa(key) };
    const txn = {
        compares: [{ keys, mod_revision: expected?.mod_revision ?? "0" }],
        then: [{ put: { key: keys.key, value, keep_lease: expected !== undefined } }],
        otherwise: [{ range: { keys } }],
    };
    const { result } = await call("kv/txn", { namespace, txn });
    return { written: Boolean(result?.succeeded), current: result?.results[0].range?.entries[0] };
}
