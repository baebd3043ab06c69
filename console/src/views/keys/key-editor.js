import { html, nothing } from "lit";
import { guard } from "lit/directives/guard.js";
import { invisibleCharacters } from "../../core/characters.js";
import { navigate } from "../../core/router.js";
import { View } from "../../core/view.js";
import { openDialog } from "../../ui/dialog.js";
import "../../ui/editor.js";
import { errorNotice, field, inputValue, notice, pageHeader, time } from "../../ui/parts.js";
import { toast } from "../../ui/toast.js";
import { compareAndSet } from "./compare-and-set.js";
import { Draft } from "./draft.js";
import { directoryOf, keyHref, parseKey, prefixHref, shortKey, trailTo } from "./names.js";
import { author, leaseLink, valueDiff } from "./parts.js";
import { byteLength, formatButtons, indentJson } from "./values.js";

const MAX_VALUE_BYTES = 1024 * 1024;

/**
 * Edits the value of `key`, or creates a key if that property is empty. It saves with compare-and-set. After a conflict it
 * keeps the draft and shows the other value, and only a save after that replaces it.
 */
class KeyEditor extends View {
    static properties = {
        key: { attribute: false },
        entry: { attribute: false },
        error: { state: true },
        busy: { state: true },
    };

    /** @type {Draft | undefined} */
    #opened;

    constructor() {
        super();
        this.key = "";
        /** @type {Api<"KeyValue"> | undefined} the current entry, which may be newer than the draft */
        this.entry = undefined;
        /** @type {unknown} */
        this.error = undefined;
        this.busy = false;
    }

    get #draft() {
        if (!this.#opened) {
            // Each directory has its own draft of a new key.
            const id = JSON.stringify([this.namespace, this.key, this.key ? "" : (this.params.prefix ?? "")]);
            this.#opened = Draft.open(id, this.entry, this.params.as);
            this.#opened.name ||= this.params.prefix ?? "";
        }
        return this.#opened;
    }

    /**
     * Changes the draft, and shows the error if that fails.
     * @param {(draft: Draft) => unknown} change
     */
    async #attempt(change) {
        this.error = undefined;
        try {
            await change(this.#draft);
        } catch (failure) {
            this.error = failure;
        }
        this.#draft.store();
        this.requestUpdate();
    }

    /** @param {SubmitEvent} event */
    async #submit(event) {
        event.preventDefault();
        if (this.busy) return;
        this.busy = true;
        await this.#attempt((draft) => this.#save(draft));
        this.busy = false;
    }

    /** @param {Draft} draft */
    async #save(draft) {
        const { value, problem, conflict, base } = draft;
        if (problem) throw new Error("The value is not valid JSON. Correct it, or choose Text to save it as it is.");
        if (byteLength(value) > MAX_VALUE_BYTES)
            throw new Error(`The value has ${byteLength(value)} bytes, but at most ${MAX_VALUE_BYTES} are allowed.`);
        const key = this.key || parseKey(draft.name);
        const { written, current } = await compareAndSet(this.namespace, key, conflict ? conflict.theirs : base, value);
        if (!written && current?.value !== value) {
            draft.conflict = { theirs: current };
            this.requestUpdate();
            await this.updateComplete;
            return /** @type {HTMLElement | null} */ (this.querySelector(".key-conflict"))?.focus();
        }
        draft.close();
        toast(written ? `Saved ${shortKey(key)}.` : "The key already has this value.");
        this.dispatchEvent(new Event("saved"));
        if (this.isConnected) navigate(keyHref(key), { replace: true });
    }

    async #cancel() {
        const body = () => html`<p>Your changes to the value have not been saved.</p>`;
        const question = {
            title: "Discard your changes?",
            body,
            confirm: "Discard",
            danger: true,
            submit: async () => true,
        };
        if (this.#draft.edited && !(await openDialog(question))) return;
        this.#draft.close();
        navigate(this.key ? keyHref(this.key) : prefixHref(parseKey(this.params.prefix)), { replace: true });
    }

    render() {
        const draft = this.#draft;
        const { conflict } = draft;
        const save = conflict
            ? conflict.theirs
                ? "Overwrite with my value"
                : "Create the key again"
            : draft.base
              ? "Save"
              : "Create key";
        const leaseId = (conflict ? conflict.theirs : draft.base)?.lease_id ?? "0";
        if (!this.key && !this.can("write", "keys"))
            return html`${pageHeader({ title: "New key" })}${notice("info", "Your roles do not allow writing keys in this namespace.")}`;
        return html`${this.key ? nothing : pageHeader({ title: "New key", trail: trailTo(directoryOf(parseKey(this.params.prefix))) })}
            <form class="stack" @submit=${this.#submit}>
                ${draft.resumed ? notice("info", "This is your unsaved draft. Cancel discards it.") : nothing}
                ${draft.stored ? nothing : notice("warning", "The browser's storage is full. Save or copy this draft before you reload the page.")}
                ${this.key ? nothing : this.#nameField(draft)}
                ${conflict ? this.#conflict(draft, conflict.theirs) : this.#outdated(draft)} ${this.#editor(draft)}
                ${errorNotice(this.error)}
                <div class="row">
                    <button class=${conflict ? "danger solid" : "primary"} aria-disabled=${this.busy}>${save}</button>
                    <button type="button" ?disabled=${this.busy} @click=${this.#cancel}>Cancel</button>
                    ${leaseId === "0" ? nothing : html`<small>The key stays attached to lease ${leaseLink(leaseId)}.</small>`}
                </div>
            </form>`;
    }

    /** @param {Draft} draft */
    #nameField(draft) {
        /** @param {Event} event */
        const rename = (event) =>
            this.#attempt(() => Object.assign(draft, { name: inputValue(event), conflict: undefined }));
        const input = html`<input
            class="mono"
            required
            autocomplete="off"
            autocapitalize="off"
            spellcheck="false"
            .value=${draft.name}
            @input=${rename}
        />`;
        const hint = html`A slash makes a level of the tree. Write any byte as <code>${"\\xNN"}</code>, and a backslash
            as <code>${"\\\\"}</code>.`;
        return field("Name", input, hint);
    }

    /** @param {Draft} draft */
    #editor(draft) {
        const { format, text } = draft;
        const problem = text ? draft.problem : undefined;
        const indent = html`<button
            type="button"
            class="ghost small"
            @click=${() => this.#attempt(() => draft.edit(indentJson(draft.text)))}
        >
            Indent
        </button>`;
        return html`<section class="card" aria-label="Editor">
            <div class="card-header">
                <h2>${draft.conflict ? "Your value" : "Value"}</h2>
                <div class="row">
                    ${format === "json" && text && !problem ? indent : nothing}
                    ${formatButtons(["text", "json", "hex"], format, (to) => this.#attempt(() => draft.convertTo(to)))}
                </div>
            </div>
            <store-editor
                class="key-editor"
                label="Value"
                format=${format}
                .value=${text}
                .problems=${guard([text, format], () => (problem ? [problem] : format === "hex" ? [] : invisibleCharacters(text)))}
                @change=${(/** @type {Event} */ event) => this.#attempt(() => draft.edit(inputValue(event)))}
            ></store-editor>
            ${problem ? html`<p class="pager text-error">${problem.message}</p>` : nothing}
        </section>`;
    }

    /** @param {Draft} draft */
    #outdated({ base }) {
        if (this.busy || this.entry?.mod_revision === base?.mod_revision) return nothing;
        const what = this.entry ? `${author(this.entry)} has written this key` : "This key was deleted";
        return notice(
            "warning",
            `${what} since you started editing. When you save, you will see both values before anything is replaced.`,
        );
    }

    /**
     * @param {Draft} draft
     * @param {Api<"KeyValue"> | undefined} theirs
     */
    #conflict(draft, theirs) {
        const { base } = draft;
        const what = !theirs
            ? "The key was deleted while you were editing, or its lease expired. If you create it again, it has no lease."
            : html`${base ? "The key was changed" : "A key with this name exists. It was written"} by ${author(theirs)},
              ${time(theirs.modified_at_ms)}. Your value is still in the editor, where you can merge the two. If you
              overwrite the other value, it stays in the key's history.`;
        const mine = () => {
            try {
                return valueDiff("What overwriting would change", theirs?.value ?? "", draft.value);
            } catch (failure) {
                return errorNotice(failure);
            }
        };
        return html`<section class="stack key-conflict" aria-label="Conflict" tabindex="-1">
            ${notice("warning", html`<strong>Nothing was saved.</strong> ${what}`)}
            ${theirs ? html`<div class="grid">${valueDiff(base ? "Their change" : "Existing value", base?.value ?? "", theirs.value)}${mine()}</div>` : nothing}
        </section>`;
    }
}

customElements.define("store-key-editor", KeyEditor);
