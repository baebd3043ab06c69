// The settings that the node writes into index.html.

/** @param {string} name */
function setting(name) {
    return document.querySelector(`meta[name="${name}"]`)?.getAttribute("content") ?? "";
}

export const CLUSTER_NAME = setting("cluster.name");

/** How long, and for how many revisions, the history of keys is kept; 0 means no limit. */
export const HISTORY = {
    keepMs: Number(setting("history.keep-time")),
    keepRevisions: Number(setting("history.keep-revisions")),
};
