// Applies the ignore rules of git, as gitignore(5) defines them, to the files of a chosen directory.
import { toBase64 } from "../../../core/bytes.js";

/** @typedef {{base: string, negated: boolean, exact: RegExp, folded: RegExp}} Rule */

/** @type {Record<string, string>} */
const CLASSES = {
    alnum: "0-9A-Za-z",
    alpha: "A-Za-z",
    blank: " \\t",
    cntrl: "\\0-\\x1f\\x7f",
    digit: "0-9",
    graph: "!-~",
    lower: "a-z",
    print: " -~",
    punct: "!-/:-@\\[-`{-~",
    space: " \\t-\\r",
    upper: "A-Z",
    xdigit: "0-9A-Fa-f",
};
/** Git departs from its manual for two stars after the first plain characters, as in "/a**". */
const AMBIGUOUS = /^[^*?[\\]*[^*?[\\/]\*{2,}(\/|$)/;
const TOKEN = /(?<=^|\/)\*{2,}(?:\/|$)|\*+|\[[!^]?\]?(?:\[:\w+:\]|\\.|[^\]\\])*\]|\\?./gs;

/**
 * Git compares bytes, so each byte of UTF-8 becomes one character.
 * @param {string | Uint8Array} value
 */
const bytesOf = (value) => atob(toBase64(value));
/** @param {string} token a character, which a backslash may precede */
const literal = (token) =>
    `\\x${token
        .charCodeAt(token.length - 1)
        .toString(16)
        .padStart(2, "0")}`;

/**
 * Returns a test of whether a rule matches a file. Git does not ignore such a file if it tracks it, which this test cannot tell.
 * @param {Map<string, File>} files by their paths, including those in .git
 * @returns {Promise<(path: string) => boolean>}
 */
export async function readIgnoreRules(files) {
    /** @param {string} path */
    const read = async (path) => bytesOf(new Uint8Array((await files.get(path)?.arrayBuffer()) ?? new ArrayBuffer(0)));
    /** @type {Map<string, Rule[]>} by directory, with a final slash */
    const rules = new Map();
    /** @type {Map<string, {excluded: Rule[], mayFold: boolean}>} */
    const repositories = new Map([["", { excluded: [], mayFold: true }]]);
    for (const path of files.keys()) {
        const [, base = "", name] = /^(.*\/)?(\.gitignore|\.git|\.git\/HEAD)$/s.exec(path) ?? [];
        if (name === ".gitignore") rules.set(bytesOf(base), parse(await read(path), bytesOf(base), path));
        else if (name) {
            // In a submodule, .git is a file that names a directory of the outer repository.
            const linked = name === ".git" && /^gitdir: (?:\.\.\/)+(.*)/.exec(await read(path))?.[1];
            const git = linked || `${base}.git`;
            const excluded = parse(await read(`${git}/info/exclude`), bytesOf(base), `${git}/info/exclude`);
            const config = await read(`${git}/config`);
            repositories.set(bytesOf(base), { excluded, mayFold: !config || /ignorecase(?! *= *false)/i.test(config) });
        }
    }
    /** @type {(path: string, fold: boolean) => boolean} */
    const matches = (path, fold) => {
        /** @type {Rule[]} */
        let active = [];
        let [base, ignored, mayFold] = ["", false, false];
        for (const part of path.split(/(?<=\/)/)) {
            // The nearest repository decides.
            const repository = repositories.get(base);
            if (repository) [active, ignored, mayFold] = [repository.excluded, false, repository.mayFold];
            active = active.concat(rules.get(base) ?? []);
            base += part;
            const last = active
                .filter((rule) => rule[fold && mayFold ? "folded" : "exact"].test(base.slice(rule.base.length)))
                .at(-1);
            // No rule can include a file again whose directory is excluded.
            ignored ||= last !== undefined && !last.negated;
        }
        return ignored;
    };
    return (path) => matches(bytesOf(path), false) || matches(bytesOf(path), true);
}

/**
 * @param {string} text
 * @param {string} base
 * @param {string} file
 * @returns {Rule[]} their expressions match a path below `base`, which has a final slash if it is a directory
 */
function parse(text, base, file) {
    const lines = text.replace(/^\xef\xbb\xbf/, "").split(/\r?\n|\r$/);
    return lines.flatMap((line, index) => {
        const [, negated, glob, directory] = /^(!?)((?:\\.|[^\\])*?)(\/?) *$/s.exec(line) ?? [];
        if (!glob || line.startsWith("#")) return [];
        const body = glob.replace(/^\//, "").replace(TOKEN, translate);
        const source = `${glob.includes("/") ? "^" : "(?:^|/)"}${body}(?<!/)${directory ? "/" : "/?"}$`;
        try {
            if (glob.includes("/") && AMBIGUOUS.test(glob)) throw new Error("Ambiguous.");
            return { base, negated: negated === "!", exact: new RegExp(source, "s"), folded: new RegExp(source, "si") };
        } catch (failure) {
            throw new Error(`${file}: cannot read line ${index + 1}. Use store config apply.`, { cause: failure });
        }
    });
}

/** @type {(token: string, at: number, glob: string) => string} */
const translate = (token, at, glob) => {
    if (/^\*+\/$/.test(token)) return "(?:.*/)?";
    if (token[0] === "*")
        return token.length > 1 && (glob[at - 1] ?? "/") === "/" && at + token.length === glob.length ? ".+" : "[^/]*";
    if (token === "?") return "[^/]";
    if (token[0] !== "[" || token.length === 1) return literal(token);
    const negated = /^\[[!^]/.test(token);
    const members = token
        .slice(negated ? 2 : 1, -1)
        .replace(/\[:(\w+):\]|\\?./gs, (one, name) =>
            name ? (CLASSES[name] ?? "") : one === "-" ? one : literal(one),
        );
    return `(?!/)[${negated ? "^" : ""}${members}]`;
};
