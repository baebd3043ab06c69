// Templates and terms that the pages of this view share.
import { html, nothing } from "lit";
import { toBytes, toText } from "../../core/bytes.js";
import { count, number, printable } from "../../core/format.js";
import { href, route } from "../../core/router.js";
import { can } from "../../core/session.js";
import { icon } from "../../ui/icons.js";
import { badge, tabs } from "../../ui/parts.js";

/** @typedef {{label: string, icon: import("../../ui/icons.js").IconName, holders: string, waiters: string}} LockType */

/** @satisfies {Record<string, LockType>} */
const TYPES = {
    exclusive: { label: "Exclusive", icon: "lock", holders: "Holder", waiters: "Waiters" },
    shared: { label: "Shared", icon: "copy", holders: "Holders", waiters: "Waiters" },
    semaphore: { label: "Semaphore", icon: "overview", holders: "Holders", waiters: "Waiters" },
    election: { label: "Election", icon: "user", holders: "Leader", waiters: "Candidates" },
};

/**
 * The node stores no type for a lock. An election is an exclusive lock whose holder publishes a value.
 * @param {Api<"LockHolder"> | undefined} holder
 * @returns {LockType}
 */
export function typeOf(holder) {
    if (holder?.mode === "LOCK_MODE_PERMIT") return TYPES.semaphore;
    if (holder?.mode === "LOCK_MODE_SHARED") return TYPES.shared;
    return holder?.value ? TYPES.election : TYPES.exclusive;
}

/** @param {Api<"LockHolder"> | undefined} holder */
export function typeBadge(holder) {
    const type = typeOf(holder);
    return badge(type === TYPES.election ? "info" : "neutral", html`${icon(type.icon)}${type.label}`);
}

/** @param {{holder_count: number, permits: number}} lock */
export function permitsInUse({ holder_count, permits }) {
    if (!permits) return nothing;
    return html`<small class="lock-permits">
        <span .style=${`--share: ${holder_count / permits}`}></span>${number(holder_count)} of
        ${count(permits, "permit")}
    </small>`;
}

/** @param {string} value the value that a holder publishes, in Base64 */
export function valueText(value) {
    const text = toText(value);
    return text === undefined ? `${count(toBytes(value).length, "byte")} of binary data` : printable(text);
}

/**
 * The authenticated caller behind an owner name, which a client chooses freely.
 * @param {Api<"LockHolder"> | Api<"LockWaiter">} entry
 */
export function origin({ principal, from_address }) {
    return printable(principal || "anonymous") + (from_address ? ` from ${from_address}` : "");
}

/** @param {"" | "keys"} current */
export function sectionTabs(current) {
    if (!can("read", "keys", route.value.namespace)) return nothing;
    return tabs("Kinds of locks", [
        { label: "Store", href: href("locks"), current: current === "" },
        { label: "Consul and etcd", href: href("locks", { tab: "keys" }), current: current === "keys" },
    ]);
}
