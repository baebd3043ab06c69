// Finds a setting that two edits spell differently, such as `db.max-size` and `maxSize` below `db`. Applications such as
// Spring read both as one setting, so a merge that kept both would leave one of the edits without effect.
import { MAX_DEPTH, outline } from "./outline.js";

/** @typedef {import("./entry.js").Format} Format */

/**
 * Whether both sides added or changed one setting under different spellings.
 * @param {string[][]} versions the lines of the base and of both edits
 * @param {Format} format
 */
export function spellDifferently(versions, format) {
    const [base, ...edits] = versions.map((lines) => settings(lines, format, []));
    const known = new Set(base.map(({ path, text }) => path + text));
    const [mine, theirs] = edits.map((all) =>
        all.filter(({ path, text }) => !known.has(path + text)).map(({ path }) => path),
    );
    const [spellings, meanings] = [new Set(mine), new Set(mine.map(canonical))];
    return theirs.some((path) => meanings.has(canonical(path)) && !spellings.has(path));
}

/**
 * @param {string[]} source
 * @param {Format} format
 * @param {string[]} parents
 * @returns {{path: string, text: string}[]} the settings of all levels; a path has one name on each line
 */
function settings(source, format, parents) {
    if (parents.length > MAX_DEPTH) return [];
    return outline([source], format)[0].flatMap(({ lines, name, item, header }) => {
        if (name === undefined || item) return [];
        const path = [...parents, name];
        const children = header === undefined ? [] : settings(lines.slice(header), format, path);
        return [{ path: path.join("\n"), text: lines.join("") }, ...children];
    });
}

/** @param {string} path */
function canonical(path) {
    return path
        .replace(/\\u([\da-f]{4})/gi, (_, code) => String.fromCharCode(parseInt(code, 16)))
        .replace(/[\n._\\-]/g, "")
        .toLowerCase();
}
