import { html, nothing, render } from "lit";
import { userChanges } from "../core/api.js";
import { CLUSTER_NAME } from "../core/cluster.js";
import { route } from "../core/router.js";
import { errorNotice } from "./parts.js";

/**
 * @template T
 * @typedef {object} DialogOptions
 * @property {string} title
 * @property {(update: () => void) => unknown} body the content; call `update` to render it again
 * @property {string} [confirm] the label of the submit button, a verb; without it, the dialog only has a Close button
 * @property {(values: FormData) => Promise<T>} [submit] if it throws, the dialog keeps the input and shows the error, if any
 * @property {(form: HTMLFormElement) => void} [opened]
 * @property {() => boolean} [waiting] disables the submit button
 * @property {boolean} [danger] marks a destructive action, and puts the focus on Cancel
 * @property {boolean} [wide]
 * @property {boolean} [local] the action affects only this tab, so the dialog names no cluster and no namespace
 */

/** The views whose actions do not apply to the current namespace. */
const CLUSTER_VIEWS = ["", "access"];

let nextId = 0;

/** @type {Set<string>} the titles of the open dialogs */
const openTitles = new Set();

/**
 * Opens a modal form, unless it is open already, as after a double click.
 * @template T
 * @param {DialogOptions<T>} options
 * @returns {Promise<T | undefined>} the result of `submit`; undefined if the user cancelled or left the page
 */
export function openDialog(options) {
    const { title } = options;
    if (openTitles.has(title)) return Promise.resolve(undefined);
    openTitles.add(title);
    /** @type {Promise<T | undefined>} */
    const closed = new Promise((resolve) => new FormDialog(options, resolve).open());
    return closed.finally(() => openTitles.delete(title));
}

/** @template T */
class FormDialog {
    #element = document.createElement("dialog");
    #titleId = `dialog-title-${nextId++}`;
    #options;
    #resolve;
    #busy = false;
    /** @type {unknown} */
    #error;

    /**
     * @param {DialogOptions<T>} options
     * @param {(result: T | undefined) => void} resolve
     */
    constructor(options, resolve) {
        this.#options = options;
        this.#resolve = resolve;
    }

    open() {
        const dialog = this.#element;
        const close = () => dialog.close();
        const unsubscribe = userChanges.subscribe(close);
        dialog.classList.toggle("wide", this.#options.wide ?? false);
        dialog.setAttribute("aria-labelledby", this.#titleId);
        // A request that is in flight cannot be taken back.
        dialog.addEventListener("cancel", (event) => this.#busy && event.preventDefault());
        // The second click of a double click must not confirm what the first has only just shown.
        dialog.addEventListener("click", ignoreRepeatedClick, { capture: true });
        dialog.addEventListener("close", () => {
            removeEventListener("hashchange", close);
            unsubscribe();
            dialog.remove();
            this.#resolve(undefined);
        });
        addEventListener("hashchange", close);
        this.#update();
        document.body.append(dialog);
        dialog.showModal();
        this.#options.opened?.(/** @type {HTMLFormElement} */ (dialog.querySelector("form")));
    }

    /** @param {SubmitEvent} event */
    #submit = async (event) => {
        event.preventDefault();
        if (this.#busy) return;
        const values = new FormData(/** @type {HTMLFormElement} */ (event.target));
        this.#busy = true;
        this.#error = undefined;
        this.#update();
        try {
            const result = await this.#options.submit?.(values);
            this.#element.close();
            this.#resolve(result);
        } catch (failure) {
            this.#error = failure;
        }
        this.#busy = false;
        this.#update();
    };

    #update = () => {
        const { title, body, confirm, danger, waiting } = this.#options;
        const submit = html`<button
            class=${danger ? "danger solid" : "primary"}
            aria-disabled=${this.#busy}
            ?disabled=${waiting?.()}
        >
            ${confirm}
        </button>`;
        const form = html`<form @submit=${this.#submit}>
            <h2 id=${this.#titleId}>${title}</h2>
            ${this.#options.local ? nothing : scope()}
            <div class="stack">${body(this.#update)}${errorNotice(this.#error)}</div>
            <div class="dialog-actions">
                <button
                    type="button"
                    ?autofocus=${danger}
                    ?disabled=${this.#busy}
                    @click=${() => this.#element.close()}
                >
                    ${confirm ? "Cancel" : "Close"}
                </button>
                ${confirm ? submit : nothing}
            </div>
        </form>`;
        render(form, this.#element);
    };
}

/** @param {MouseEvent} event */
function ignoreRepeatedClick(event) {
    if (event.detail < 2 || !(/** @type {Element} */ (event.target).closest(".dialog-actions"))) return;
    event.preventDefault();
    event.stopPropagation();
}

/** Says where an action takes effect, because the dialog covers the sidebar. */
function scope() {
    const { view, namespace } = route.value;
    return html`<p class="dialog-scope">
        ${CLUSTER_VIEWS.includes(view) ? nothing : html`Namespace <strong>${namespace}</strong> · `}Cluster
        <strong>${CLUSTER_NAME}</strong>
    </p>`;
}
