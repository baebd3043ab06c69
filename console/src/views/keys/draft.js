import { trackDrafts } from "../../core/unsaved.js";
import { chooseFormat, formatsOf, fromEditable, jsonProblem, toEditable } from "./values.js";

/** @typedef {import("./values.js").Format} Format */

/**
 * The open drafts of this tab, so that a visit to another page does not lose them.
 * @type {Map<string, Draft>}
 */
const drafts = new Map();
trackDrafts(drafts);

/** An unsaved value, with the entry from which the edit started. */
export class Draft {
    edited = false;
    /** The name field of a new key. */
    name = "";
    /**
     * Set when a save was refused. `theirs` is the entry that was found instead of `base`; undefined for a deleted key.
     * @type {{theirs: Api<"KeyValue"> | undefined} | undefined}
     */
    conflict;

    #id;

    /**
     * Returns the edited draft with this id, or else starts one.
     * @param {string} id
     * @param {Api<"KeyValue"> | undefined} base
     * @param {string | undefined} format
     */
    static open(id, base, format) {
        const kept = drafts.get(id);
        return kept?.edited ? kept : new Draft(id, base, format);
    }

    /**
     * @param {string} id
     * @param {Api<"KeyValue"> | undefined} base
     * @param {string | undefined} format
     */
    constructor(id, base, format) {
        this.#id = id;
        this.base = base;
        this.format = chooseFormat(formatsOf(base?.value ?? ""), format);
        this.text = toEditable(base?.value ?? "", this.format);
    }

    /** @param {string} text */
    edit(text) {
        this.text = text;
        this.edited = true;
        drafts.set(this.#id, this);
    }

    /** The bytes of the draft in Base64. It throws if the text is not valid hex. */
    get value() {
        return fromEditable(this.text, this.format);
    }

    /** The first syntax error of a draft in JSON. */
    get problem() {
        return this.format === "json" ? jsonProblem(this.text) : undefined;
    }

    /** @param {Format} format */
    convertTo(format) {
        this.text = toEditable(this.value, format);
        this.format = format;
    }

    close() {
        drafts.delete(this.#id);
    }
}
