// Loads one page of the tree, the flat list or a search, as the rows of a table.
import { call } from "../../core/api.js";
import { isCompanion } from "./key-locks.js";
import { entryOf } from "./parts.js";

const PAGE_ROWS = 50;
const NESTED_ROWS = 15;

/** A search without enough matches stops after this many keys, and the user decides whether to continue. */
const SEARCHED_KEYS = 1_000_000;

/**
 * @typedef {object} Row
 * @property {"key" | "directory" | "more"} kind `more` stands for the rest of an open directory
 * @property {string} name the whole key or prefix
 * @property {number} hidden the length of the prefix that the rows above already show
 * @property {number} depth
 * @property {boolean} [open]
 * @property {Api<"KeySummary">} [summary]
 */
/** @typedef {{rows: Row[], next: string, search?: {text: string, examined: number}}} Listing */
/** @typedef {{namespace: string, prefix: string, start: string, flat: boolean, text: string, expanded: string[]}} Selection */

/**
 * @param {Selection} selection
 * @param {AbortSignal} signal
 * @returns {Promise<Listing>}
 */
export function loadListing(selection, signal) {
    return selection.text ? search(selection, signal) : level(selection, 0, signal);
}

/**
 * @param {Selection} selection
 * @param {number} depth
 * @param {AbortSignal} signal
 * @returns {Promise<Listing>}
 */
async function level(selection, depth, signal) {
    const { namespace, prefix, start, flat, expanded } = selection;
    const limit = depth === 0 ? PAGE_ROWS : NESTED_ROWS;
    const request = { namespace, prefix: btoa(prefix), start: btoa(start), delimiter: btoa(flat ? "" : "/"), limit };
    const page = await call("kv/list", request, { signal });
    const directories = page.common_prefixes
        .map(atob)
        .filter((name) => !isCompanion(name))
        .map(async (name) => {
            /** @type {Row} */
            const row = { kind: "directory", name, hidden: prefix.length, depth, open: expanded.includes(name) };
            if (!row.open) return [row];
            const { rows, next } = await level({ ...selection, prefix: name, start: "" }, depth + 1, signal);
            /** @type {Row[]} */
            const more = next ? [{ kind: "more", name, hidden: prefix.length, depth: depth + 1 }] : [];
            return [row, ...rows, ...more];
        });
    const keys = page.keys.filter(isListed).map((summary) => keyRow(summary, prefix.length, depth));
    return { rows: [...(await Promise.all(directories)).flat(), ...keys], next: atob(page.next_start) };
}

/**
 * @param {Selection} selection
 * @param {AbortSignal} signal
 * @returns {Promise<Listing>}
 */
async function search({ namespace, prefix, start, text }, signal) {
    /** @type {Row[]} */
    const rows = [];
    let [next, examined] = [btoa(start), 0];
    do {
        const request = {
            namespace,
            prefix: btoa(prefix),
            text: btoa(text),
            start: next,
            limit: PAGE_ROWS - rows.length,
        };
        const page = await call("kv/search", request, { signal });
        rows.push(...page.keys.filter(isListed).map((summary) => keyRow(summary, 0, 0)));
        examined += Number(page.examined);
        next = page.next_start;
    } while (next && rows.length < PAGE_ROWS && examined < SEARCHED_KEYS);
    return { rows, next: atob(next), search: { text, examined } };
}

/**
 * @param {Api<"KeySummary">} summary
 * @param {number} hidden
 * @param {number} depth
 * @returns {Row}
 */
function keyRow(summary, hidden, depth) {
    return { kind: "key", name: atob(entryOf(summary).key), hidden, depth, summary };
}

/** @param {Api<"KeySummary">} summary */
function isListed(summary) {
    return !isCompanion(atob(entryOf(summary).key));
}
