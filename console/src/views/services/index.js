import { html } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { loadStyles } from "../../core/element.js";
import { Query } from "../../core/query.js";
import { View } from "../../core/view.js";
import { loaded } from "../../ui/parts.js";
import "./service-list.js";

await loadStyles(new URL("services.css", import.meta.url).href);

/** The pages besides the list, which are loaded when they are first opened. */
const PAGES = {
    service: {
        load: () => import("./service-page.js"),
        content: html`<store-service-page class="stack"></store-service-page>`,
    },
    copy: {
        load: () => import("./copy-page.js"),
        content: html`<store-copy-page class="stack"></store-copy-page>`,
    },
    hosts: {
        load: () => import("./host-pages.js"),
        content: html`<store-hosts class="stack"></store-hosts>`,
    },
    gateway: {
        load: () => import("./gateway-page.js"),
        content: html`<store-gateway-page class="stack"></store-gateway-page>`,
    },
    gateways: {
        load: () => import("./gateway-list.js"),
        content: html`<store-gateway-list class="stack"></store-gateway-list>`,
    },
    proxy: {
        load: () => import("./proxy-page.js"),
        content: html`<store-proxy-page class="stack"></store-proxy-page>`,
    },
    proxies: {
        load: () => import("./proxy-list.js"),
        content: html`<store-proxy-list class="stack"></store-proxy-list>`,
    },
};

/**
 * The Services view. Its parameters are `service` (with `node` and `id` for an instance, or `region` for a copy),
 * `host`, `gateway` or `proxy`, and `tab`.
 * Without them it lists the services.
 */
export default class ServicesView extends View {
    /** @type {string | undefined} */
    #place;
    #content = new Query(
        this,
        () => this.#page,
        (page) => PAGES[page].load().then(() => PAGES[page].content),
    );

    get #page() {
        const { service, region, gateway, proxy, host, tab } = this.params;
        if (service) return region ? "copy" : "service";
        if (host || tab === "hosts") return "hosts";
        if (gateway) return "gateway";
        if (proxy) return "proxy";
        return tab === "gateways" || tab === "proxies" ? tab : undefined;
    }

    render() {
        const { service, region = "", gateway, proxy } = this.params;
        if (!this.#page) return html`<store-service-list class="stack"></store-service-list>`;
        return loaded(this.#content, (content) => keyed(`${service ?? gateway ?? proxy} ${region}`, content));
    }

    /** After a move to another page, the keyboard and a screen reader continue at its top. */
    updated() {
        const { service, gateway, proxy, host, node, id } = this.params;
        const place = JSON.stringify([this.#page, service, gateway, proxy, host, node, id]);
        if (this.#place !== undefined && this.#place !== place) {
            this.closest("main")?.focus({ preventScroll: true });
            scrollTo(0, 0);
        }
        this.#place = place;
    }
}

customElements.define("store-services", ServicesView);
