// The three-way merge of two edits of one version, by lines, as diff3 and git do it.
import { diffLines, splitLines } from "../../core/line-diff.js";

/** @typedef {import("../../core/line-diff.js").Change} Change */

/**
 * A part of a text that both sides changed. `start` and `end` are the offsets of the part with its markers.
 * @typedef {{start: number, end: number, line: number, mine: string, theirs: string}} Conflict
 */

const [MINE, SEPARATOR, THEIRS] = ["<<<<<<< your change", "======= and", ">>>>>>> their change"];

/**
 * Applies the changes of both sides. Where they overlap and differ, the result has both between conflict markers.
 * @param {string} base
 * @param {string} mine
 * @param {string} theirs
 */
export function mergeText(base, mine, theirs) {
    const original = splitLines(base);
    const sides = [splitLines(mine), splitLines(theirs)];
    const changes = sides.flatMap((lines, side) =>
        diffLines(original, lines)
            .flatMap(byLine)
            .map((change) => ({ ...change, side })),
    );
    changes.sort((a, b) => a.fromStart - b.fromStart || a.fromEnd - b.fromEnd);
    const lineBreak = mine.includes("\r\n") && theirs.includes("\r\n") ? "\r\n" : "\n";
    let [merged, position] = ["", 0];
    for (let next = 0; next < changes.length;) {
        const region = [changes[next++]];
        let end = region[0].fromEnd;
        while (next < changes.length && overlaps(region, end, changes[next])) {
            end = Math.max(end, changes[next].fromEnd);
            region.push(changes[next++]);
        }
        const start = region[0].fromStart;
        const [a, b] = sides.map((lines, side) =>
            rewrite(
                lines,
                region.filter((change) => change.side === side),
                start,
                end,
            ),
        );
        merged += original.slice(position, start).join("");
        merged += a !== undefined && b !== undefined && a !== b ? marked(a, b, lineBreak) : (a ?? b);
        position = end;
    }
    return merged + original.slice(position).join("");
}

/**
 * Splits a replacement of N lines by N lines into one change for each line, so that a conflict in one line does not
 * make the user choose between the sides for its neighbours too.
 * @param {Change} change
 * @returns {Change[]}
 */
function byLine(change) {
    const { fromStart, fromEnd, toStart, toEnd } = change;
    if (fromEnd - fromStart !== toEnd - toStart) return [change];
    return Array.from({ length: fromEnd - fromStart }, (_, i) => ({
        fromStart: fromStart + i,
        fromEnd: fromStart + i + 1,
        toStart: toStart + i,
        toEnd: toStart + i + 1,
    }));
}

/**
 * Changes of neighbouring lines are independent, which suits files with one setting on each line. An insertion that
 * touches another change is not, because the order of the two is unknown.
 * @param {Change[]} region
 * @param {number} end
 * @param {Change} change
 */
function overlaps(region, end, change) {
    /** @param {Change} other */
    const insertsAtEnd = (other) => other.fromStart === end && other.toEnd - other.toStart > 0 && other.fromEnd === end;
    return change.fromStart < end || (change.fromStart === end && [...region, change].some(insertsAtEnd));
}

/**
 * One side's text for the lines `[start, end)` of the base; undefined if that side did not change them.
 * @param {string[]} lines
 * @param {Change[]} changes
 * @param {number} start
 * @param {number} end
 */
function rewrite(lines, changes, start, end) {
    const [first, last] = [changes[0], changes[changes.length - 1]];
    return first && lines.slice(first.toStart - (first.fromStart - start), last.toEnd + (end - last.fromEnd)).join("");
}

/**
 * @param {string} mine
 * @param {string} theirs
 * @param {string} lineBreak
 */
function marked(mine, theirs, lineBreak) {
    return [MINE, mine, SEPARATOR, theirs, THEIRS]
        .map((part) => (part === "" || part.endsWith("\n") ? part : part + lineBreak))
        .join("");
}

/**
 * Finds the conflicts that `mergeText` has marked and the user has not resolved yet.
 * @param {string} text
 * @returns {Conflict[]}
 */
export function findConflicts(text) {
    /** @type {Conflict[]} */
    const conflicts = [];
    if (!text.includes(MINE)) return conflicts;
    /** @type {Conflict | undefined} */
    let open;
    /** @type {"mine" | "theirs"} */
    let side = "mine";
    let offset = 0;
    for (const [index, line] of splitLines(text).entries()) {
        const bare = line.trimEnd();
        if (bare === MINE && !open)
            [open, side] = [{ start: offset, end: 0, line: index + 1, mine: "", theirs: "" }, "mine"];
        else if (open && bare === SEPARATOR) side = "theirs";
        else if (open && bare === THEIRS) {
            conflicts.push({ ...open, end: offset + line.length });
            open = undefined;
        } else if (open) open[side] += line;
        offset += line.length;
    }
    return conflicts;
}

/**
 * The number of the first line that is a conflict marker; 0 if there is none.
 * @param {string} text
 */
export function firstMarker(text) {
    const markers = [MINE, SEPARATOR, THEIRS];
    if (!markers.some((marker) => text.includes(marker))) return 0;
    return splitLines(text).findIndex((line) => markers.includes(line.trimEnd())) + 1;
}

/**
 * Merges all editable fields. If both sides changed the same field other than the text, the result has this user's
 * value, and the review shows that it replaces the other.
 * @param {import("./entry.js").Content} base
 * @param {import("./entry.js").Content} mine
 * @param {import("./entry.js").Content} theirs
 * @returns {import("./entry.js").Content}
 */
export function mergeContent(base, mine, theirs) {
    const labels = new Map(Object.entries(theirs.labels));
    for (const name of Object.keys(base.labels)) if (!Object.hasOwn(mine.labels, name)) labels.delete(name);
    for (const [name, value] of Object.entries(mine.labels)) if (base.labels[name] !== value) labels.set(name, value);
    return {
        text: mergeText(base.text, mine.text, theirs.text),
        format: mine.format === base.format ? theirs.format : mine.format,
        description: mine.description === base.description ? theirs.description : mine.description,
        labels: Object.fromEntries(labels),
    };
}
