// Keys are arbitrary bytes. This view holds a key as a string with one character per byte, as `atob` returns it, because
// such strings compare and split as the node's keys do. Pages, form fields and URLs show the escaped form of `keyText`.
import { html } from "lit";
import { toBase64, toText } from "../../core/bytes.js";
import { href } from "../../core/router.js";

export const MAX_KEY_BYTES = 4096;
const MAX_TRAIL_STEPS = 8;

/** A run of bytes that may be one UTF-8 character. */
const CHARACTER = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[^]/g;
const INVISIBLE = /[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}]/u;

/**
 * Returns a key as text that `parseKey` turns back into the same bytes. Invalid UTF-8, invisible characters and spaces at
 * either end become `\xNN`, and a backslash is doubled.
 * @param {string} key
 */
export function keyText(key) {
    return key.replace(CHARACTER, (bytes, /** @type {number} */ at) => {
        if (bytes === "\\") return "\\\\";
        if (bytes === " ") return at === 0 || at === key.length - 1 ? "\\x20" : " ";
        const character = bytes < "\x80" ? bytes : bytes.length > 1 ? toText(btoa(bytes)) : undefined;
        if (character !== undefined && !INVISIBLE.test(character)) return character;
        return [...bytes].map((byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, "0")}`).join("");
    });
}

/** @param {string} [text] a backslash that starts no escape stands for itself */
export function parseKey(text = "") {
    return atob(toBase64(text)).replace(/\\(?:\\|x([\da-fA-F]{2}))/g, (_, hex) =>
        hex ? String.fromCharCode(parseInt(hex, 16)) : "\\",
    );
}

/** @param {string} key */
export function keyBytes(key) {
    return Uint8Array.from(key, (byte) => byte.charCodeAt(0));
}

/**
 * Returns the greatest possible key with a prefix.
 * @param {string} prefix
 */
export function lastKeyOf(prefix) {
    return prefix.padEnd(MAX_KEY_BYTES, "\xff");
}

/**
 * Returns `keyText`, with the middle of a long key left out.
 * @param {string} key
 */
export function shortKey(key, length = 100) {
    const characters = [...keyText(key)];
    if (characters.length <= length) return characters.join("");
    return `${characters.slice(0, length / 2).join("")}…${characters.slice(-length / 2).join("")}`;
}

/** @param {string} key */
export function keyName(key) {
    return html`<code class="key-name">${shortKey(key)}</code>`;
}

/**
 * Returns the prefix under which the tree lists a key.
 * @param {string} key
 */
export function directoryOf(key) {
    return key.slice(0, key.lastIndexOf("/") + 1);
}

/**
 * @param {string} key
 * @param {import("../../core/router.js").Params} [params]
 */
export function keyHref(key, params = {}) {
    return href("keys", { key: keyText(key), ...params });
}

/**
 * @param {string} prefix
 * @param {import("../../core/router.js").Params} [params]
 */
export function prefixHref(prefix, params = {}) {
    return href("keys", { prefix: keyText(prefix), ...params });
}

/**
 * Returns links to the root and to the directories of a path, which is empty or ends with a slash.
 * @param {string} path
 * @param {import("../../core/router.js").Params} [params]
 */
export function trailTo(path, params = {}) {
    const segments = [...path.matchAll(/[^/]*\//g)];
    const steps = segments.slice(-MAX_TRAIL_STEPS).map(({ 0: segment, index }, i) => ({
        label: i === 0 && segments.length > MAX_TRAIL_STEPS ? "…" : shortKey(segment, 30),
        href: prefixHref(path.slice(0, index + segment.length), params),
    }));
    return [{ label: "Keys", href: prefixHref("", params) }, ...steps];
}
