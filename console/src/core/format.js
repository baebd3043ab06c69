// Numbers, sizes and times as text. The functions accept strings, because the JSON API sends 64-bit integers as strings.
import { INVISIBLE } from "./characters.js";

const UNPRINTABLE = new RegExp(`\\p{Cc}|${INVISIBLE.source}`, "gu");

/** @typedef {number | string} Numeric */

const grouped = new Intl.NumberFormat("en");

/** @param {Numeric} value */
export function number(value) {
    return grouped.format(Number(value));
}

/**
 * Returns "1 key" or "2,000 keys".
 * @param {Numeric} value
 * @param {string} singular
 */
export function count(value, singular, plural = `${singular}s`) {
    return `${number(value)} ${Number(value) === 1 ? singular : plural}`;
}

/** @param {Numeric} bytes */
export function size(bytes) {
    const exponent = Math.min(4, Math.floor(Math.log2(Math.max(1, Number(bytes))) / 10));
    const scaled = Number(bytes) / 1024 ** exponent;
    return `${scaled.toFixed(exponent > 0 && scaled < 10 ? 1 : 0)} ${["B", "KiB", "MiB", "GiB", "TiB"][exponent]}`;
}

/**
 * Returns a duration in one unit, such as "90 s" or "3 h".
 * @param {Numeric} milliseconds
 */
export function duration(milliseconds) {
    const ms = Math.abs(Number(milliseconds));
    if (ms < 1000) return `${Number(ms.toPrecision(3))} ms`;
    if (ms < 10_000) return `${Number((ms / 1000).toFixed(1))} s`;
    if (ms < 120_000) return `${Math.round(ms / 1000)} s`;
    if (ms < 7_200_000) return `${Math.round(ms / 60_000)} min`;
    if (ms < 172_800_000) return `${Math.round(ms / 3_600_000)} h`;
    return `${number(Math.round(ms / 86_400_000))} days`;
}

/**
 * Returns "5 min ago" or "in 3 h".
 * @param {Numeric} epochMilliseconds
 */
export function relativeTime(epochMilliseconds) {
    const age = Date.now() - Number(epochMilliseconds);
    if (Math.abs(age) < 10_000) return "just now";
    return age > 0 ? `${duration(age)} ago` : `in ${duration(age)}`;
}

/**
 * Replaces control characters and other invisible characters with escapes, so that a name cannot pose as another.
 * @param {string} text
 */
export function printable(text) {
    return text.replace(UNPRINTABLE, (character) =>
        character.replace(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`),
    );
}

/**
 * Quotes an argument for a POSIX shell, for commands that the user may copy.
 * @param {string} text
 */
export function shellQuote(text) {
    return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/**
 * A principal with the name that its identity provider gave it. The name alone could be anybody's.
 * @param {string} principal
 * @param {string} [name]
 */
export function person(principal, name) {
    return name ? `${name} <${principal}>` : principal;
}
