// Reads a local directory into the same source as `store config apply` does, or refuses it. A test compares their plans.
import { toBase64, toText } from "../../../core/bytes.js";
import { number, size } from "../../../core/format.js";
import { MAX_CONTENT_BYTES, pathOf, PROXY_GROUPS } from "../entry.js";
import { readIgnoreRules } from "./gitignore.js";
import { inParallel } from "./listing.js";
import { MANIFEST, parseManifest, typeNamed } from "./manifest.js";

/** @typedef {import("../entry.js").Key} Key */

const MAX_FILES = 20_000;
const MAX_BYTES = 64 << 20;
const MAX_DEPTH = 16;
const MAX_SCHEMA_BYTES = 256 << 10;
const NAME = /^[\w@-][\w.@-]{0,127}$/;
const PROPERTY_FILE = /^(.+)\.(?:ya?ml|properties)$/s;
const SHARED_FILE = /^application(-[^/]+)?\.(ya?ml|properties)$/;
/** The entries that Nacos keeps encrypted, and exports decrypted. */
const ENCRYPTED = /(^|\/)(DEFAULT_GROUP\/cipher|cipher-([aA][eE][sS]|[kK][mM][sS]|[sS][mM]4))-[^/]+$/;
const LFS_POINTER = "version https://git-lfs.github.com/spec/v1";
const IGNORED = "It matches an ignore rule of git. If git tracks it anyway, use store config apply";

/** @param {File[]} chosen the files of an `<input webkitdirectory>` */
export async function readDirectory(chosen) {
    if (chosen.length === 0) throw new Error("The directory has no files.");
    const all = new Map(chosen.map((file) => [file.webkitRelativePath.replace(/^[^/]*\//, ""), file]));
    const directory = new Directory(chosen[0].webkitRelativePath.split("/")[0], all, await readIgnoreRules(all));
    await directory.read();
    return directory;
}

/** The source of a plan that a directory describes. */
export class Directory {
    /** @type {import("./plan.js").Source["entries"]} */
    entries = new Map();
    /** @type {import("./plan.js").Source["schemas"]} */
    schemas = new Map();
    /** @type {string[]} */
    scope = [];
    /** @type {string[]} */
    unknown = [];
    /** @type {Map<string, string>} the reason for each file or subdirectory */
    skipped = new Map();
    /** @type {string[]} the files that a comparison uploads */
    sent = [];
    /** @type {Map<string, File>} those outside hidden directories */
    #files = new Map();
    #manifest = parseManifest("{}");
    #ignores;
    #bytes = 0;

    /**
     * @param {string} name
     * @param {Map<string, File>} all by their paths
     * @param {(path: string) => boolean} ignores
     */
    constructor(name, all, ignores) {
        this.name = name;
        this.checkout = all.has(".git/HEAD");
        this.#ignores = ignores;
        for (const [path, file] of all) {
            const hidden = /^(?:(?!\.schemas\/)|.*?\/)\.[^/]*\//s.exec(path)?.[0];
            if (/(^|\/)(\.git(\/|$)|\.\.)/.test(hidden ?? path)) continue;
            if (hidden) this.skipped.set(hidden, "A hidden directory");
            else if (path.split("/").length > MAX_DEPTH)
                throw new Error(`${path}: more than ${MAX_DEPTH} levels deep.`);
            else this.#files.set(path, file);
        }
    }

    /** @param {string} what */
    #unsupported(what) {
        return new Error(`The console cannot read ${what}. Use: store config apply ${this.name}`);
    }

    async read() {
        const paths = [...this.#files.keys()].sort();
        if (this.#files.has(".metadata.yml") || this.#files.has(".meta.yml"))
            throw this.#unsupported("an export of Nacos");
        if (this.#files.has(MANIFEST)) this.#manifest = parseManifest(await this.#text(MANIFEST, MAX_BYTES));
        for (const [path, { secret }] of this.#manifest.entries) {
            if (this.#files.has(path)) continue;
            // The file may have been renamed, and would then be published as plain text.
            if (secret) throw new Error(`${MANIFEST}: the file of the secret ${path} is missing.`);
            this.skipped.set(path, `Listed in ${MANIFEST}, but missing`);
        }
        const flat = !paths.some((path) => path.includes("/"));
        const spring = paths.some((path) => (flat ? PROPERTY_FILE : SHARED_FILE).test(path));
        /** @type {Map<string, Key>} */
        const placed = new Map();
        for (const path of paths.filter((other) => other !== MANIFEST || this.#manifest.entries.get(other)?.key.name)) {
            const declared = this.#manifest.entries.get(path)?.key;
            if (declared?.name && !isKey(declared))
                throw new Error(`${MANIFEST}: invalid entry name ${pathOf(declared)}.`);
            const key = declared?.name
                ? declared
                : path.startsWith(".schemas/")
                  ? await this.#addSchema(path)
                  : place(path, spring);
            if (typeof key === "string") this.skipped.set(path, key);
            else if (key) placed.set(path, key);
        }
        if (spring && isMerged(placed))
            throw this.#unsupported("a Spring Config repository with files that must be merged");
        if (placed.size > MAX_FILES) throw this.#unsupported(`more than ${number(MAX_FILES)} entries`);
        await inParallel(placed, ([path, key]) => this.#addEntry(path, key));
        const groups = [...placed.values(), ...this.schemas.values()].map(({ group }) => group);
        if (spring) this.scope = [...new Set(["spring", ...groups])];
        await this.#noteMissing(paths, spring);
        this.sent.sort();
    }

    /**
     * A missing file or submodule must not look like a deletion.
     * @param {string[]} paths
     * @param {boolean} spring
     */
    async #noteMissing(paths, spring) {
        for (const [path, { key: declared }] of this.#manifest.entries) {
            const key = declared.name ? declared : place(path, spring);
            if (typeof key !== "string" && isKey(key) && !this.entries.has(pathOf(key)))
                this.entries.set(pathOf(key), { draft: { key } });
        }
        const modules = this.#files.has(".gitmodules") ? await this.#text(".gitmodules", 1 << 20) : "";
        for (const [, module] of modules.matchAll(/^[ \t]*path *= *"?([^"\r\n]*[^"\s])/gm)) {
            if (paths.some((path) => path.startsWith(`${module}/`))) continue;
            this.skipped.set(`${module}/`, "A submodule that is not checked out");
            this.unknown.push(`${spring ? "spring" : module.split("/")[0]}/`);
        }
    }

    /**
     * @param {string} path
     * @param {Key} key
     */
    async #addEntry(path, key) {
        const declared = this.#manifest.entries.get(path);
        const kept = { keep_type: true, keep_labels: true, keep_description: true, secret: ENCRYPTED.test(path) };
        /** @type {import("./plan.js").Draft} */
        const draft = { ...(declared ?? kept), key };
        if (draft.keep_type && !/INI|DOTENV/.test(draft.guessed_type ?? "")) Object.assign(draft, typeOfFile(path));
        // An ignored file is often a decrypted secret, and is offered only if it is marked as one.
        const ignored = !draft.secret && this.#ignores(path);
        const bytes = ignored ? undefined : await this.#head(path, MAX_CONTENT_BYTES);
        const name = pathOf(key);
        if (!bytes || (!declared && !utf16(bytes) && bytes.includes(0))) {
            if (bytes && (draft.type ?? "CONFIG_TYPE_TEXT") !== "CONFIG_TYPE_TEXT")
                throw new Error(`${path}: has a NUL.`);
            this.skipped.set(path, bytes ? "A binary file" : IGNORED);
            // A skipped file still counts as present, so that its entry is not offered for deletion.
            if (!this.entries.has(name)) this.entries.set(name, { draft });
            return;
        }
        // An export lists its files, and is read whatever they hold.
        const pointer = String.fromCharCode(...bytes.subarray(0, LFS_POINTER.length)) === LFS_POINTER;
        if (pointer && (!declared || this.#files.has(".gitattributes")))
            throw new Error(`${path}: a Git LFS pointer. Run git lfs pull.`);
        const encoding = this.#manifest.encodings.get(path);
        if (this.entries.get(name)?.content !== undefined)
            throw new Error(`${path}: a second file for the entry ${name}.`);
        this.entries.set(name, { draft, content: contentOf(path, bytes, MAX_CONTENT_BYTES, encoding) });
        if (!draft.secret) this.sent.push(path);
    }

    /**
     * @param {string} path
     * @returns {Promise<string | undefined>} why the file is skipped
     */
    async #addSchema(path) {
        const stem = /^\.schemas\/(.+)\.json$/.exec(path)?.[1] ?? "";
        const key =
            this.#manifest.schemas.get(path) ?? (stem.includes("/") ? inGroup(stem) : { group: stem, name: "" });
        if (!NAME.test(key.group) || (key.name && !isKey(key))) return "Not a schema: GROUP.json or GROUP/NAME.json";
        if (this.#ignores(path)) {
            this.unknown.push(`schema ${pathOf(key)}`);
            return IGNORED;
        }
        const schema = contentOf(path, await this.#head(path, MAX_SCHEMA_BYTES), MAX_SCHEMA_BYTES);
        if (!schema) throw new Error(`${path}: the schema is empty.`);
        if (this.schemas.has(pathOf(key))) throw new Error(`${path}: a second schema of ${pathOf(key)}.`);
        this.schemas.set(pathOf(key), { ...key, schema });
        this.sent.push(path);
        return undefined;
    }

    /**
     * Reads one byte more than the limit, which shows that a file is too large.
     * @param {string} path
     * @param {number} limit
     */
    async #head(path, limit) {
        const head = /** @type {File} */ (this.#files.get(path)).slice(0, limit + 1);
        this.#bytes += head.size;
        if (this.#bytes > MAX_BYTES) throw this.#unsupported(`more than ${size(MAX_BYTES)}`);
        return new Uint8Array(await head.arrayBuffer());
    }

    /**
     * @param {string} path
     * @param {number} limit
     */
    async #text(path, limit) {
        return toText(contentOf(path, await this.#head(path, limit), limit)) ?? "";
    }
}

/** @param {Key} key */
const isKey = ({ group, name }) => NAME.test(group) && NAME.test(name);

/**
 * Returns the entry of a file, or why it has none.
 * @param {string} path
 * @param {boolean} spring whether the directory is a Spring Config repository, with one directory for each application
 * @returns {Key | string}
 */
function place(path, spring) {
    if (/(^|\/)\./.test(path)) return "A hidden file";
    const [file, application, ...above] = path.split("/").reverse();
    if (!spring && !application) return "Not in the directory of a group";
    const key = spring ? { group: "spring", name: file } : inGroup(path);
    if (spring && /^((README|LICENSE|NOTICE)(\.\w+)?|.*\.(md|adoc))$/i.test(file)) return "Documentation";
    if (spring && application) {
        if (SHARED_FILE.test(file)) key.name = application + file.slice("application".length);
        const served = !PROPERTY_FILE.test(file) || [".", "-"].some((next) => key.name.startsWith(application + next));
        if (above.length || !served) return "The Config Server would not find it";
    }
    return isKey(key) ? key : "A group and a name have up to 128 letters, digits and . _ - @";
}

/** @param {string} path */
function inGroup(path) {
    const [group, ...rest] = path.split("/");
    const policy = PROXY_GROUPS.includes(group) ? rest[rest.length - 1].replace(/\.(ya?ml|json)$/, "") : undefined;
    return { group, name: policy ?? rest.join(".") };
}

/**
 * Whether the properties of one application and profile come from several places.
 * @param {Map<string, Key>} placed
 */
function isMerged(placed) {
    const files = [...placed].filter(([, { name }]) => PROPERTY_FILE.test(name));
    /** @param {string[]} names */
    const stems = (names) => new Set(names.map((name) => name.replace(PROPERTY_FILE, "$1"))).size;
    return stems(files.map(([, key]) => pathOf(key))) < stems(files.map(([path]) => path));
}

/**
 * INI and dotenv are only guesses, so that malformed content is text.
 * @param {string} path
 */
function typeOfFile(path) {
    const file = path.slice(path.lastIndexOf("/") + 1);
    const type = typeNamed(file.slice(file.lastIndexOf(".") + 1));
    if (type && !/INI|DOTENV/.test(type)) return { type };
    if (/\.(ini|cnf)$/i.test(file)) return { guessed_type: "CONFIG_TYPE_INI" };
    return /\.env$|^\.env\./i.test(file) ? { guessed_type: "CONFIG_TYPE_DOTENV" } : {};
}

/** @param {Uint8Array} bytes */
function utf16([first, second]) {
    return { 0xfeff: "utf-16be", 0xfffe: "utf-16le" }[(first << 8) | second];
}

/**
 * Returns UTF-8 in Base64. UTF-16 with a byte-order mark and a stated encoding are converted, and UTF-8 keeps its bytes.
 * @param {string} path
 * @param {Uint8Array} bytes
 * @param {number} limit
 * @param {string} [encoding] from the manifest
 */
function contentOf(path, bytes, limit, encoding) {
    let text = bytes;
    try {
        const decoder = new TextDecoder(encoding ?? utf16(bytes), { fatal: true, ignoreBOM: !utf16(bytes) });
        if (bytes.length <= limit) text = new TextEncoder().encode(decoder.decode(bytes));
    } catch (failure) {
        const problem = encoding ? `cannot be read as ${encoding}` : "not UTF-8, and not UTF-16 with a byte-order mark";
        throw new Error(`${path}: ${problem}. Save it as UTF-8, or state its encoding in ${MANIFEST}.`, {
            cause: failure,
        });
    }
    if (text.length > limit) throw new Error(`${path}: larger than ${size(limit)}.`);
    return toBase64(text);
}
