// The locks that Consul and etcd clients hold through keys.
//
// The Consul adapter keeps a key's flags and lock in companion keys, named KEY\0consul/NAME. An etcd client queues for a
// lock with the key LOCK/LEASE, which is attached to that lease; the oldest key holds the lock.
import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count } from "../../core/format.js";
import { notice } from "../../ui/parts.js";
import { directoryOf, MAX_KEY_BYTES, shortKey } from "./names.js";

/**
 * @typedef {object} KeyLock
 * @property {"Consul" | "etcd"} api
 * @property {string} name
 * @property {string} key the key whose deletion breaks the lock
 * @property {string} lease
 */

export const COMPANION = "\0consul/";
const HOLDER = `${COMPANION}holder`;

/** One scan reads at most this many names, as one call of `kv/search` does. */
export const SCANNED_KEYS = 50_000;

/** @param {string} name a key or a directory */
export function isCompanion(name) {
    return name.indexOf(COMPANION) > 0;
}

/**
 * @param {string} key
 * @param {string} lease the key's lease
 * @returns {KeyLock | undefined}
 */
export function lockOf(key, lease) {
    if (key.endsWith(HOLDER)) {
        const name = key.slice(0, -HOLDER.length);
        return { api: "Consul", name, key: name, lease };
    }
    if (lease === "0" || !key.endsWith(`/${BigInt.asUintN(64, BigInt(lease)).toString(16)}`)) return undefined;
    return { api: "etcd", name: directoryOf(key).slice(0, -1), key, lease };
}

/**
 * Reads a key with its companion keys, at one revision.
 * @param {string} namespace
 * @param {string} key
 * @param {AbortSignal} [signal]
 */
export async function loadKey(namespace, key, signal) {
    const { entry, header } = await call("kv/get", { namespace, key: btoa(key) }, { signal });
    const range = { keys: { prefix: btoa(key + COMPANION) }, revision: header?.revision, limit: "10" };
    const companions =
        entry && mayHaveCompanions(key)
            ? (await call("kv/range", { namespace, range }, { signal })).result?.entries
            : [];
    const [meta, holder] = ["meta", "holder"].map((name) =>
        companions?.find((other) => atob(other.key) === key + COMPANION + name),
    );
    // Flags that are older than the key were left behind by an earlier key of this name.
    const flags =
        meta && Number(meta.mod_revision) >= Number(entry?.create_revision)
            ? atob(meta.value).split(" ")[0]
            : undefined;
    const owner = holder ?? entry;
    return {
        entry,
        flags,
        session: holder && atob(holder.value),
        lock: owner && lockOf(atob(owner.key), owner.lease_id),
    };
}

/** @param {string} key */
function mayHaveCompanions(key) {
    return key.length + HOLDER.length <= MAX_KEY_BYTES;
}

/**
 * The keys to delete with a key. As in Consul, the lock delay of a session that has already expired stays.
 * @param {string} key
 * @param {boolean} held
 */
export function companionsToDelete(key, held) {
    const names = held ? ["meta", "holder", "delay"] : ["meta"];
    return mayHaveCompanions(key) ? names.map((name) => key + COMPANION + name) : [];
}

/**
 * Lists the keys under a prefix, with the locks among them and the revision of their latest write.
 * @param {{namespace: string, prefix: string, start?: string}} selection
 * @param {AbortSignal} [signal]
 */
export async function scanKeys({ namespace, prefix, start = "" }, signal) {
    /** @type {Api<"KeyValue">[]} */
    const entries = [];
    let next = btoa(start);
    do {
        const page = await call("kv/list", { namespace, prefix: btoa(prefix), start: next }, { signal });
        entries.push(...page.keys.flatMap(({ entry }) => entry ?? []));
        next = page.next_start;
    } while (next && entries.length < SCANNED_KEYS);
    const keys = entries.map((entry) => atob(entry.key));
    /** @type {Map<string, KeyLock & {waiters: number}>} */
    const locks = new Map();
    for (const entry of entries.sort((a, b) => Number(a.create_revision) - Number(b.create_revision))) {
        const lock = lockOf(atob(entry.key), entry.lease_id);
        const held = lock && locks.get(lock.api + lock.name);
        if (held) held.waiters++;
        else if (lock) locks.set(lock.api + lock.name, { ...lock, waiters: 0 });
    }
    const written = entries.reduce((latest, entry) => Math.max(latest, Number(entry.mod_revision)), 0);
    return { keys, written, locks: [...locks.values()].sort((a, b) => (a.name < b.name ? -1 : 1)), next: atob(next) };
}

/** @param {KeyLock[]} locks those that an action would break */
export function lockWarning(locks) {
    if (!locks.length) return nothing;
    const names = locks
        .slice(0, 5)
        .map(({ api, name }) => `${shortKey(name)} (${api})`)
        .join(", ");
    return notice(
        "warning",
        html`<strong>This breaks ${count(locks.length, "lock")}:</strong>
            ${names}${locks.length > 5 ? " and others" : ""}. Another client can then acquire a lock while its holder is
            still working.`,
    );
}
