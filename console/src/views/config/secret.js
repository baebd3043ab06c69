// Secret entries. The node audits every read of their content, so the console reads it only after a click.
import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { toText } from "../../core/bytes.js";
import { Component } from "../../core/element.js";
import { can, identity } from "../../core/session.js";
import { icon } from "../../ui/icons.js";
import { badge, errorNotice } from "../../ui/parts.js";
import { pathOf } from "./entry.js";

/** @typedef {import("./entry.js").Withheld} Withheld */

/** @param {{secret?: boolean} | undefined} entry */
export function secretBadge(entry) {
    return entry?.secret ? badge("neutral", html`${icon("lock")}Secret`) : nothing;
}

/** @param {Withheld} version */
export function mayReveal({ namespace, key }) {
    return can("reveal", "configuration", namespace, pathOf(key));
}

/**
 * Reads the text of a secret version. Call it only when the user has asked for that.
 * @param {Withheld} version
 */
export async function reveal(version) {
    return toText((await call("config/get", version)).entry?.content ?? "") ?? "";
}

/**
 * The checkbox that makes an entry secret, with what that means.
 * @param {{checked: boolean, permanent?: boolean, change?: (checked: boolean) => void}} state
 */
export function secretOption({ checked, permanent = false, change }) {
    /** @param {Event} event */
    const toggle = (event) => change?.(/** @type {HTMLInputElement} */ (event.target).checked);
    return html`<div class="stack tight">
        <label class="check"
            ><input
                type="checkbox"
                name="secret"
                .checked=${checked}
                ?disabled=${permanent}
                @change=${toggle}
            />Secret</label
        >
        <small>
            The content is stored encrypted. Reading it needs the permission to reveal, and is audited. The name,
            description and labels stay visible. The entry loses any earlier versions that are not secret, and stays
            secret until an administrator publishes it with <code>--plain</code>.
        </small>
    </div>`;
}

/**
 * `<store-secret label .contents .show>` stands in for contents of which some are withheld. After a click on Reveal, it
 * renders `show(texts)`. It hides the texts again as soon as it is given other versions.
 */
class SecretElement extends Component {
    static properties = { label: {}, contents: { attribute: false }, show: { attribute: false } };

    /**
     * The outcome of the last click, and the versions that it applies to.
     * @type {{of: string, texts?: (string | undefined)[], failure?: unknown} | undefined}
     */
    #outcome;

    constructor() {
        super();
        this.label = "Content";
        /** @type {{text: string, withheld?: Withheld}[]} */
        this.contents = [];
        /** @type {(texts: string[]) => unknown} */
        this.show = () => nothing;
        this.observe(identity);
    }

    get #subject() {
        return JSON.stringify([identity.value?.principal, ...this.contents.map(({ withheld }) => withheld)]);
    }

    willUpdate() {
        if (this.#outcome?.of !== this.#subject) this.#outcome = undefined;
    }

    async #toggle() {
        const outcome = (this.#outcome = this.#outcome?.texts ? undefined : { of: this.#subject });
        if (outcome) {
            await Promise.all(this.contents.map(({ withheld }) => withheld && reveal(withheld))).then(
                (texts) => Object.assign(outcome, { texts }),
                (failure) => Object.assign(outcome, { failure }),
            );
        }
        this.requestUpdate();
    }

    render() {
        const { texts, failure } = this.#outcome ?? {};
        const permitted = this.contents.every(({ withheld }) => !withheld || mayReveal(withheld));
        const state = texts
            ? "Revealed."
            : permitted
              ? "Hidden. The audit log records who reveals it."
              : "Hidden. Your role may not reveal it.";
        const button = html`<button type="button" class="small" @click=${this.#toggle}>
            ${texts ? "Hide" : "Reveal"}
        </button>`;
        return html`<div class="config-secret">
                ${icon("lock")}
                <span class="grow"
                    ><strong>${this.label}</strong> <span class="muted" role="status">${state}</span></span
                >
                ${permitted || texts ? button : nothing}
            </div>
            ${errorNotice(failure)}${texts ? this.show(this.contents.map(({ text }, i) => texts[i] ?? text)) : nothing}`;
    }
}

customElements.define("store-secret", SecretElement);
