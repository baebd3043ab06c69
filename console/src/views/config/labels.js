// Labels as text, with one NAME=VALUE on each line. A value that would not survive as it is becomes a JSON string.

const NEEDS_QUOTES = /^["\s]|\s$|\p{Cc}/u;

/** @param {Record<string, string>} labels */
export function labelLines(labels) {
    /** @param {string} text */
    const quote = (text) => (NEEDS_QUOTES.test(text) ? JSON.stringify(text) : text);
    return Object.entries(labels)
        .map(([name, value]) => `${name}=${quote(value)}`)
        .sort();
}

/**
 * @param {string} text
 * @returns {Record<string, string>}
 */
export function parseLabels(text) {
    return Object.fromEntries(pairs(text));
}

/**
 * Says why `parseLabels` would drop a line; undefined if it keeps all.
 * @param {string} text
 */
export function labelProblem(text) {
    const names = pairs(text)
        .map(([name]) => name)
        .sort();
    const repeated = names.find((name, i) => name === names[i + 1]);
    return repeated === undefined ? undefined : `The label "${repeated}" is given twice. A label has one value.`;
}

/** @param {string} text */
function pairs(text) {
    return text
        .split("\n")
        .filter((line) => line.trim())
        .map((line) => {
            const [name, value = ""] = line.split(/=(.*)/s);
            return [name.trim(), unquote(value)];
        });
}

/**
 * Quotes that `labelLines` would not have written are a part of the text.
 * @param {string} text
 * @returns {string}
 */
function unquote(text) {
    try {
        const inner = text.startsWith('"') ? JSON.parse(text) : text;
        return NEEDS_QUOTES.test(inner) ? inner : text;
    } catch {
        return text;
    }
}
