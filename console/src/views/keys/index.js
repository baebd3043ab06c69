import { html } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { loadStyles } from "../../core/element.js";
import { Query } from "../../core/query.js";
import { View } from "../../core/view.js";
import { loaded } from "../../ui/parts.js";
import "./browser.js";
import "./lease-list.js";
import "./lease-page.js";

await loadStyles(new URL("keys.css", import.meta.url).href);

/** The Keys view. It shows the page that the URL names: a listing, a key, a new key, the leases or a lease. */
export default class KeysView extends View {
    /** The open directories of the tree. They are kept here so that they are still open after a visit to a key. */
    #expanded = new Set();
    /** The pages of a key need the editor, which is large, so they are loaded when they are first opened. */
    #keyPages = new Query(
        this,
        () => (this.params.key || this.params.create ? true : undefined),
        () => import("./key-page.js"),
        { keep: true },
    );

    render() {
        const { key, lease, tab, create, prefix } = this.params;
        if (key) return loaded(this.#keyPages, () => keyed(key, html`<store-key-page class="stack"></store-key-page>`));
        if (create)
            return loaded(this.#keyPages, () =>
                keyed(prefix, html`<store-key-editor class="stack"></store-key-editor>`),
            );
        if (lease) return keyed(lease, html`<store-lease-page class="stack"></store-lease-page>`);
        if (tab === "leases") return html`<store-lease-list class="stack"></store-lease-list>`;
        return html`<store-key-browser class="stack" .expanded=${this.#expanded}></store-key-browser>`;
    }

    updated() {
        const { key, lease, tab, create, edit, prefix } = this.params;
        this.showsPage([key, lease, tab === "leases", create, edit, prefix]);
    }
}

customElements.define("store-keys", KeysView);
