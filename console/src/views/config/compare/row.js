import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { toText } from "../../../core/bytes.js";
import { Component } from "../../../core/element.js";
import { Query } from "../../../core/query.js";
import { icon } from "../../../ui/icons.js";
import { badge, loaded } from "../../../ui/parts.js";
import { ABSENT, formatOf, loadVersion, pathOf } from "../entry.js";
import { contentDiff } from "../forms.js";
import { secretBadge } from "../secret.js";
import { readSchemas } from "./listing.js";

/** @typedef {import("./comparison.js").Difference} Difference */
/** @typedef {import("./comparison.js").Sides} Sides */

/** @param {Api<"ConfigPlanItem">} item */
export function titleOf({ key, schema }) {
    return !schema ? pathOf(key) : key?.name ? `Schema of ${pathOf(key)}` : `Schema of the group ${key?.group}`;
}

/** One difference, with its checkbox. It loads the diff when the user opens it, and fires `toggle-selection`. */
class DifferenceRow extends Component {
    static properties = { difference: {}, sides: {}, selected: {}, open: { state: true } };

    #contents = new Query(
        this,
        () => (this.open ? this.difference.id : undefined),
        (_, signal) =>
            Promise.all([before(this.sides, this.difference, signal), after(this.sides, this.difference, signal)]),
    );

    constructor() {
        super();
        this.difference = /** @type {Difference} */ ({});
        this.sides = /** @type {Sides} */ ({});
        this.selected = false;
        this.open = false;
    }

    render() {
        const { difference, sides, open } = this;
        const title = titleOf(difference.item);
        const blocked = difference.obstacle;
        const { diff, details } = difference.item;
        const fields = [...(diff ? ["content"] : []), ...details.map((detail) => detail.split(":")[0])];
        const state = {
            added: badge("ok", `Only in ${sides.from}`),
            changed: badge("warning", "Differs"),
            removed: badge("error", `Only in ${sides.to}`),
            unknown: badge("neutral", "Not compared"),
        }[difference.state];
        return html`<div class="row">
                <label class="check grow">
                    <input
                        type="checkbox"
                        .checked=${live(this.selected)}
                        ?disabled=${Boolean(blocked)}
                        @change=${() => this.dispatchEvent(new Event("toggle-selection"))}
                    /><span>${title}</span>
                </label>
                <small
                    >${[difference.state === "changed" && fields.join(", "), blocked].filter(Boolean).join(" · ")}</small
                >
                ${secretBadge(difference)}${state}
                <button
                    class="ghost small"
                    aria-expanded=${open}
                    aria-label="Diff of ${title}"
                    @click=${() => (this.open = !open)}
                >
                    ${icon(open ? "down" : "right")}Diff
                </button>
            </div>
            ${open ? loaded(this.#contents, ([was, is]) => this.#diff(was, is)) : nothing}`;
    }

    /**
     * @param {import("../entry.js").Content} was
     * @param {import("../entry.js").Content} is
     */
    #diff(was, is) {
        const { state, secret, item } = this.difference;
        const { directory, to } = this.sides;
        const removed = state === "removed";
        if (directory && secret && !removed) return html`<p class="muted">This file is secret, so it is not shown.</p>`;
        const label = removed ? `A promotion deletes this from ${to}` : `Changes to the content in ${to}`;
        // A new entry also brings its description and labels.
        const empty = { ...ABSENT, format: is.format, secret: is.secret };
        return contentDiff(label, state === "added" ? empty : was, is, item.schema || removed);
    }
}

/** @type {(sides: Sides, difference: Difference, signal: AbortSignal) => Promise<import("../entry.js").Content>} */
const before = async ({ to }, { path, key, item }, signal) => {
    if (!item.schema) return loadVersion(to, key, item.expected, signal);
    const schemas = await readSchemas(to, [key.group], signal);
    return { ...ABSENT, text: toText(schemas.get(path)?.schema ?? "") ?? "" };
};

/** @type {typeof before} */
const after = async ({ from }, { key, state, content = "", version, item: { draft } }, signal) => {
    if (version) return loadVersion(from, key, version, signal);
    const text = toText(content) ?? "";
    if (!draft || state === "removed") return { ...ABSENT, text };
    const { type, guessed_type, description, labels } = draft;
    return { text, format: formatOf({ type, text_type: guessed_type }), description, labels };
};

customElements.define("store-config-difference", DifferenceRow);
