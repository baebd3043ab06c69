// The dialog that shows the result of a dry run, and then confirms exactly that result.
import { html, nothing } from "lit";
import { ApiError } from "../core/api.js";
import { openDialog } from "./dialog.js";
import { errorNotice } from "./parts.js";

const CHANGED =
    "Nothing was changed, because the result is no longer what you were shown. Review it, and confirm again.";

/**
 * @template P, T
 * @typedef {object} PlanOptions
 * @property {string} title
 * @property {string | ((plan: P | undefined) => string)} confirm the label of the submit button
 * @property {(update: () => void) => unknown} [inputs] the fields on which the plan depends; each edit plans again
 * @property {(values: FormData) => Promise<P>} plan the dry run; if it throws, the dialog shows the refusal
 * @property {(plan: P, update: () => void, replan: () => void) => unknown} body the result, and any fields that do not
 *     affect it
 * @property {(plan: P) => unknown} [outcome] the part of a plan that the user confirms, compared as JSON; by default, all
 *     but the `header`s
 * @property {(plan: P, values: FormData) => Promise<T>} submit the write. It should name the versions in the plan, so that
 *     the node answers VERSION_CONFLICT if they have changed.
 * @property {boolean} [danger]
 * @property {boolean} [wide]
 */

/**
 * Opens a dialog with the result of a dry run. On confirmation it repeats the dry run, and writes only if the result is the
 * same. Otherwise, and after a conflict, it shows the new result and asks again.
 * @template P, T
 * @param {PlanOptions<P, T>} options
 * @returns {Promise<T | undefined>} the result of `submit`; undefined if the user cancelled
 */
export function confirmPlan(options) {
    return new PlanDialog(options).open();
}

/** @template P, T */
class PlanDialog {
    #options;
    /** @type {{plan: P} | undefined} the latest result */
    #shown;
    /** @type {unknown} why the latest dry run failed */
    #refusal;
    /** @type {Promise<void> | undefined} the dry run for the current inputs, while it runs */
    #planning;
    /** Whether the user has made an edit whose result is not shown yet. */
    #outdated = true;
    /** @type {HTMLFormElement | undefined} */
    #form;
    #update = () => {};

    /** @param {PlanOptions<P, T>} options */
    constructor(options) {
        this.#options = options;
    }

    open() {
        const { title, confirm, danger, wide } = this.#options;
        const label = () =>
            this.#refusal ? "Check again" : typeof confirm === "string" ? confirm : confirm(this.#shown?.plan);
        return openDialog({
            title,
            danger,
            wide,
            get confirm() {
                return label();
            },
            opened: (form) => {
                this.#form = form;
                this.#replan();
            },
            waiting: () => this.#outdated,
            body: (update) => this.#body(update),
            submit: (values) => this.#submit(values),
        });
    }

    #replan = () => {
        if (this.#form?.querySelector(".plan-inputs :invalid:not(fieldset)")) this.#outdated = false;
        else {
            this.#outdated = true;
            void this.#plan(new FormData(this.#form));
        }
        this.#update();
    };

    /**
     * Runs a dry run. Its result is dropped if a newer one has started.
     * @param {FormData} values
     */
    #plan(values) {
        /** @param {() => void} record */
        const finish = (record) => {
            if (this.#planning !== planning) return;
            record();
            [this.#planning, this.#outdated] = [undefined, false];
            this.#update();
        };
        /** @type {Promise<void>} */
        const planning = (async () => this.#options.plan(values))().then(
            (plan) => finish(() => ([this.#shown, this.#refusal] = [{ plan }, undefined])),
            (failure) => finish(() => (this.#refusal = failure)),
        );
        this.#planning = planning;
        return planning;
    }

    /** What the dialog shows, in a form that can be compared. */
    #outcome() {
        if (!this.#shown || this.#refusal) return undefined;
        const { outcome = (plan) => plan } = this.#options;
        return JSON.stringify([outcome(this.#shown.plan)], (name, value) => (name === "header" ? undefined : value));
    }

    /** @param {FormData} values */
    async #submit(values) {
        const seen = this.#outcome();
        await this.#plan(values);
        // The body shows the refusal, or the first result after one.
        if (!this.#shown || this.#refusal || seen === undefined) throw undefined;
        if (this.#planning || this.#outcome() !== seen) throw new Error(CHANGED);
        try {
            return await this.#options.submit(this.#shown.plan, values);
        } catch (failure) {
            await this.#plan(values);
            // After any other error, the write may have taken effect, and so have changed the result itself.
            const refused = failure instanceof ApiError && !failure.temporary && failure.reason !== "INTERNAL";
            if (!refused || (failure.reason !== "VERSION_CONFLICT" && this.#outcome() === seen)) throw failure;
            throw this.#refusal ? undefined : new Error(CHANGED, { cause: failure });
        }
    }

    /** @param {() => void} update */
    #body(update) {
        this.#update = update;
        const { inputs, body } = this.#options;

        const refused = Boolean(this.#refusal);
        const loading = html`<p class="muted" role="status">Checking what this will do…</p>`;
        // A refused plan is hidden and not removed, so that its fields keep their text.
        return html`${inputs ? html`<div class="stack plan-inputs" @input=${this.#replan}>${inputs(update)}</div>` : nothing}
            <fieldset class="stack plan" ?hidden=${refused} ?disabled=${refused} aria-busy=${this.#outdated}>
                ${this.#shown ? body(this.#shown.plan, update, this.#replan) : loading}
            </fieldset>
            ${errorNotice(this.#refusal)}`;
    }
}
