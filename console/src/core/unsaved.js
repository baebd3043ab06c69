// The edits that closing the tab or signing out would lose.

/** The start of the keys under which views keep drafts in the tab's session storage. */
export const DRAFT_PREFIX = `store.draft ${location.pathname} `;

/** The same for the drafts that have been submitted for approval, which need no warning. */
export const SUBMITTED_PREFIX = `store.submitted ${location.pathname} `;

/** @type {Map<string, unknown>[]} */
const tracked = [];

addEventListener("beforeunload", (event) => hasDrafts() && event.preventDefault());

/** @param {Map<string, unknown>} drafts the drafts that a view keeps in memory */
export function trackDrafts(drafts) {
    tracked.push(drafts);
}

export function storedDraftKeys(prefix = DRAFT_PREFIX) {
    return Object.keys(sessionStorage).filter((key) => key.startsWith(prefix));
}

export function hasDrafts() {
    return tracked.some((drafts) => drafts.size > 0) || storedDraftKeys().length > 0;
}

export function discardAllDrafts() {
    for (const drafts of tracked) drafts.clear();
    for (const key of [...storedDraftKeys(), ...storedDraftKeys(SUBMITTED_PREFIX)]) sessionStorage.removeItem(key);
}
