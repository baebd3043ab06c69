import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count, number, printable } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href } from "../../core/router.js";
import { View } from "../../core/view.js";
import { badge, errorNotice, notice, time } from "../../ui/parts.js";
import { authorOf } from "../config/entry.js";
import { stateBadge } from "./health.js";
import { configHref, TRAFFIC } from "./policies.js";

/**
 * The published version of a traffic policy or a gateway. `version` is "0" if there is none.
 * @typedef {object} Publication
 * @property {import("./policies.js").Key} key
 * @property {string} version
 * @property {string} revision
 * @property {Omit<Api<"ConfigHistoryResponse">, "header">} history the last change, and the canary release
 */

/** Acknowledgements are not in the log, so they cannot be watched. */
const POLL_MS = 1000;
const CLIENTS_SHOWN = 5;

/**
 * Shows who published the current version, and whether the proxies accepted it.
 * @param {Publication} publication
 */
export function rolloutStatus(publication) {
    const { key, version, history } = publication;
    const canary = html`Some callers use version ${history.gray?.version}, a canary release that this page does not
        show. Weights cannot be changed here until it ends.
        <a href=${configHref(key, "rollout")}>Open the canary release</a>`;
    return html`${version === "0" ? nothing : html`<store-rollout class="card" .publication=${publication}></store-rollout>`}
    ${history.gray ? notice("info", canary) : nothing}`;
}

class Rollout extends View {
    static properties = { publication: {} };

    #status = new Query(
        this,
        () => {
            const { key, revision } = this.publication;
            return {
                namespace: this.namespace,
                revision,
                [key.group === TRAFFIC ? "services" : "gateways"]: [key.name],
            };
        },
        (request, signal) => call("xds/rollout", request, { signal }),
        { everyMs: POLL_MS },
    );

    constructor() {
        super();
        this.publication = /** @type {Publication} */ ({});
    }

    render() {
        const { version, history } = this.publication;
        const change = history.versions.find((entry) => entry.version === version);
        const { value, error } = this.#status;
        const clients = value?.clients ?? [];
        return html`<div class="row between">
                <div>
                    <strong>Version ${version}</strong
                    >${change?.comment ? html` · <bdi>${change.comment}</bdi>` : nothing}
                    ${change ? html`<br /><small>${authorOf(change)} · ${time(change.published_at_ms)}</small>` : nothing}
                </div>
                <div role="status">${value && !error ? verdict(value) : nothing}</div>
            </div>
            ${errorNotice(error)}
            ${value?.silent_members.length ? notice("warning", `No response from ${value.silent_members.join(", ")}. The proxies that are connected there are not counted.`) : nothing}
            ${clients.slice(0, CLIENTS_SHOWN).map((client) => this.#client(client))}
            ${
                clients.length > CLIENTS_SHOWN
                    ? html`<details>
                          <summary>More proxies</summary>
                          <div class="stack tight">
                              ${clients.slice(CLIENTS_SHOWN).map((client) => this.#client(client))}
                          </div>
                      </details>`
                    : nothing
            }`;
    }

    /** @param {Api<"XdsRolloutClient">} client */
    #client({ node, state, reason, notes }) {
        const name = this.can("read", "cluster")
            ? html`<a href=${href("services", { proxy: node })}>${printable(node)}</a>`
            : printable(node);
        if (state === "STATE_REJECTED") return notice("error", html`${name} rejected this version: ${reason}`);
        if (state === "STATE_PENDING") return html`<small>${name} has not replied yet.</small>`;
        return notice("warning", html`${name} cannot apply all of this version: ${notes.join("; ")}`);
    }
}

/** @param {Api<"XdsRolloutResponse">} status */
function verdict({ accepted, rejected, pending, silent_members }) {
    const all = count(accepted + rejected + pending, "proxy", "proxies");
    if (rejected) return stateBadge("error", `Rejected by ${number(rejected)} of ${all}`);
    if (pending) return stateBadge("info", `Waiting for ${number(pending)} of ${all}`);
    if (silent_members.length) return stateBadge("warning", `Accepted by ${all}, others unknown`);
    return accepted
        ? stateBadge("ok", `Accepted by ${number(accepted)} of ${all}`)
        : badge("neutral", "No connected proxy uses it");
}

customElements.define("store-rollout", Rollout);
