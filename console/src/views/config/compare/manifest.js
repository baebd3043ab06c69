// Reads manifest.json as `store config apply` does. An unknown field is an error, because a mistyped "secret" must not
// publish a password as plain text.
import { FORMATS, typeOf } from "../entry.js";

/** @typedef {import("./plan.js").Draft} Draft */

export const MANIFEST = "manifest.json";
const ENTRY_FIELDS =
    "file group name type description labels secret encoding version sha256 text_type guessed_type".split(" ");
const ALIASES = new Map(Object.entries({ yml: "yaml", txt: "text", env: "dotenv" }));

/** @param {string} problem */
const invalid = (problem) => new Error(`${MANIFEST}: ${problem}.`);

/**
 * Returns the type with a name or a file extension, if there is one.
 * @param {string} name
 */
export function typeNamed(name) {
    const format = ALIASES.get(name.toLowerCase()) ?? name.toLowerCase();
    return Object.hasOwn(FORMATS, format) ? typeOf(/** @type {import("../entry.js").Format} */ (format)) : undefined;
}

/**
 * Returns the drafts, the encodings and the keys of the schemas, by file. A draft's key is empty where the layout decides it.
 * @param {string} json
 */
export function parseManifest(json) {
    let parsed;
    try {
        // A number keeps its spelling, as in the label "version": 1.10.
        /** @type {(key: string, value: unknown, context?: {source?: string}) => unknown} */
        const spelled = (_, value, context) => (typeof value === "number" ? (context?.source ?? value) : value);
        parsed = JSON.parse(json.replace(/^\ufeff/, ""), spelled);
    } catch {
        throw invalid("not valid JSON");
    }
    const {
        format = "1",
        entries: listed = [],
        schemas: attached = [],
    } = object(parsed, ["format", "entries", "schemas"]);
    if (text(format) !== "1") throw invalid("written by a newer version of Store");
    if (!Array.isArray(listed) || !Array.isArray(attached)) throw invalid("entries and schemas must be arrays");
    const entries = new Map(listed.map((entry) => draftOf(object(entry, ENTRY_FIELDS))));
    if (entries.size < listed.length) throw invalid("lists a file twice");
    const schemas = attached.map((schema) => object(schema, ["file", "group", "name"]));
    const encoded = listed.filter((entry) => entry.encoding !== undefined);
    return {
        entries,
        encodings: new Map(encoded.map(({ file, encoding }) => [text(file), text(encoding)])),
        schemas: new Map(
            schemas.map(({ file, group, name }) => [text(file), { group: text(group), name: text(name) }]),
        ),
    };
}

/**
 * @param {Record<string, unknown>} entry
 * @returns {[string, Draft]}
 */
function draftOf({ file, group, name, type, text_type = type, guessed_type, description, labels, secret = false }) {
    const key = { group: text(group), name: text(name) };
    if (!text(file)) throw invalid("an entry has no file");
    if (!key.group !== !key.name) throw invalid(`the entry of ${file} has only a group or only a name`);
    if (!["true", "false"].includes(text(secret))) throw invalid("secret must be true or false");
    /** @param {unknown} given */
    const known = (given) => {
        const named = typeNamed(text(given));
        if (!named) throw invalid(`unknown type "${given}"`);
        return named;
    };
    const stated = type === undefined ? undefined : known(text_type);
    const guess = stated === "CONFIG_TYPE_TEXT" && guessed_type !== undefined ? known(guessed_type) : undefined;
    const pairs = Object.entries(labels === undefined ? {} : object(labels));
    const draft = {
        key,
        type: stated,
        guessed_type: guess,
        description: text(description),
        labels: Object.fromEntries(pairs.map(([label, value]) => [label, text(value)])),
        secret: text(secret) === "true",
        keep_type: !stated || Boolean(guess),
        keep_labels: labels === undefined,
        keep_description: description === undefined,
    };
    return [text(file), draft];
}

/** @type {(value: unknown, fields?: string[]) => Record<string, unknown>} */
const object = (value, fields) => {
    if (!(value instanceof Object) || Array.isArray(value)) throw invalid("a value is not an object");
    const unknown = Object.keys(value).find((field) => fields?.includes(field) === false);
    if (unknown !== undefined) throw invalid(`unknown field "${unknown}"`);
    return /** @type {Record<string, unknown>} */ (value);
};

/** @param {unknown} value */
function text(value = "") {
    if (typeof value === "object") throw invalid("a field is not a single value");
    return String(value);
}
