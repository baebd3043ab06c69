// Unpublished edits. They are kept in the tab's session storage, so they survive navigation, a reload and a new sign-in.
// Any entry may hold a password, so drafts are not written to local storage, which outlives the session. A browser may
// also save session storage to disk, so the draft of a secret entry stays in memory.
import { identity } from "../../core/session.js";
import { DRAFT_PREFIX, storedDraftKeys, trackDrafts } from "../../core/unsaved.js";
import { pathOf } from "./entry.js";

/** @typedef {import("./entry.js").Key} Key */
/**
 * `conflicts` names the fields other than the text that a merge could not decide.
 * @typedef {{base: import("./entry.js").Head, content: import("./entry.js").Content, conflicts?: string[]}} Draft
 */

/** @type {Map<string, Draft>} */
const drafts = new Map(
    storedDraftKeys(`${DRAFT_PREFIX}[`).map((id) => [id, JSON.parse(sessionStorage.getItem(id) ?? "")]),
);
trackDrafts(drafts);

// The draft of a secret may hold revealed content, so it never passes to the next user of the tab.
let owner = identity.value?.principal;
identity.subscribe((caller) => {
    if (caller?.principal === owner) return;
    owner = caller?.principal;
    for (const [id, { base, content }] of drafts) if (base.secret || content.secret) drafts.delete(id);
});

/** @param {string} namespace */
function scope(namespace) {
    return `${DRAFT_PREFIX}${JSON.stringify([namespace])} `;
}

/**
 * @param {string} namespace
 * @param {Key} key
 */
export function findDraft(namespace, key) {
    return drafts.get(scope(namespace) + pathOf(key));
}

/**
 * The GROUP/NAME of each entry with a draft.
 * @param {string} namespace
 */
export function draftPaths(namespace) {
    const prefix = scope(namespace);
    return [...drafts.keys()].filter((id) => id.startsWith(prefix)).map((id) => id.slice(prefix.length));
}

/**
 * @param {string} namespace
 * @param {Key} key
 * @param {Draft} draft
 * @returns {boolean} false if the draft lasts only until the page is reloaded: it is secret, or the storage is full
 */
export function saveDraft(namespace, key, draft) {
    const id = scope(namespace) + pathOf(key);
    drafts.set(id, draft);
    if (draft.content.secret) {
        sessionStorage.removeItem(id);
        return false;
    }
    try {
        sessionStorage.setItem(id, JSON.stringify(draft));
        return true;
    } catch {
        return false;
    }
}

/**
 * @param {string} namespace
 * @param {Key} key
 */
export function discardDraft(namespace, key) {
    const id = scope(namespace) + pathOf(key);
    drafts.delete(id);
    sessionStorage.removeItem(id);
}
