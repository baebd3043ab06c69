// The review before a publication: the diff, the reason, the audience, and the merge with a concurrent change.
import { html, nothing } from "lit";
import { toBase64 } from "../../core/bytes.js";
import { count } from "../../core/format.js";
import { route } from "../../core/router.js";
import { revealed } from "../../ui/diff.js";
import { notice } from "../../ui/parts.js";
import { toast } from "../../ui/toast.js";
import { findConflicts, firstMarker, resolveConflict } from "./conflicts.js";
import { ABSENT, headOf, loadHead, pathOf, template, typeOf } from "./entry.js";
import { autoAbortField, contentDiff, ruleFields, ruleOf } from "./forms.js";
import { fieldConflicts, rebase, resolveField } from "./rebase.js";
import { keepSubmitted } from "./submitted.js";
import { confirmWrite } from "./writer.js";

/** @typedef {import("./drafts.js").Draft} Draft */
/** @typedef {import("./entry.js").Key} Key */
/**
 * @typedef {object} Options
 * @property {string} [reason]
 * @property {(reason: string) => void} [onReason] receives the reason as the user types it
 * @property {(draft: Draft) => void} [onChange] receives the draft after each merge
 */

/** The dialog offers a choice for this many conflicts at a time. */
const CONFLICTS_SHOWN = 10;

/**
 * Shows the diff of a new text, asks for a reason, and publishes it in the current namespace.
 * @param {{key: Key, text: string, base?: Api<"ConfigEntry">, reason?: string}} change `base` is the version that was
 *     edited, with its content; it is omitted for a new entry
 * @returns {Promise<string | undefined>} the new version, or the old one if the change awaits approval; undefined if
 *     the user cancelled
 */
export async function reviewAndPublish({ key, text, base, reason }) {
    const head = base ? headOf(base) : ABSENT;
    const draft = { base: head, content: { ...(base ? head : template(key)), text } };
    return (await reviewDraft(key, draft, { reason }))?.version;
}

/**
 * @param {Key} key
 * @param {Draft} draft
 * @param {Options} options
 * @returns {Promise<{version: string, canary: boolean, requested?: boolean} | undefined>}
 */
export function reviewDraft(key, draft, options) {
    return new Review(key, draft, options).open();
}

/** The state of one dialog. Every write names the version that its diff was shown against. */
class Review {
    #namespace = route.value.namespace;
    #key;
    #draft;
    #options;
    #startCanary = false;
    #replan = () => {};
    /** The latest read of the entry. Reads take turns, so that the draft never moves back to an older version. */
    #reading = Promise.resolve();
    /**
     * The draft as it was before the last merge.
     * @type {Draft | undefined}
     */
    #unmerged;

    /**
     * @param {Key} key
     * @param {Draft} draft
     * @param {Options} options
     */
    constructor(key, draft, options) {
        this.#key = key;
        this.#draft = draft;
        this.#options = options;
    }

    async open() {
        const [namespace, key] = [this.#namespace, this.#key];
        const toCanary = () => this.#draft.base.canary || this.#startCanary;
        const written = await confirmWrite({
            ...this.#options,
            target: { namespace, key },
            title: `Publish ${pathOf(key)}`,
            confirm: () =>
                this.#draft.base.canary
                    ? "Update canary release"
                    : this.#startCanary
                      ? "Start canary release"
                      : "Publish",
            inputs: (update) => this.#audience(update),
            prepare: async (values) => {
                await (this.#reading = this.#reading.catch(() => {}).then(() => this.#rebase()));
                return {
                    write: this.#write(values),
                    basis: this.#draft.base.version,
                    show: (replan) => this.#body(replan),
                };
            },
        });
        if (!written) return undefined;
        const { request, changed, version = this.#draft.base.version } = written;
        if (request) keepSubmitted(namespace, key, { request, draft: this.#draft });
        else if (toCanary()) toast(`Version ${version} is now the canary version.`);
        else
            toast(
                changed
                    ? `Published version ${version}.`
                    : `Version ${version} already has this content, so your reason was not recorded.`,
            );
        return { version, canary: toCanary() && !request, requested: Boolean(request) };
    }

    /** Moves the draft onto the entry's current version, and merges the changes made since its base. */
    async #rebase() {
        const head = await loadHead(this.#namespace, this.#key);
        if (head.version !== this.#draft.base.version) this.#unmerged = this.#draft;
        this.#setDraft(rebase(this.#draft, head));
    }

    /** @param {Draft} draft */
    #setDraft(draft) {
        this.#draft = draft;
        if (this.#becomesSecret) this.#startCanary = false;
        // A secret is replaced, not merged. The editor keeps its old base, so that every review names the version that is lost.
        if (!(this.#unmerged && draft.base.withheld)) this.#options.onChange?.(draft);
    }

    /** @param {Draft} draft */
    #resolve(draft) {
        this.#setDraft(draft);
        this.#replan();
    }

    /**
     * @param {FormData} values
     * @returns {import("./writer.js").Write | Error}
     */
    #write(values) {
        const { base, content } = this.#draft;
        const marker = firstMarker(content.text);
        if (marker) return new Error(`Resolve the conflict at line ${marker} first, here or in the editor.`);
        const [open] = fieldConflicts(this.#draft);
        if (open) return new Error(`Resolve the conflict in the ${open.field} first.`);
        const { description, labels } = content;
        const draft = {
            key: this.#key,
            type: typeOf(content.format),
            content: toBase64(content.text),
            description,
            labels,
            secret: content.secret,
            expected_version: base.newest,
        };
        if (base.canary)
            return { method: "config/start-gray", request: { draft, expected_gray_version: base.version } };
        if (!this.#startCanary) return { method: "config/publish", request: { drafts: [draft] } };
        try {
            const request = {
                draft,
                rule: ruleOf(values),
                auto_abort: Number(values.get("auto_abort")),
                rejections_from: String(values.get("rejections_from") ?? "").match(/[^\s,]+/g) ?? [],
                expected_gray_version: "0",
            };
            return { method: "config/start-gray", request };
        } catch (incomplete) {
            return /** @type {Error} */ (incomplete);
        }
    }

    /** @param {() => void} replan */
    #body(replan) {
        this.#replan = replan;
        const { base, content } = this.#draft;
        const conflicts = findConflicts(content.text);
        const fields = fieldConflicts(this.#draft);
        const label = base.version === "0" ? "New entry" : `Changes to version ${base.version}`;
        return html`${this.#concurrentChange(conflicts.length + fields.length)}
            ${fields.map((conflict) => this.#fieldConflict(conflict))}
            ${conflicts.length ? conflicts.slice(0, CONFLICTS_SHOWN).map((conflict) => this.#conflict(conflict)) : contentDiff(label, base, content, base.version === "0")}
            <p class="muted">
                ${content.secret ? "The content is stored as a secret." : "The content is stored in plain text, not as a secret."}
            </p>`;
    }

    /** @param {number} conflicts */
    #concurrentChange(conflicts) {
        if (!this.#unmerged) return nothing;
        const { base: head } = this.#draft;
        const { base, content } = this.#unmerged;
        if (head.version === "0")
            return notice("warning", "The entry was deleted while you were editing. Publishing creates it again.");
        const outcome = conflicts
            ? `The changes conflict in ${count(conflicts, "place")}. Choose what to keep, or cancel and combine them in the editor.`
            : head.withheld
              ? "Secret content is not merged, so yours replaces theirs."
              : "The result below is merged from both changes.";
        const event =
            Number(head.version) < Number(base.version)
                ? html`<strong>The canary release was aborted while you were editing.</strong>`
                : html`<strong
                          ><bdi>${head.author}</bdi> published version ${head.version} while you were editing</strong
                      >${head.reason ? html`: “<bdi>${head.reason}</bdi>”` : nothing}.`;
        return html`${notice("warning", html`${event} ${outcome}`)}
            <div class="grid config-sides">
                ${contentDiff("Your change", base, content)}${contentDiff("Their change", base, head)}
            </div>`;
    }

    /** @param {import("./conflicts.js").Conflict} conflict */
    #conflict(conflict) {
        const { content } = this.#draft;
        const sides = { mine: conflict.mine || undefined, theirs: conflict.theirs || undefined };
        return conflictCard(`Conflict at line ${conflict.line}`, sides, ["mine", "theirs", "both"], (kept) =>
            this.#resolve({
                ...this.#draft,
                content: { ...content, text: resolveConflict(content.text, conflict, kept) },
            }),
        );
    }

    /** @param {ReturnType<typeof fieldConflicts>[number]} conflict */
    #fieldConflict(conflict) {
        return conflictCard(`Conflict in the ${conflict.field}`, conflict, ["mine", "theirs"], (kept) =>
            this.#resolve(resolveField(this.#draft, conflict.field, conflict[kept])),
        );
    }

    /** The node refuses a canary release that would make an existing entry secret. */
    get #becomesSecret() {
        const { base, content } = this.#draft;
        return base.newest !== "0" && content.secret && !base.secret;
    }

    /** @param {() => void} update */
    #audience(update) {
        const { base } = this.#draft;
        if (this.#becomesSecret)
            return base.canary
                ? notice("warning", "Promote or abort the active canary release before you make the entry secret.")
                : html`<p class="muted">A change that makes an entry secret goes to all subscribers at once.</p>`;
        if (base.canary)
            return notice(
                "info",
                `A canary release is active. This change replaces version ${base.version} for its subscribers only.`,
            );
        /** @type {(label: string, canary: boolean) => unknown} */
        const option = (label, canary) => {
            const select = () => {
                this.#startCanary = canary;
                update();
            };
            return html`<label class="check"
                ><input
                    type="radio"
                    name="audience"
                    .checked=${this.#startCanary === canary}
                    @input=${select}
                />${label}</label
            >`;
        };
        return html`<fieldset>
                <legend>Publish to</legend>
                ${option("All subscribers", false)}${option("Some subscribers first (canary release)", true)}
            </fieldset>
            ${this.#startCanary ? html`${ruleFields()} ${autoAbortField()}` : nothing}`;
    }
}

/**
 * @template {"mine" | "theirs" | "both"} Choice
 * @param {string} title
 * @param {{mine?: string, theirs?: string}} sides
 * @param {Choice[]} choices
 * @param {(choice: Choice) => void} keep
 */
function conflictCard(title, { mine, theirs }, choices, keep) {
    /** @type {(label: string, text?: string) => unknown} */
    const side = (label, text) =>
        html`<div>
            <small>${label}</small
            >${text === undefined ? html`<p class="muted">Removed</p>` : html`<pre>${revealed(text)}</pre>`}
        </div>`;
    return html`<div class="card config-conflict" role="group" aria-label=${title}>
        <div class="card-header">
            <h3>${title}</h3>
            <div class="row">
                ${choices.map((choice) => html`<button type="button" class="small" @click=${() => keep(choice)}>Keep ${choice}</button>`)}
            </div>
        </div>
        <div class="card-body grid">${side("Yours", mine)}${side("Theirs", theirs)}</div>
    </div>`;
}
