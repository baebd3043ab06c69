import { loadStyles } from "../core/element.js";
import { can } from "../core/session.js";

/**
 * @typedef {object} Section
 * @property {string} view its name in the URL
 * @property {string} label
 * @property {import("../ui/icons.js").IconName} icon
 * @property {() => Promise<{default: new () => HTMLElement}>} load a view's modules are loaded when it is first opened
 * @property {import("../core/session.js").Kind} [kind] the link is shown only to a user who may read some of this kind
 */

/** @type {Section[]} */
export const SECTIONS = [
    { view: "", label: "Overview", icon: "overview", load: () => loadView("overview") },
    {
        view: "services",
        label: "Services",
        icon: "services",
        kind: "services",
        load: () => loadView("services"),
    },
    {
        view: "config",
        label: "Configuration",
        icon: "file",
        kind: "configuration",
        load: () => loadView("config"),
    },
    { view: "approvals", label: "Approvals", icon: "check", kind: "configuration", load: () => loadView("approvals") },
    { view: "keys", label: "Keys", icon: "key", kind: "keys", load: () => loadView("keys") },
    { view: "locks", label: "Locks", icon: "lock", kind: "locks", load: () => loadView("locks") },
    { view: "zookeeper", label: "ZooKeeper", icon: "tree", kind: "keys", load: () => loadView("zookeeper") },
    { view: "events", label: "Events", icon: "activity", load: () => loadView("events") },
    { view: "access", label: "Access", icon: "shield", load: () => loadView("access") },
];

export function visibleSections() {
    return SECTIONS.filter((section) => !section.kind || can("read", section.kind));
}

/**
 * Loads a view's style sheet beside its modules, which would request it only after all of them have arrived.
 * @param {string} name the view's directory
 */
function loadView(name) {
    void loadStyles(import.meta.resolve(`../views/${name}/${name}.css`));
    return import(`../views/${name}/index.js`);
}
