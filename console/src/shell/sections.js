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
    { view: "", label: "Overview", icon: "overview", load: () => import("../views/overview/index.js") },
    {
        view: "services",
        label: "Services",
        icon: "services",
        kind: "services",
        load: () => import("../views/services/index.js"),
    },
    {
        view: "config",
        label: "Configuration",
        icon: "file",
        kind: "configuration",
        load: () => import("../views/config/index.js"),
    },
    { view: "keys", label: "Keys", icon: "key", kind: "keys", load: () => import("../views/keys/index.js") },
    { view: "locks", label: "Locks", icon: "lock", kind: "locks", load: () => import("../views/locks/index.js") },
    { view: "events", label: "Events", icon: "activity", load: () => import("../views/events/index.js") },
    { view: "access", label: "Access", icon: "shield", load: () => import("../views/access/index.js") },
];

export function visibleSections() {
    return SECTIONS.filter((section) => !section.kind || can("read", section.kind));
}
