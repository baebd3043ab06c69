import { View } from "../../core/view.js";
import { keyOf } from "./entry.js";

/** The base of the elements that show one entry. The page creates them anew for each entry. */
export class EntryPart extends View {
    /** @type {import("lit").PropertyDeclarations} */
    static properties = { path: {}, history: {}, failure: { state: true } };

    constructor() {
        super();
        this.path = "";
        /**
         * The newest page of the entry's history, which the page keeps current.
         * @type {Omit<Api<"ConfigHistoryResponse">, "header">}
         */
        this.history = { versions: [], more: false, newest_version: "0" };
        /** @type {unknown} */
        this.failure = undefined;
    }

    get key() {
        return keyOf(this.path);
    }

    get target() {
        return { namespace: this.namespace, key: this.key };
    }

    get writable() {
        return this.can("write", "configuration", this.path);
    }

    /**
     * Returns a click handler that opens a dialog, and keeps the error if the dialog's data cannot be loaded.
     * @param {() => Promise<unknown>} action
     */
    handler(action) {
        return async () => {
            this.failure = undefined;
            await action().catch((failure) => (this.failure = failure));
            this.dispatchEvent(new Event("entry-changed", { bubbles: true }));
        };
    }
}
