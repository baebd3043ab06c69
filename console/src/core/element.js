import { LitElement } from "lit";

/** The base of the console's elements. They render without a shadow root, so the shared styles and labels apply. */
export class Component extends LitElement {
    createRenderRoot() {
        return this;
    }

    /**
     * Renders again whenever one of the signals changes.
     * @param {...{subscribe: (subscriber: () => void) => () => void}} signals
     */
    observe(...signals) {
        /** @type {(() => void)[]} */
        let subscriptions = [];
        this.addController({
            hostConnected: () =>
                (subscriptions = signals.map((signal) => signal.subscribe(() => this.requestUpdate()))),
            hostDisconnected: () => subscriptions.forEach((unsubscribe) => unsubscribe()),
        });
    }
}

/** @type {Map<string, Promise<unknown>>} */
const styleSheets = new Map();

/**
 * Adds a style sheet to the page once, and resolves when it has loaded or failed to.
 * @param {string} url
 * @returns {Promise<unknown>}
 */
export function loadStyles(url) {
    const known = styleSheets.get(url);
    if (known) return known;
    const link = Object.assign(document.createElement("link"), { rel: "stylesheet", href: url });
    document.head.append(link);
    const loading = new Promise((resolve) => (link.onload = link.onerror = resolve));
    styleSheets.set(url, loading);
    return loading;
}
