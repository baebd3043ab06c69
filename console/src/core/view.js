import { Component } from "./element.js";
import { route } from "./router.js";
import { can, identity } from "./session.js";

/** The base of elements that depend on the URL or on permissions. A view is created anew for each namespace. */
export class View extends Component {
    /** @type {string | undefined} */
    #page;

    constructor() {
        super();
        this.observe(route, identity);
    }

    get namespace() {
        return route.value.namespace;
    }

    get params() {
        return route.value.params;
    }

    /**
     * Call after each update. After a move to another page, the keyboard and a screen reader continue at its top.
     * @param {unknown} page identifies the page; compared as JSON
     */
    showsPage(page) {
        const previous = this.#page;
        this.#page = JSON.stringify(page);
        if (previous === undefined || previous === this.#page) return;
        this.closest("main")?.focus({ preventScroll: true });
        scrollTo(0, 0);
    }

    /**
     * Whether to offer an action in the current namespace.
     * @param {import("./session.js").Action} action
     * @param {import("./session.js").Kind} kind
     * @param {string | Uint8Array} [name] omitted for at least one name
     */
    can(action, kind, name) {
        return can(action, kind, this.namespace, name);
    }
}
