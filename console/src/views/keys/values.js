// Values as text, JSON or hex. A value is held in Base64, as the JSON API carries it.
import { toBase64, toBytes, toText } from "../../core/bytes.js";
import { lineEndings } from "../../core/characters.js";
import { segmented } from "../../ui/parts.js";

/** @typedef {"text" | "json" | "hex"} Format */

const LABELS = { text: "Text", json: "JSON", hex: "Hex" };
const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));
const ASCII = Array.from({ length: 256 }, (_, byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : "."));
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g;
const CONTROL = /[^\P{Cc}\t\n\r]/u;

/** Deeper levels are indented no further, since the size of the text would grow with the square of the depth. */
const MAX_INDENT = 24;

/**
 * Returns the formats in which a value can be shown, the most suitable first.
 * @param {string} value
 * @returns {Format[]}
 */
export function formatsOf(value) {
    const text = toText(value);
    if (text === undefined) return ["hex"];
    if (CONTROL.test(text)) return ["hex", "text"];
    if (jsonProblem(text)) return ["text", "hex"];
    return /^\s*[{[]/.test(text) ? ["json", "text", "hex"] : ["text", "json", "hex"];
}

/**
 * @param {Format[]} formats
 * @param {string | undefined} wanted
 */
export function chooseFormat(formats, wanted) {
    return formats.find((format) => format === wanted) ?? formats[0];
}

/**
 * @param {Format[]} formats
 * @param {Format} selected
 * @param {(format: Format) => void} select
 */
export function formatButtons(formats, selected, select) {
    const offered = Object.entries(LABELS).filter(([format]) => formats.some((other) => other === format));
    return segmented("Format", /** @type {Record<Format, string>} */ (Object.fromEntries(offered)), selected, select);
}

/**
 * Returns a value for reading: JSON is indented, and hex has offsets and a column of characters.
 * @param {string} value
 * @param {Format} format one of `formatsOf(value)`
 */
export function display(value, format) {
    if (format === "hex") return hexLines(toBytes(value), true);
    const text = toText(value) ?? "";
    return format === "json" ? indentJson(text) : text;
}

/**
 * Returns two values as texts for a diff, in a format that suits both and hides no difference.
 * @param {string} before
 * @param {string} after
 */
export function comparable(before, after) {
    const [formats, others] = [formatsOf(before || after), formatsOf(after || before)];
    const format = [formats[0], others[0]].includes("hex") ? "hex" : formats[0] === others[0] ? formats[0] : "text";
    const texts = [display(before, format), display(after, format)];
    return texts[0] === texts[1] && before !== after ? [display(before, "text"), display(after, "text")] : texts;
}

/**
 * Returns a value as the text to edit, from which `fromEditable` gets the same bytes.
 * @param {string} value
 * @param {Format} format
 */
export function toEditable(value, format) {
    if (format === "hex") return hexLines(toBytes(value), false);
    const text = toText(value);
    if (text === undefined) throw new Error("The value is not valid UTF-8, so it can be edited only as hex.");
    return text;
}

/**
 * @param {string} text
 * @param {Format} format
 */
export function fromEditable(text, format) {
    if (format !== "hex") return toBase64(text);
    const digits = text.replace(/\s+/g, "");
    const wrong = /[^\da-f]/iu.exec(digits);
    if (wrong) throw new Error(`"${wrong[0]}" is not a hex digit. Write each byte as two of 0-9 and a-f.`);
    if (digits.length % 2) throw new Error("The number of hex digits is odd. Write each byte as two digits.");
    return toBase64(new Uint8Array(digits.length / 2).map((_, i) => parseInt(digits.slice(2 * i, 2 * i + 2), 16)));
}

/**
 * @param {string} text
 * @returns {import("../../ui/editor.js").Problem | undefined}
 */
export function jsonProblem(text) {
    try {
        JSON.parse(text);
        return undefined;
    } catch (failure) {
        const { message } = /** @type {Error} */ (failure);
        const [, line, column] = /line (\d+) column (\d+)/.exec(message) ?? [];
        return line ? { message, line: Number(line), column: Number(column) } : { message };
    }
}

/**
 * Indents valid JSON. It changes only white space, whereas parsing would round large numbers and drop duplicate names.
 * @param {string} text
 */
export function indentJson(text) {
    let depth = 0;
    const lineBreak = lineEndings(text) === "CRLF" ? "\r\n" : "\n";
    const newLine = () => `${lineBreak}${"  ".repeat(Math.min(depth, MAX_INDENT))}`;
    return text.replace(JSON_TOKEN, (token) => {
        if (token.startsWith('"')) return token;
        if (token === ":") return ": ";
        if (token === ",") return `,${newLine()}`;
        if (token === "{" || token === "[") {
            depth++;
            return token + newLine();
        }
        if (token === "}" || token === "]") {
            depth--;
            return newLine() + token;
        }
        return token.replace(/\s/g, "");
    });
}

/**
 * Returns the start of a value as one line; undefined if the value is binary.
 * @param {Api<"KeySummary">} summary
 */
export function preview({ value_preview, value_size }) {
    const bytes = toBytes(value_preview);
    const cut = bytes.length < Number(value_size);
    try {
        // As part of a stream, a character that was cut in half is not an error.
        const text = new TextDecoder("utf-8", { fatal: true }).decode(bytes, { stream: cut });
        return CONTROL.test(text) ? undefined : text.replace(/\s+/g, " ") + (cut ? "…" : "");
    } catch {
        return undefined;
    }
}

/** @param {string} value */
export function byteLength(value) {
    return (value.length / 4) * 3 - (value.endsWith("==") ? 2 : value.endsWith("=") ? 1 : 0);
}

/**
 * @param {Uint8Array} bytes
 * @param {boolean} annotated whether to add offsets and characters
 */
function hexLines(bytes, annotated) {
    const width = innerWidth >= 1000 ? 16 : innerWidth >= 500 || !annotated ? 8 : 4;
    const lines = [];
    for (let offset = 0; offset < bytes.length; offset += width) {
        const row = [...bytes.subarray(offset, offset + width)];
        const hex = row.map((byte) => HEX[byte]).join(" ");
        const address = offset.toString(16).padStart(6, "0");
        lines.push(annotated ? `${address}  ${hex.padEnd(width * 3)} ${row.map((byte) => ASCII[byte]).join("")}` : hex);
    }
    return lines.join("\n");
}
