// Splits one nesting level of a text into its settings, list items, sections or documents. Unlike a parser, it keeps
// every byte and accepts any text. Where it is unsure, it makes a larger block, which can only cause more conflicts.

/** @typedef {import("./entry.js").Format} Format */

/**
 * @typedef {object} Block
 * @property {string[]} lines
 * @property {string} [name] identifies the block among its siblings; absent for comments and blank lines
 * @property {boolean} [item] a list item or document, whose name is only a guess
 * @property {number} [header] the number of lines before its children; absent if it must be merged as a whole
 */

/** Deeper blocks are merged as a whole. This bounds the time and the stack. */
export const MAX_DEPTH = 32;

const COMMENT = /^\s*(?:#|$)/;
const DOCUMENT = /^[#!]?---(?:\s|$)/;
const SECTION = /^\s*\[\[?([^[\],]+)\]\]?\s*(?:[#;]|$)/;
const ITEM = /^\s*-(?:\s|$)/;
const KEY = /^(?:"([^"]*)"|'([^']*)'|([^\s"'<{[:=]+))\s*[:=]/;
/** In a .env file, `export N=1` and `N=1` set the same variable. */
const EXPORT = /^export\s+(?=\w)/;
const PROPERTY = /^(?:\\.|[^\s:=\\])*/;
/** The rest of a key from its list index on, as in `hosts[0].port` and `hosts.0.port`. A position is no identity. */
const INDEX = /(?:\[|^|[._])\d+(?:[\]._].*|$)/;
const BRACKET = /"""|'''|"(?:\\.|[^"\\])*"?|'[^']*'|\s#.*|[[\]{}]/g;
const TAG = /<!--|-->|<!\[CDATA\[|\]\]>|<\/|\/>|<(?=[^!?])/g;

/** A first line that holds only the name of its block. Other list items have no certain identity. */
const HEADER = /^(?:- (?:names?|id|host): .+|[^-[{].*[:[{]|<[^<>!?]+>)$/;

/**
 * Splits several versions of a text in the same way.
 * @param {string[][]} versions the lines of each
 * @param {Format} format
 * @returns {Block[][]}
 */
export function outline(versions, format) {
    const asDocuments = versions.map(documents);
    if (asDocuments.some((blocks) => blocks.length > 1)) return asDocuments;
    const asSections = ["toml", "ini", "text"].includes(format) ? versions.map(sections) : [];
    if (asSections.some((blocks) => blocks.length > 1)) return asSections;
    return versions.map((lines) => settings(lines, format));
}

/**
 * The indentation of the first line that is not a comment.
 * @param {string[]} lines
 */
export function indentation(lines) {
    return lines.find((line) => !COMMENT.test(line))?.search(/[^ \t]/);
}

/** @param {string[]} lines */
function documents(lines) {
    const first = lines.findIndex((line) => !COMMENT.test(line));
    /** @type {string[][]} */
    const parts = [[]];
    for (const [index, line] of lines.entries()) {
        if (index > first && DOCUMENT.test(line)) parts.push([]);
        parts[parts.length - 1].push(line);
    }
    return parts.map((part) => ({ lines: part, name: part.join(""), item: true }));
}

/** @param {string[]} lines */
function sections(lines) {
    /** @type {Block[]} */
    const blocks = [{ lines: [], name: "", header: 0 }];
    const nesting = new Nesting("toml");
    for (const line of lines) {
        const name = nesting.open ? undefined : SECTION.exec(line)?.[1].trim();
        const last = blocks[blocks.length - 1];
        // In TOML, [a.b] after [[a]] is a part of that list item.
        if (name === undefined || (last.header === undefined && name.startsWith(`${last.name}.`)))
            last.lines.push(line);
        else blocks.push({ lines: [line], name, header: line.includes("[[") ? undefined : 1 });
        nesting.read(line);
    }
    return blocks;
}

/**
 * @param {string[]} lines
 * @param {Format} format
 */
function settings(lines, format) {
    const indented = format === "yaml" || format === "text";
    const nesting = new Nesting(format);
    /** @type {{start: number, end: number}[]} */
    const spans = [];
    for (const [index, line] of lines.entries()) {
        const last = spans.at(-1);
        if (last && (nesting.open || (indented && isChild(line, lines[last.start])))) last.end = index + 1;
        else if (!COMMENT.test(line)) spans.push({ start: index, end: index + 1 });
        nesting.read(line);
    }
    /** @type {Block[]} */
    const blocks = spans.flatMap(({ start, end }, i) => [
        { lines: lines.slice(spans[i - 1]?.end ?? 0, start) },
        setting(lines.slice(start, end), format, spans.length === 1),
    ]);
    return [...blocks, { lines: lines.slice(spans.at(-1)?.end ?? 0) }];
}

/**
 * YAML allows the items of a list at the indentation of its key.
 * @param {string} line
 * @param {string} parent
 */
function isChild(line, parent) {
    const deeper = line.search(/[^ \t]/) - parent.search(/[^ \t]/);
    return line.trim() !== "" && (deeper > 0 || (deeper === 0 && ITEM.test(line) && !ITEM.test(parent)));
}

/**
 * @param {string[]} lines
 * @param {Format} format
 * @param {boolean} alone true for the root of JSON, but not for an item, which the closing bracket of its list follows
 * @returns {Block}
 */
function setting(lines, format, alone) {
    const first = lines[0].trim();
    if (format === "properties") return { lines, name: PROPERTY.exec(first)?.[0].replace(INDEX, "") };
    if (format === "json" && alone && (first === "{" || first === "[")) return { lines, name: first, header: 1 };
    const key = KEY.exec(first.replace(EXPORT, ""))?.slice(1).join("").replace(INDEX, "");
    const name = key ?? (lines.find((line) => /[\p{L}\d]/u.test(line)) ?? first).trim().replace(/,$/, "");
    return { lines, name, header: HEADER.test(first) ? 1 : undefined, item: key === undefined && !HEADER.test(first) };
}

/** Tracks whether the lines so far end inside brackets, an XML element, a multi-line string or a continued line. */
class Nesting {
    #format;
    #depth = 0;
    #quotes = "";
    #continued = false;

    /** @param {Format} format */
    constructor(format) {
        this.#format = format;
    }

    get open() {
        return this.#depth > 0 || this.#quotes !== "" || this.#continued;
    }

    /** @param {string} line */
    read(line) {
        if (!this.#quotes && !this.#continued && COMMENT.test(line)) return;
        this.#continued = /\\\r?\n$/.test(line);
        if (this.#format === "properties") return;
        for (const [token] of line.matchAll(this.#format === "xml" ? TAG : BRACKET)) {
            if (this.#quotes) this.#quotes = token.includes(this.#quotes) ? "" : this.#quotes;
            else if (token === '"""' || token === "'''") this.#quotes = token;
            else if (["[", "{", "<", "<!--", "<![CDATA["].includes(token)) this.#depth++;
            else if (["]", "}", "</", "/>", "-->", "]]>"].includes(token)) this.#depth = Math.max(0, this.#depth - 1);
        }
    }
}
