import { html } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { loadStyles } from "../../core/element.js";
import { View } from "../../core/view.js";
import "./key-lock-list.js";
import "./lock-list.js";
import "./lock-page.js";

await loadStyles(new URL("locks.css", import.meta.url).href);

/** The Locks view. It shows the list of held locks, or the lock that the URL names. */
export default class LocksView extends View {
    #lock = this.params.lock;

    render() {
        const { lock, tab } = this.params;
        if (tab === "keys") return html`<store-key-lock-list class="stack"></store-key-lock-list>`;
        return lock
            ? keyed(lock, html`<store-lock-page class="stack"></store-lock-page>`)
            : html`<store-lock-list class="stack"></store-lock-list>`;
    }

    /** After a move to another page, the keyboard and a screen reader continue at its top. */
    updated() {
        if (this.#lock === this.params.lock) return;
        this.#lock = this.params.lock;
        this.closest("main")?.focus({ preventScroll: true });
        scrollTo(0, 0);
    }
}

customElements.define("store-locks", LocksView);
