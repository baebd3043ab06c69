// The parts of a text that a reader cannot see: line endings and invisible characters.

/**
 * Matches a character that looks like a space or like nothing. The exceptions are the space, the tab, line endings, and
 * the selector and joiner inside an emoji.
 */
export const INVISIBLE =
    /(?![ -~\t\n]|\r\n|(?<=\p{Extended_Pictographic}|\p{Emoji_Modifier}|\ufe0f)(?:\ufe0f|\u200d))[\p{Cc}\p{Cf}\p{Z}\p{Default_Ignorable_Code_Point}]/gu;

/**
 * Returns a name such as "U+00A0".
 * @param {number} [code]
 */
export function codePointName(code = 0) {
    return `U+${code.toString(16).toUpperCase().padStart(4, "0")}`;
}

/**
 * @param {string} text
 * @returns {"LF" | "CRLF" | "Mixed" | undefined} undefined if the text has no line break
 */
export function lineEndings(text) {
    if (!text.includes("\r\n")) return text.includes("\n") ? "LF" : undefined;
    return /(?<!\r)\n/.test(text) ? "Mixed" : "CRLF";
}

/**
 * Returns a warning for the first invisible character of each line. A byte order mark at the start is not reported.
 * @param {string} text
 * @returns {import("../ui/editor.js").Problem[]}
 */
export function invisibleCharacters(text, limit = 20) {
    /** @type {import("../ui/editor.js").Problem[]} */
    const warnings = [];
    for (const [index, line] of text
        .replace(/^\ufeff/, " ")
        .split(/\r?\n/)
        .entries()) {
        const at = line.search(INVISIBLE);
        if (at < 0) continue;
        const message = `Invisible character ${codePointName(line.codePointAt(at))}. Programs do not read it as a space or as indentation.`;
        if (warnings.push({ message, line: index + 1, column: at + 1, severity: "warning" }) === limit) break;
    }
    return warnings;
}

/**
 * Names what a view of the text does not show.
 * @param {string} text
 */
export function hiddenTraits(text) {
    const endings = lineEndings(text);
    return [
        endings ? `${endings} line endings` : "",
        text.startsWith("\ufeff") ? "byte order mark" : "",
        invisibleCharacters(text, 1).length ? "invisible characters" : "",
    ].filter(Boolean);
}
