// Names, formats and versions of configuration entries.
import { html, nothing } from "lit";
import { ApiError, call } from "../../core/api.js";
import { toText } from "../../core/bytes.js";
import { person } from "../../core/format.js";
import { href, route } from "../../core/router.js";
import { labelLines } from "./labels.js";

/** @typedef {{group: string, name: string}} Key */
/** @typedef {keyof typeof FORMATS} Format */

/**
 * Names a secret version whose text has not been read.
 * @typedef {{namespace: string, key: Key, version: string}} Withheld
 */

/**
 * What a user can edit. While `withheld` is set, `text` is empty and says nothing about the content.
 * @typedef {object} Content
 * @property {string} text
 * @property {Format} format
 * @property {string} description
 * @property {Record<string, string>} labels
 * @property {boolean} [secret]
 * @property {Withheld} [withheld]
 */

/**
 * The version that an edit starts from: the canary version while a canary release is active, and otherwise the newest.
 * `version` is "0" if the entry does not exist. `newest` is the version of subscribers outside the canary release.
 * @typedef {Content & {version: string, newest: string, canary: boolean, author: string, reason: string}} Head
 */

export const FORMATS = {
    yaml: "YAML",
    json: "JSON",
    properties: "Properties",
    toml: "TOML",
    ini: "INI",
    dotenv: ".env",
    xml: "XML",
    text: "Text",
};
export const MAX_CONTENT_BYTES = 983_040;

/** The groups whose entries are applied by proxies, which report no rollout status. */
export const PROXY_GROUPS = ["store.traffic", "store.gateway"];

/** @type {Head} */
export const ABSENT = {
    text: "",
    format: "text",
    description: "",
    labels: {},
    version: "0",
    newest: "0",
    canary: false,
    author: "",
    reason: "",
};

/** @param {Key | undefined} key */
export function pathOf(key) {
    return `${key?.group}/${key?.name}`;
}

/**
 * @param {string} path GROUP/NAME
 * @returns {Key}
 */
export function keyOf(path) {
    const [group, ...rest] = path.split("/");
    return { group, name: rest.join("/") };
}

/**
 * @param {Key | undefined} key
 * @param {import("../../core/router.js").Params} [params]
 */
export function entryHref(key, params = {}) {
    // The tree keeps its filter while the user moves between entries.
    const { q, deleted } = route.value.view === "config" ? route.value.params : {};
    return href("config", { entry: pathOf(key), q, deleted, ...params });
}

/** @param {Pick<Api<"ConfigEntry">, "type" | "text_type">} entry */
export function formatOf(entry) {
    const type = entry.type === "CONFIG_TYPE_TEXT" ? entry.text_type : entry.type;
    return /** @type {Format} */ (type.replace("CONFIG_TYPE_", "").toLowerCase());
}

/** @param {Format} format */
export function typeOf(format) {
    return /** @type {Api<"ConfigType">} */ (`CONFIG_TYPE_${format.toUpperCase()}`);
}

/**
 * The first draft of a new entry, with the format that its name suggests.
 * @param {Key} key
 * @returns {Content}
 */
export function template({ group, name }) {
    const extension = name
        .slice(name.lastIndexOf(".") + 1)
        .replace(/^yml$/, "yaml")
        .replace(/^cnf$/, "ini")
        .replace(/^env$/, "dotenv");
    const format = Object.hasOwn(FORMATS, extension) ? /** @type {Format} */ (extension) : "text";
    const text = new Map([
        ["store.traffic", `service: ${name}\ntimeout: 5s\nroutes:\n  - name: all\n`],
        [
            "store.gateway",
            `gateway: ${name}\nlisteners:\n  - port: 8080\nhosts:\n  - names: ["*"]\n    routes:\n      - response: {status: 404}\n`,
        ],
    ]).get(group);
    return { text: text ?? "", format: text ? "yaml" : format, description: "", labels: {} };
}

/**
 * @param {Api<"ConfigEntry">} entry
 * @returns {Head}
 */
export function headOf(entry) {
    const { version, description, labels, comment: reason, secret } = entry;
    const content = { text: toText(entry.content) ?? "", format: formatOf(entry), description, labels, secret };
    return {
        ...content,
        version,
        newest: version,
        canary: false,
        author: entry.author || person(entry.principal, entry.principal_name) || "anonymous",
        reason,
    };
}

/**
 * Reads a version, but not the content of a secret one: a plain Get would reveal it.
 * @param {{namespace: string, key: Key, version: string}} request the version is not "0", so both reads see the same one
 * @param {AbortSignal} [signal]
 */
export async function loadMasked(request, signal) {
    const { entry } = await call("config/get", { ...request, metadata_only: true }, { signal });
    const result = entry?.secret ? entry : (await call("config/get", request, { signal })).entry;
    return /** @type {Api<"ConfigEntry">} */ (result);
}

/**
 * @param {string} namespace
 * @param {Key} key
 * @param {string} version
 * @param {AbortSignal} [signal]
 * @returns {Promise<Head>}
 */
export async function loadVersion(namespace, key, version, signal) {
    if (version === "0") return ABSENT;
    const request = { namespace, key, version };
    const entry = await loadMasked(request, signal);
    return { ...headOf(entry), withheld: entry.secret && !entry.deleted ? request : undefined };
}

/**
 * Returns one page of an entry's history, which is empty if the entry has never existed.
 * @param {ApiRequest<"config/history">} request
 * @param {AbortSignal} [signal]
 * @returns {Promise<Omit<Api<"ConfigHistoryResponse">, "header">>}
 */
export async function loadHistory(request, signal) {
    try {
        return await call("config/history", request, { signal });
    } catch (failure) {
        if (!hasReason(failure, "CONFIG_NOT_FOUND")) throw failure;
        return { versions: [], more: false, newest_version: "0" };
    }
}

/**
 * @param {string} namespace
 * @param {Key} key
 * @param {AbortSignal} [signal]
 * @returns {Promise<Head>}
 */
export async function loadHead(namespace, key, signal) {
    const { gray, newest_version: newest, versions } = await loadHistory({ namespace, key, limit: 2 }, signal);
    const head = await loadVersion(namespace, key, gray?.version ?? newest, signal);
    // A deleted secret is secret again when it is created anew. Only the version before the deletion says so.
    return { ...head, newest, canary: Boolean(gray), secret: head.secret || versions.some(({ secret }) => secret) };
}

/**
 * Searches the entries that the user may read, until it has at least `lines` matches.
 * @param {ApiRequest<"config/search">} request
 * @param {number} lines
 * @param {AbortSignal} [signal]
 */
export async function searchContents(request, lines, signal) {
    /** @type {Api<"ConfigMatch">[]} */
    const matches = [];
    for (let next = request; ;) {
        const page = await call("config/search", { ...next, readable_only: true }, { signal });
        matches.push(...page.matches);
        if (!page.more || matches.length >= lines) return { matches, more: page.more };
        next = { ...request, after: page.last, after_line: page.last_line };
    }
}

/**
 * @param {unknown} failure
 * @param {string} reason
 */
export function hasReason(failure, reason) {
    return failure instanceof ApiError && failure.reason === reason;
}

/**
 * The author of a version. Anybody can state any author, so the authenticated principal is shown too.
 * @param {{author: string, principal: string, principal_name?: string}} entry
 */
export function authorOf({ author, principal: id, principal_name: name }) {
    const principal = person(id, name);
    const both = author && principal && principal !== "anonymous" && author !== principal;
    return html`<bdi>${author || principal || "anonymous"}</bdi>
        ${both ? html`<small>(signed in as ${principal})</small>` : nothing}`;
}

/**
 * Whether two contents would be published as the same version.
 * @param {Content} a
 * @param {Content} b
 */
export function sameContent(a, b) {
    if (Boolean(a.secret) !== Boolean(b.secret)) return false;
    const labels = [a, b].map((content) => labelLines(content.labels).join("\n"));
    return a.text === b.text && a.format === b.format && a.description === b.description && labels[0] === labels[1];
}

/**
 * Waits before a request that follows typing, so that only the last keystroke causes one.
 * @param {AbortSignal} signal
 */
export async function afterTyping(signal) {
    await new Promise((resolve) => setTimeout(resolve, 200));
    signal.throwIfAborted();
}
