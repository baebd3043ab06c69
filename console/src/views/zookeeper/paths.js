// Paths of ZooKeeper's tree, and the permissions on them.
import { toText } from "../../core/bytes.js";
import { printable } from "../../core/format.js";
import { href } from "../../core/router.js";
import { can, readableScopes } from "../../core/session.js";

const MAX_TRAIL_STEPS = 8;

/** @param {string} path */
export function pathHref(path) {
    return href("zookeeper", { path: path !== "/" && path });
}

/** @param {string} path */
export function nameOf(path) {
    return path.slice(path.lastIndexOf("/") + 1);
}

/**
 * Returns a path or a name for display, with the middle of a long one left out.
 * @param {string} text
 */
export function shorten(text, length = 200) {
    return printable(text.length <= length ? text : `${text.slice(0, length / 2)}…${text.slice(-length / 2)}`);
}

/**
 * Returns links to the root and to the other ancestors of a node.
 * @param {string} path
 */
export function trailTo(path) {
    const names = path.split("/").slice(1, -1);
    const skipped = Math.max(0, names.length - MAX_TRAIL_STEPS);
    const steps = names.slice(skipped).map((name, i) => ({
        label: i === 0 && skipped ? "…" : shorten(name, 30),
        href: pathHref(`/${names.slice(0, skipped + i + 1).join("/")}`),
    }));
    return [{ label: "ZooKeeper", href: pathHref("/") }, ...steps];
}

/**
 * Whether the user may read a node. A permission on the prefix of its children includes the node.
 * @param {string} namespace
 * @param {string} path
 */
export function canRead(namespace, path) {
    return [path, `${path}/`].some((name) => can("read", "keys", namespace, name));
}

/**
 * Returns the paths below a node that the user's grants name. They lead past nodes that the user may not list.
 * @param {string} namespace
 * @param {string} path
 */
export function grantedBelow(namespace, path) {
    const paths = readableScopes("keys", namespace).map((scope) => (toText(btoa(scope)) ?? "").replace(/\/$/, ""));
    return [...new Set(paths)].filter((granted) => granted.startsWith(path === "/" ? path : `${path}/`));
}
