// The markers with which a draft holds both sides of a conflict, so that the user can also resolve it in the editor.
import { splitLines } from "../../core/line-diff.js";

/** @typedef {{mine: string, theirs: string}} Sides */

/**
 * A part of a text that both sides changed. `start` and `end` are the offsets of the part with its markers.
 * @typedef {Sides & {start: number, end: number, line: number}} Conflict
 */

const [MINE, SEPARATOR, THEIRS] = ["<<<<<<< your change", "======= and", ">>>>>>> their change"];

/** Follows a side whose last line break was added only to put the next marker on its own line. */
const NO_BREAK = "\\\\\\\\\\\\\\ no line break at the end";

/**
 * @param {Sides} sides
 * @param {string} lineBreak
 */
export function markConflict({ mine, theirs }, lineBreak) {
    const [a, b] = [mine, theirs].map((side) => (endsLine(side) ? side : side + lineBreak + NO_BREAK + lineBreak));
    return MINE + lineBreak + a + SEPARATOR + lineBreak + b + THEIRS + lineBreak;
}

/** @param {string} text */
function endsLine(text) {
    return text === "" || text.endsWith("\n");
}

/**
 * Finds the conflicts that the user has not resolved yet.
 * @param {string} text
 * @returns {Conflict[]}
 */
export function findConflicts(text) {
    /** @type {Conflict[]} */
    const conflicts = [];
    if (!text.includes(MINE)) return conflicts;
    /** @type {Conflict | undefined} */
    let open;
    /** @type {keyof Sides} */
    let side = "mine";
    let offset = 0;
    for (const [index, line] of splitLines(text).entries()) {
        const bare = line.trimEnd();
        if (bare === MINE && !open)
            [open, side] = [{ start: offset, end: 0, line: index + 1, mine: "", theirs: "" }, "mine"];
        else if (open && bare === SEPARATOR) side = "theirs";
        else if (open && bare === NO_BREAK) open[side] = open[side].slice(0, line.endsWith("\r\n") ? -2 : -1);
        else if (open && bare === THEIRS) {
            conflicts.push({ ...open, end: offset + line.length });
            open = undefined;
        } else if (open) open[side] += line;
        offset += line.length;
    }
    return conflicts;
}

/**
 * Replaces a conflict with the bytes of one side, or with both sides on separate lines.
 * @param {string} text
 * @param {Conflict} conflict
 * @param {keyof Sides | "both"} kept
 */
export function resolveConflict(text, { start, end, mine, theirs }, kept) {
    const lineBreak = text.endsWith("\r\n", end) ? "\r\n" : "\n";
    const parts = [...{ mine: [mine], theirs: [theirs], both: [mine, theirs] }[kept], text.slice(end)].filter(Boolean);
    return parts.reduce((all, part) => all + (endsLine(all) ? "" : lineBreak) + part, text.slice(0, start));
}

/**
 * @param {string} text
 * @param {keyof Sides} kept
 */
export function resolveAll(text, kept) {
    return findConflicts(text).reduceRight((rest, conflict) => resolveConflict(rest, conflict, kept), text);
}

/**
 * The number of the first line that is a conflict marker; 0 if there is none.
 * @param {string} text
 */
export function firstMarker(text) {
    const markers = [MINE, SEPARATOR, THEIRS, NO_BREAK];
    if (!markers.some((marker) => text.includes(marker))) return 0;
    return splitLines(text).findIndex((line) => markers.includes(line.trimEnd())) + 1;
}
