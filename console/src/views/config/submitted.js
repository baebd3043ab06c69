// The drafts that the user has submitted for approval. The node deletes the content of a request that it closes, so the tab
// keeps the latest one of each entry. Like any draft, that of a secret stays in memory.
import { identity } from "../../core/session.js";
import { SUBMITTED_PREFIX } from "../../core/unsaved.js";
import { pathOf } from "./entry.js";

/** @typedef {{request: string, draft: import("./drafts.js").Draft}} Submitted */

/** @type {Map<string, Submitted>} */
const inMemory = new Map();

/** @type {(namespace: string, key: import("./entry.js").Key) => string} */
const idOf = (namespace, key) => SUBMITTED_PREFIX + JSON.stringify([identity.value?.principal, namespace, pathOf(key)]);

/**
 * @param {string} namespace
 * @param {import("./entry.js").Key} key
 * @param {Submitted} submitted
 */
export function keepSubmitted(namespace, key, submitted) {
    const id = idOf(namespace, key);
    inMemory.set(id, submitted);
    sessionStorage.removeItem(id);
    try {
        if (!submitted.draft.content.secret) sessionStorage.setItem(id, JSON.stringify(submitted));
    } catch {
        // The storage is full, so the draft lasts until the page is reloaded.
    }
}

/**
 * The draft of a request, if the user has submitted it in this tab.
 * @param {string} namespace
 * @param {import("./entry.js").Key} key
 * @param {string} request
 */
export function findSubmitted(namespace, key, request) {
    const id = idOf(namespace, key);
    /** @type {Submitted | null} */
    const submitted = inMemory.get(id) ?? JSON.parse(sessionStorage.getItem(id) ?? "null");
    return submitted?.request === request ? submitted.draft : undefined;
}
