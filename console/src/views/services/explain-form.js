import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { Query } from "../../core/query.js";
import { hrefWith, navigate } from "../../core/router.js";
import { View } from "../../core/view.js";
import { field, inputValue, loaded } from "../../ui/parts.js";
import { listenerName } from "./describe.js";
import { explanation } from "./explanation.js";
import { card } from "./parts.js";

const METHODS = ["GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS"];

/** The result depends on the policies and instances of any number of services, so it is polled. */
const POLL_MS = 2000;

/** "Where would this request go?" for the service or the gateway of the URL. The request is part of the URL too. */
class ExplainForm extends View {
    static properties = { gateway: {} };

    #result = new Query(
        this,
        () => this.params,
        async ({ service, gateway, method, host, path = "/", headers = "", zone, from, port }, signal) => {
            const request = {
                namespace: this.namespace,
                method,
                host: host?.trim(),
                path: path.trim() || "/",
                zone: zone?.trim(),
                from: from?.trim(),
                headers: parseHeaders(headers),
            };
            return service
                ? call("traffic/explain", { ...request, service }, { signal })
                : call("gateway/explain", { ...request, gateway, port: Number(port) || 0 }, { signal });
        },
        { keep: true, everyMs: POLL_MS },
    );

    constructor() {
        super();
        /** @type {Api<"GatewaySpec"> | undefined} */
        this.gateway = undefined;
    }

    /** @param {Event} event */
    #onInput(event) {
        const { name } = /** @type {HTMLInputElement} */ (event.target);
        navigate(hrefWith({ [name]: inputValue(event) }), { replace: true });
    }

    /**
     * @param {string} name
     * @param {string} [placeholder]
     */
    #input(name, placeholder = "") {
        return html`<input
            name=${name}
            placeholder=${placeholder}
            maxlength="2048"
            spellcheck="false"
            autocomplete="off"
            autocapitalize="off"
            .value=${this.params[name] ?? ""}
        />`;
    }

    /**
     * @param {string} name
     * @param {string[][]} options each value with its label
     */
    #select(name, options) {
        const current = this.params[name] ?? options[0][0];
        const all = options.some(([value]) => value === current) ? options : [...options, [current, current]];
        return html`<select name=${name}>
            ${all.map(([value, label]) => html`<option value=${value} .selected=${value === current}>${label}</option>`)}
        </select>`;
    }

    render() {
        const { gateway } = this;
        const listeners = gateway?.listeners.map((listener) => [String(listener.port), listenerName(listener)]);
        const headers = html`<textarea
            name="headers"
            rows="2"
            maxlength="8192"
            spellcheck="false"
            autocapitalize="off"
            .value=${this.params.headers ?? ""}
        ></textarea>`;
        const form = html`<div class="card-body stack" @input=${this.#onInput}>
            <div class="explain-line">
                ${field(
                    "Method",
                    this.#select(
                        "method",
                        METHODS.map((method) => [method, method]),
                    ),
                )}
                ${field("Path", this.#input("path", "/"))}
            </div>
            ${gateway ? field("Identity", this.#input("from", gateway.identity || gateway.gateway), "The name in the certificate that the gateway presents to services.") : field("Caller", this.#input("from", "No certificate"), "The name in the caller's certificate.")}
            ${field("Host", this.#input("host", gateway?.hosts[0]?.names[0]))}
            ${field("Headers", headers, "One on each line, such as x-canary: yes")}
            ${listeners ? field("Listener", this.#select("port", [["", "The first that does not redirect"], ...listeners])) : nothing}
            ${field("Zone", this.#input("zone", "Any"), `The zone of the ${gateway ? "gateway's proxy" : "caller"}.`)}
        </div>`;
        return html`${card("Where would this request go?", form)}
            <section class="stack" aria-label="Result">${loaded(this.#result, explanation)}</section>`;
    }
}

/** @param {string} text one NAME: VALUE or NAME=VALUE on each line; proxies join repeated headers with commas */
function parseHeaders(text) {
    /** @type {Map<string, string>} */
    const headers = new Map();
    for (const line of text.split("\n").filter((written) => written.trim())) {
        const [written, value = ""] = line.split(/[:=](.*)/).map((part) => part.trim());
        if (!/^\S+$/.test(written)) throw new Error(`“${line}” is not a header. Write it as name: value`);
        const name = written.toLowerCase();
        headers.set(name, headers.has(name) ? `${headers.get(name)},${value}` : value);
    }
    return Object.fromEntries(headers);
}

customElements.define("store-explain", ExplainForm);
