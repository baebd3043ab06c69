import { DRAFT_PREFIX, trackDrafts } from "../../core/unsaved.js";
import { chooseFormat, formatsOf, fromEditable, jsonProblem, toEditable } from "./values.js";

/** @typedef {import("./values.js").Format} Format */

/**
 * The open drafts of this tab, so that a visit to another page does not lose them. A copy in the tab's session storage
 * survives a reload.
 * @type {Map<string, Draft>}
 */
const drafts = new Map();
trackDrafts(drafts);

const STORED_PREFIX = `${DRAFT_PREFIX}key `;

/** An unsaved value, with the entry from which the edit started. */
export class Draft {
    edited = false;
    /** Whether the draft comes from an earlier visit. */
    resumed = false;
    /** False if the browser's storage is full, so that a reload would lose the draft. */
    stored = true;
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
     * @returns {Draft}
     */
    static open(id, base, format) {
        const stored = sessionStorage.getItem(STORED_PREFIX + id);
        const kept = drafts.get(id) ?? (stored && Object.assign(new Draft(id, undefined, format), JSON.parse(stored)));
        return kept ? Object.assign(kept, { resumed: true }) : new Draft(id, base, format);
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

    /** Call after each change. */
    store() {
        if (!drafts.has(this.#id) && !sessionStorage.getItem(STORED_PREFIX + this.#id)) return;
        const { base, name, format, text, edited } = this;
        try {
            sessionStorage.setItem(STORED_PREFIX + this.#id, JSON.stringify({ base, name, format, text, edited }));
            this.stored = true;
        } catch {
            sessionStorage.removeItem(STORED_PREFIX + this.#id);
            drafts.set(this.#id, this);
            this.stored = false;
        }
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
        sessionStorage.removeItem(STORED_PREFIX + this.#id);
    }
}
