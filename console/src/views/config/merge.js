// The three-way merge of two edits of one text.
//
// A merge by lines, as in diff3 and git, guesses which lines correspond. With moved blocks and repeated lines it can guess
// wrongly, and apply an edit to another list item. This merge matches only anchors: blocks whose name occurs exactly once
// in each version, and across which no name is moved or repeated. The text between two anchors is taken whole from the
// side that changed it. If both sides changed it, that is a conflict.
import { lineEndings } from "../../core/characters.js";
import { splitLines } from "../../core/line-diff.js";
import { firstMarker, markConflict, resolveAll } from "./conflicts.js";
import { indentation, MAX_DEPTH, outline } from "./outline.js";
import { spellDifferently } from "./spellings.js";

/** @typedef {import("./entry.js").Format} Format */
/** @typedef {import("./outline.js").Block} Block */
/** @typedef {string | import("./conflicts.js").Sides} Piece merged text, or a conflict */
/** @typedef {string[][]} Versions the lines of the base, of this user's edit and of the other edit */

/**
 * Applies the changes of both sides. Where that is not certainly right, the result has both between conflict markers.
 * @param {string} base
 * @param {string} mine may still have the conflicts of an earlier merge
 * @param {string} theirs
 * @param {Format | undefined} format undefined if the versions differ in their format
 */
export function mergeText(base, mine, theirs, format) {
    const taken = onlyChange([base, mine, theirs]);
    if (taken !== undefined) return taken;
    const versions = [base, resolveAll(mine, "mine"), theirs].map(splitLines);
    const comparable = format && !firstMarker(mine) && agree([mine, theirs].map(lineEndings));
    const merged = comparable && !spellDifferently(versions, format) ? mergeLevel(versions, format, 0) : undefined;
    const pieces = merged && !revivesLine(versions, merged) ? merged : conflict(versions);
    const lineBreak = lineEndings(mine) === "CRLF" ? "\r\n" : "\n";
    return pieces.map((piece) => (typeof piece === "string" ? piece : markConflict(piece, lineBreak))).join("");
}

/**
 * The result if at most one change was made; otherwise undefined.
 * @param {string[]} texts
 */
function onlyChange([base, mine, theirs]) {
    if (mine === base) return theirs;
    return theirs === base || theirs === mine ? mine : undefined;
}

/** @param {unknown[]} values of which undefined agrees with any */
function agree(values) {
    return new Set(values.filter((value) => value !== undefined)).size <= 1;
}

/**
 * @param {Versions} versions
 * @param {Format} format
 * @param {number} depth
 * @returns {Piece[]}
 */
function mergeLevel(versions, format, depth) {
    if (depth > MAX_DEPTH || !agree(versions.map(indentation))) return conflict(versions);
    const outlines = outline(versions, format);
    if (mayAddSameItem(outlines)) return conflict(versions);
    // Any element below the root may be the only item of a list, which one side has replaced.
    if (format === "xml" && depth > 1 && !agree(outlines.map(xmlIdentity))) return conflict(versions);
    let from = [0, 0, 0];
    /** @param {number[]} to */
    const gap = (to) =>
        mergeBlock(
            outlines.map((blocks, v) => ({ lines: blocks.slice(from[v], to[v]).flatMap((block) => block.lines) })),
            format,
            depth,
        );
    const parts = [];
    for (const at of anchors(outlines)) {
        const anchor = outlines.map((blocks, v) => blocks[at[v]]);
        parts.push(gap(at), mergeBlock(anchor, format, depth));
        from = at.map((index) => index + 1);
    }
    parts.push(gap(outlines.map((blocks) => blocks.length)));
    const pieces = parts.flat().filter((piece) => piece !== "");
    return pieces.slice(0, -1).some(runsOn) ? conflict(versions) : pieces;
}

/**
 * @param {Block[]} blocks the three versions of a block
 * @param {Format} format
 * @param {number} depth
 * @returns {Piece[]}
 */
function mergeBlock(blocks, format, depth) {
    const versions = blocks.map((block) => block.lines);
    const taken = onlyChange(versions.map((lines) => lines.join("")));
    if (taken !== undefined) return [taken];
    const headers = blocks.map(({ lines, header }) => (header === undefined ? null : lines.slice(0, header).join("")));
    if (headers[0] === null || !agree(headers)) return conflict(versions);
    const children = blocks.map(({ lines, header }) => lines.slice(header));
    return [headers[0], ...mergeLevel(children, format, depth + 1)];
}

/**
 * Returns the index of each anchor in the three versions. Anchors have the same order in all of them.
 * @param {Block[][]} outlines
 */
function anchors(outlines) {
    /** @type {Map<string | undefined, number[]>} the last index of a name in each version, or -1 */
    const last = new Map();
    for (const [v, blocks] of outlines.entries()) {
        for (const [index, { name }] of blocks.entries()) {
            const at = last.get(name) ?? [-1, -1, -1];
            at[v] = index;
            if (name !== undefined) last.set(name, at);
        }
    }
    // reach[v][i] is the furthest index, in each version, of any name that precedes block i of version v.
    const reach = outlines.map((blocks) => {
        const rows = [[-1, -1, -1]];
        for (const [i, { name }] of blocks.entries())
            rows.push(rows[i].map((index, v) => Math.max(index, last.get(name)?.[v] ?? -1)));
        return rows;
    });
    return [...last.values()].filter((at) =>
        at.every((index, v) => index >= 0 && reach[v][index].every((furthest, other) => furthest < at[other])),
    );
}

/**
 * Whether both sides put the same new line into different items, which may then be two versions of one new item.
 * @param {Block[][]} outlines
 */
function mayAddSameItem(outlines) {
    const [base, mine, theirs] = outlines.map(
        (blocks) =>
            new Map(
                blocks
                    .filter(({ item }) => item)
                    .flatMap(({ lines, name }) => lines.map((line) => [line.trim(), name])),
            ),
    );
    return [...mine].some(([line, name]) => !base.has(line) && theirs.has(line) && theirs.get(line) !== name);
}

/**
 * Any child that holds a value may identify its parent, as `<name>` and `<url>` do.
 * @param {Block[]} children
 */
function xmlIdentity(children) {
    return children.flatMap(({ lines }) => (lines.join("").split(/<\w/).length === 2 ? lines : [])).join("");
}

/**
 * Whether the text after a piece would become a part of its last line.
 * @param {Piece} piece
 */
function runsOn(piece) {
    const texts = typeof piece === "string" ? [piece] : [piece.mine, piece.theirs];
    return texts.some((text) => /(?:[^\n]|\\\r?\n)$/.test(text.slice(-3)));
}

/**
 * Whether the merge keeps a line that one side removed or changed, because the other side moved it to another block.
 * @param {Versions} versions
 * @param {Piece[]} pieces
 */
function revivesLine(versions, pieces) {
    const certain = pieces.flatMap((piece) => (typeof piece === "string" ? splitLines(piece) : []));
    /** @type {Map<string, number[]>} */
    const counts = new Map();
    for (const [v, lines] of [...versions, certain].entries()) {
        for (const line of lines.map((text) => text.trim().replace(/,$/, "")).filter(Boolean)) {
            const count = counts.get(line) ?? [0, 0, 0, 0];
            count[v]++;
            counts.set(line, count);
        }
    }
    return [...counts.values()].some(
        ([base, mine, theirs, merged]) => Math.max(mine, theirs) === base && merged > Math.min(mine, theirs),
    );
}

/**
 * One conflict, without the lines at its start and end that neither side changed. New lines that both sides have
 * stay inside, so that each of two new items is complete if the user keeps both.
 * @param {Versions} versions
 * @returns {Piece[]}
 */
function conflict([base, mine, theirs]) {
    const shorter = Math.min(base.length, mine.length, theirs.length);
    /** @param {number} index */
    const unchanged = (index) => mine.at(index) === base.at(index) && theirs.at(index) === base.at(index);
    let [start, end] = [0, 0];
    while (start < shorter && unchanged(start)) start++;
    while (start + end < shorter && unchanged(-1 - end)) end++;
    const [a, b] = [mine, theirs].map((lines) => lines.slice(start, lines.length - end).join(""));
    return [
        mine.slice(0, start).join(""),
        a === b ? a : { mine: a, theirs: b },
        mine.slice(mine.length - end).join(""),
    ];
}
