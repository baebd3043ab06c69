import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { toBase64, toText } from "../../core/bytes.js";
import { invisibleCharacters } from "../../core/characters.js";
import { sentence } from "../../core/errors.js";
import { count, size } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href, navigate } from "../../core/router.js";
import { openDialog } from "../../ui/dialog.js";
import { icon } from "../../ui/icons.js";
import { badge, errorNotice, field, inputValue, loaded, notice, pageHeader } from "../../ui/parts.js";
import { firstMarker } from "./conflicts.js";
import { discardDraft, findDraft, saveDraft } from "./drafts.js";
import { EntryPart } from "./entry-part.js";
import {
    afterTyping,
    entryHref,
    FORMATS,
    loadHead,
    MAX_CONTENT_BYTES,
    PROXY_GROUPS,
    sameContent,
    template,
    typeOf,
} from "./entry.js";
import { contentDiff } from "./forms.js";
import { labelLines, labelProblem, parseLabels } from "./labels.js";
import { reviewDraft } from "./publish-dialog.js";
import { mayReveal, reveal, secretBadge, secretOption } from "./secret.js";

/** @typedef {import("./drafts.js").Draft} Draft */
/** @typedef {import("./entry.js").Content} Content */
/** @typedef {import("../../ui/editor.js").Problem} Problem */

/** @type {Problem[]} */
const NO_PROBLEMS = [];

/** The editor of an entry. Every keystroke is saved as a draft, and the node validates the draft as the user types. */
class EditPage extends EntryPart {
    static properties = { changes: {}, draft: { state: true } };

    #head = new Query(
        this,
        () => this.target,
        ({ namespace, key }, signal) => loadHead(namespace, key, signal),
    );
    /** Counts the edits, so that a render does not compare a large text. */
    #edits = 0;
    #validation = new Query(
        this,
        () => (this.draft && this.writable && !this.#awaitsReplacement ? this.#edits : undefined),
        (edits, signal) => this.#validate(edits, signal),
        { keep: true },
    );
    #stored = true;
    /** Outlasts a review that the user cancels to go on editing. */
    #reason = "";
    #reviewing = false;
    /** The text of the labels field, which is rewritten only when something other than typing changes the labels. */
    #labelText = "";

    constructor() {
        super();
        /** @type {Draft | undefined} */
        this.draft = undefined;
    }

    /** @param {import("lit").PropertyValues} changed */
    willUpdate(changed) {
        if (changed.get("changes") !== undefined) this.#head.refresh();
        const head = this.#head.value;
        if (!this.draft) {
            this.draft = findDraft(this.namespace, this.key) ?? (head && this.#firstDraft(head));
            this.#labelText = labelLines(this.draft?.content.labels ?? {}).join("\n");
            // The user has just asked for a secret, which counts for more than an earlier draft under that name.
            if (this.params.secret && this.draft && !this.draft.content.secret) this.#edit({ secret: true });
        }
        // Another user has made the entry secret, so its draft must leave the browser's storage.
        if (head?.secret && !this.draft?.content.secret) this.#edit({ secret: true });
    }

    /**
     * @param {import("./entry.js").Head} head
     * @returns {Draft}
     */
    #firstDraft(head) {
        if (head.version !== "0") return { base: head, content: { ...head, withheld: undefined } };
        return { base: head, content: { ...template(this.key), secret: head.secret || Boolean(this.params.secret) } };
    }

    /** Whether the editor is empty only because a secret is hidden. Publishing that would erase the secret. */
    get #awaitsReplacement() {
        return Boolean(this.draft?.base.withheld) && this.draft?.content.text === "";
    }

    /** @param {import("./entry.js").Withheld} version */
    async #reveal(version) {
        const text = await reveal(version);
        if (!this.isConnected || !this.draft || this.draft.base.withheld !== version) return;
        const { base, content } = this.draft;
        this.#keep({
            base: { ...base, text, withheld: undefined },
            content: { ...content, text: content.text || text },
        });
    }

    /** @param {Draft} draft */
    #keep(draft) {
        const labels = labelLines(draft.content.labels).join("\n");
        if (labels !== labelLines(parseLabels(this.#labelText)).join("\n")) this.#labelText = labels;
        this.draft = draft;
        this.#edits++;
        if (sameContent(draft.base, draft.content)) discardDraft(this.namespace, this.key);
        else this.#stored = saveDraft(this.namespace, this.key, draft);
    }

    /** @param {Partial<Content>} changes */
    #edit(changes) {
        if (this.draft) this.#keep({ ...this.draft, content: { ...this.draft.content, ...changes } });
    }

    /**
     * @param {number} edits
     * @param {AbortSignal} signal
     * @returns {Promise<{edits: number, problems: Problem[]}>}
     */
    async #validate(edits, signal) {
        await afterTyping(signal);
        const { text, format } = /** @type {Draft} */ (this.draft).content;
        const bytes = new TextEncoder().encode(text);
        const marker = firstMarker(text);
        if (marker)
            return {
                edits,
                problems: [
                    {
                        line: marker,
                        message: "Unresolved conflict. Keep the lines that you want, and remove the markers.",
                    },
                ],
            };
        if (bytes.length > MAX_CONTENT_BYTES) return { edits, problems: [{ message: tooLarge(bytes.length) }] };
        const { problems } = await call(
            "config/validate",
            { ...this.target, type: typeOf(format), content: toBase64(bytes) },
            { signal },
        );
        /** @type {Problem[]} */
        const found = problems.map(({ message, line, column, warning }) => ({
            message,
            line,
            column,
            severity: warning ? "warning" : "error",
        }));
        return { edits, problems: [...found, ...invisibleCharacters(text)] };
    }

    async #review() {
        if (!this.draft || this.#reviewing) return;
        this.failure = labelProblem(this.#labelText);
        if (this.failure) return;
        const { namespace, key } = this.target;
        this.#reviewing = true;
        const published = await reviewDraft(key, this.draft, {
            reason: this.#reason,
            onReason: (reason) => (this.#reason = reason),
            onChange: (draft) => this.isConnected && this.#keep(draft),
        });
        this.#reviewing = false;
        if (!published) return;
        discardDraft(namespace, key);
        // An entry that awaits approval may not exist yet.
        const next = published.requested
            ? href("approvals")
            : entryHref(key, { tab: published.canary ? "rollout" : undefined });
        navigate(next, { replace: true });
    }

    async #discard() {
        const draft = findDraft(this.namespace, this.key);
        const body = () =>
            draft && contentDiff("These changes will be lost", draft.base, draft.content, draft.base.version === "0");
        if (
            draft &&
            !(await openDialog({
                title: "Discard your draft?",
                wide: true,
                danger: true,
                confirm: "Discard",
                body,
                submit: async () => true,
            }))
        )
            return;
        discardDraft(this.namespace, this.key);
        navigate(this.draft?.base.version === "0" ? href("config") : entryHref(this.key), { replace: true });
    }

    /** @param {Event} event */
    async #openFile(event) {
        const input = /** @type {HTMLInputElement} */ (event.target);
        const file = input.files?.[0];
        if (!file) return;
        const text =
            file.size > MAX_CONTENT_BYTES ? undefined : toText(toBase64(new Uint8Array(await file.arrayBuffer())));
        input.value = "";
        const binary = `${file.name} is not UTF-8 text. Convert it to UTF-8, or store binary data as a key.`;
        this.failure = text !== undefined ? undefined : file.size > MAX_CONTENT_BYTES ? tooLarge(file.size) : binary;
        if (text !== undefined) this.#edit({ text });
    }

    render() {
        const { draft, key } = this;
        const trail = [
            { label: "Configuration", href: href("config") },
            { label: this.path, href: entryHref(key) },
        ];
        const changed =
            draft &&
            !this.#awaitsReplacement &&
            (draft.base.version === "0" || !sameContent(draft.base, draft.content));
        const saved = findDraft(this.namespace, key);
        const actions = html`<button @click=${this.#discard}>${saved ? "Discard draft" : "Cancel"}</button>
            ${this.writable ? html`<button class="primary" ?disabled=${!changed} @click=${this.#review}>Review and publish</button>` : nothing}`;
        const base =
            draft &&
            badge("neutral", draft.base.version === "0" ? "New entry" : `Based on version ${draft.base.version}`);
        const badges = html`${secretBadge(draft?.content)}${base}${saved ? this.#draftBadge(saved) : nothing}`;
        return html`${pageHeader({ title: `Edit ${key.name}`, trail, badges, actions })} ${errorNotice(this.failure)}
        ${loaded({ value: draft, error: this.#head.error }, (value) => html`${this.#notices(value)}${this.#editor(value.content)}${this.#details(value.content)}`)}`;
    }

    /** @param {Draft} draft */
    #draftBadge({ content }) {
        if (content.secret) return badge("warning", "Draft kept until you reload");
        return this.#stored ? badge("info", "Draft saved in this tab") : nothing;
    }

    /** @param {Draft} draft */
    #notices({ base, content }) {
        const head = this.#head.value ?? base;
        const moved =
            head.version === "0"
                ? "The entry has been deleted. Publishing your draft creates it again."
                : html`The entry is now at version ${head.version}, by <bdi>${head.author}</bdi>.
                      ${head.secret ? "Your content will replace that version's." : "The review will merge both changes."}`;
        return [
            this.writable ? nothing : notice("info", "Your role may not change this entry."),
            head.version === base.version ? nothing : notice("warning", moved),
            head.canary
                ? notice("info", "A canary release is active, so your changes will go to its subscribers only.")
                : nothing,
            base.withheld ? this.#hiddenNotice(base.withheld) : nothing,
            this.#stored || content.secret
                ? nothing
                : notice(
                      "warning",
                      "The browser's storage is full. Publish or copy this draft before you reload the page.",
                  ),
        ];
    }

    /** @param {import("./entry.js").Withheld} version */
    #hiddenNotice(version) {
        const button = html`<button class="small" @click=${this.handler(() => this.#reveal(version))}>Reveal</button>`;
        return notice(
            "info",
            html`<div class="row between">
                <span>The current content is secret and hidden. What you enter below replaces all of it.</span>
                ${mayReveal(version) && this.#awaitsReplacement ? button : nothing}
            </div>`,
        );
    }

    /** @param {Content} content */
    #editor({ text, format }) {
        const problems = (!this.#awaitsReplacement && this.#validation.value?.problems) || NO_PROBLEMS;
        /** @param {Event} event */
        const chooseFormat = (event) =>
            this.#edit({ format: /** @type {import("./entry.js").Format} */ (inputValue(event)) });
        const choose = () => /** @type {HTMLElement} */ (this.querySelector("input[type=file]")).click();
        return html`<div class="card config-editor">
            <div class="card-header">
                <div class="row">
                    <select aria-label="Format" ?disabled=${!this.writable} @change=${chooseFormat}>
                        ${Object.entries(FORMATS).map(([value, label]) => html`<option value=${value} .selected=${value === format}>${label}</option>`)}
                    </select>
                    ${this.writable ? html`<button @click=${choose}>Load a file…</button><input type="file" hidden @change=${this.#openFile} />` : nothing}
                </div>
                <span role="status">${this.#verdict(problems)}</span>
            </div>
            <store-editor
                label="Content"
                format=${format}
                ?readonly=${!this.writable}
                .value=${text}
                .problems=${problems}
                @change=${(/** @type {Event} */ event) => this.#edit({ text: inputValue(event) })}
            ></store-editor>
            ${
                problems.length
                    ? html`<ul class="config-problems" aria-label="Problems" tabindex="0">
                          ${problems.map((problem) => this.#problem(problem))}
                      </ul>`
                    : nothing
            }
        </div>`;
    }

    /** @param {Problem[]} problems */
    #verdict(problems) {
        const { value, error } = this.#validation;
        if (!this.writable) return nothing;
        if (this.#awaitsReplacement) return html`<span class="muted">Enter the new content</span>`;
        if (error) return html`<span class="text-warning">Not checked: ${sentence(error)}</span>`;
        if (value?.edits !== this.#edits) return html`<span class="muted" aria-hidden="true">Checking…</span>`;
        const errors = problems.filter((problem) => problem.severity !== "warning").length;
        if (errors) return badge("error", html`${icon("error")}${count(errors, "error")}`);
        return problems.length
            ? badge("warning", count(problems.length, "warning"))
            : badge("ok", html`${icon("check")}Valid`);
    }

    /** @param {Problem} problem */
    #problem({ message, line, column, severity = "error" }) {
        const editor = () =>
            /** @type {import("../../ui/editor.js").EditorElement} */ (this.querySelector("store-editor"));
        const position = html`<button class="ghost small" @click=${() => editor().goTo(line ?? 1, column)}>
            Line ${line}${column ? `, column ${column}` : ""}
        </button>`;
        return html`<li>
            <span class="text-${severity}">${icon(severity)}</span>${line ? position : nothing}<span class="grow"
                >${message}</span
            >
        </li>`;
    }

    /** @param {Content} content */
    #details({ description, secret = false }) {
        /** @param {Event} event */
        const describe = (event) => this.#edit({ description: inputValue(event) });
        /** @param {Event} event */
        const label = (event) => this.#edit({ labels: parseLabels((this.#labelText = inputValue(event))) });
        const permanent = this.#head.value?.secret;
        const option = secretOption({
            checked: secret,
            permanent,
            change: (checked) => this.#edit({ secret: checked }),
        });
        return html`<fieldset class="grid config-details" ?disabled=${!this.writable}>
            ${field("Description", html`<textarea rows="2" placeholder="What this entry is for" .value=${description} @input=${describe}></textarea>`)}
            ${field("Labels", html`<textarea rows="2" spellcheck="false" placeholder="One name=value on each line" .value=${this.#labelText} @input=${label}></textarea>`)}
            ${PROXY_GROUPS.includes(this.key.group) ? nothing : option}
        </fieldset>`;
    }
}

/** @param {number} bytes */
function tooLarge(bytes) {
    return `The content has ${count(bytes, "byte")}. The limit is ${size(MAX_CONTENT_BYTES)}; split it into several entries.`;
}

customElements.define("store-config-edit", EditPage);
