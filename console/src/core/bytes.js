// Conversions between text, bytes and the Base64 in which the JSON API carries bytes.

const strictUtf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** @param {string} base64 */
export function toBytes(base64) {
    const binary = atob(base64);
    const bytes = new Uint8Array(binary.length);
    for (let i = 0; i < bytes.length; i++) bytes[i] = binary.charCodeAt(i);
    return bytes;
}

/** @param {Uint8Array | string} value bytes, or text to encode as UTF-8 */
export function toBase64(value) {
    const bytes = typeof value === "string" ? new TextEncoder().encode(value) : value;
    let binary = "";
    for (let i = 0; i < bytes.length; i += 8192) binary += String.fromCharCode(...bytes.subarray(i, i + 8192));
    return btoa(binary);
}

/**
 * Decodes UTF-8, and keeps a byte order mark.
 * @param {string} base64
 * @returns {string | undefined} undefined if the bytes are not valid UTF-8
 */
export function toText(base64) {
    try {
        return strictUtf8.decode(toBytes(base64));
    } catch {
        return undefined;
    }
}
