/**
 * The lines `[fromStart, fromEnd)` of the old text became the lines `[toStart, toEnd)` of the new text.
 * @typedef {{fromStart: number, fromEnd: number, toStart: number, toEnd: number}} Change
 */

/** Beyond this many inserted and deleted lines, the differing part is reported as one change. It bounds time and memory. */
const MAX_EDITS = 2000;

/**
 * Splits text into lines that keep their line breaks, so that joining them restores the text.
 * @param {string} text
 * @returns {string[]}
 */
export function splitLines(text) {
    return text.match(/[^\n]*\n|[^\n]+/g) ?? [];
}

/**
 * Returns a shortest list of changes, in order (Myers, "An O(ND) Difference Algorithm and Its Variations", 1986).
 * @param {string[]} from
 * @param {string[]} to
 * @returns {Change[]}
 */
export function diffLines(from, to) {
    // rows[d][i] is the furthest position in `from` that i deletions and d - i insertions reach; -1 if there is none.
    /** @type {Int32Array[]} */
    const rows = [];
    for (let d = 0; d <= MAX_EDITS; d++) {
        const row = new Int32Array(d + 1).fill(-1);
        for (let i = 0; i <= d; i++) {
            let x = d === 0 ? 0 : step(rows[d - 1], i).x;
            let y = x + d - 2 * i;
            if (x < 0 || x > from.length || y > to.length) continue;
            while (x < from.length && y < to.length && from[x] === to[y]) [x, y] = [x + 1, y + 1];
            row[i] = x;
            if (x === from.length && y === to.length) return trace(rows, i);
        }
        rows.push(row);
    }
    return [{ fromStart: rows[0][0], fromEnd: from.length, toStart: rows[0][0], toEnd: to.length }];
}

/**
 * Chooses the edit that reaches furthest with `i` deletions in all.
 * @param {Int32Array} previous
 * @param {number} i
 */
function step(previous, i) {
    const afterDeletion = i > 0 && previous[i - 1] >= 0 ? previous[i - 1] + 1 : -1;
    const afterInsertion = i < previous.length ? previous[i] : -1;
    return { deletion: afterDeletion > afterInsertion, x: Math.max(afterDeletion, afterInsertion) };
}

/**
 * @param {Int32Array[]} rows
 * @param {number} deletions
 */
function trace(rows, deletions) {
    /** @type {Change[]} */
    const changes = [];
    for (let d = rows.length, i = deletions; d > 0; d--) {
        const { deletion, x } = step(rows[d - 1], i);
        const y = x + d - 2 * i;
        const start = deletion ? { fromStart: x - 1, toStart: y } : { fromStart: x, toStart: y - 1 };
        const next = changes.at(-1);
        if (next?.fromStart === x && next.toStart === y) Object.assign(next, start);
        else changes.push({ ...start, fromEnd: x, toEnd: y });
        if (deletion) i--;
    }
    return changes.reverse();
}
