import { html, nothing } from "lit";
import { guard } from "lit/directives/guard.js";
import { toBytes, toText } from "../../core/bytes.js";
import { hiddenTraits } from "../../core/characters.js";
import { printable, size } from "../../core/format.js";
import { ChangeWatch, LiveQuery } from "../../core/live.js";
import { hrefWith, navigate } from "../../core/router.js";
import { View } from "../../core/view.js";
import "../../ui/editor.js";
import { icon } from "../../ui/icons.js";
import { copyButton, empty, facts, loaded, pageHeader, tabs, time } from "../../ui/parts.js";
import { deleteKey } from "./deletion.js";
import "./key-editor.js";
import "./key-history.js";
import { loadKey } from "./key-locks.js";
import { changeLease } from "./lease-dialogs.js";
import { directoryOf, keyBytes, keyHref, keyText, parseKey, prefixHref, shortKey, trailTo } from "./names.js";
import { author, leaseLink } from "./parts.js";
import { byteLength, chooseFormat, display, formatButtons, formatsOf } from "./values.js";

/** One key: its value, its editor or its history. */
class KeyPage extends View {
    #key = parseKey(this.params.key);
    /** It also polls, because the expiry of a Consul session causes no event for its keys. */
    #current = new LiveQuery(
        this,
        () => this.namespace,
        (namespace, signal) => loadKey(namespace, this.#key, signal),
        { everyMs: 15_000 },
    );

    constructor() {
        super();
        new ChangeWatch(
            this,
            () => this.#key,
            () => this.#current.changed(),
        );
    }

    get #writable() {
        return this.can("write", "keys", keyBytes(this.#key));
    }

    render() {
        const key = this.#key;
        const history = this.params.tab === "history";
        const editing = Boolean(this.params.edit) && this.#writable;
        const header = pageHeader({
            title: shortKey(key),
            trail: trailTo(directoryOf(key)),
            badges: copyButton(keyText(key), "Copy name"),
            actions: this.#current.value?.entry && this.#writable && !editing ? this.#actions() : nothing,
        });
        const sections = [
            { label: "Value", href: keyHref(key), current: !history },
            { label: "History", href: keyHref(key, { tab: "history" }), current: history },
        ];
        return html`${header} ${editing ? nothing : tabs("Key", sections)}
        ${loaded(this.#current, ({ entry }) => {
            if (editing)
                return html`<store-key-editor
                    class="stack"
                    .key=${key}
                    .entry=${entry}
                    @saved=${() => this.#current.refresh()}
                ></store-key-editor>`;
            if (history) return html`<store-key-history .key=${key} .entry=${entry}></store-key-history>`;
            return entry ? html`${this.#facts(entry)}${this.#value(entry)}` : this.#missing();
        })}`;
    }

    #actions() {
        const remove = async () => {
            const seen = this.#current.value;
            if (seen && (await deleteKey(this.namespace, this.#key, seen))) this.#current.refresh();
        };
        return html`<button class="danger" @click=${remove}>${icon("trash")}Delete</button>
            <a class="button primary" href=${keyHref(this.#key, { edit: true, as: this.params.as })}
                >${icon("edit")}Edit</a
            >`;
    }

    /** @param {Api<"KeyValue">} entry */
    #facts(entry) {
        const leased = entry.lease_id !== "0";
        const change = html`<button class="small" @click=${() => changeLease(this.namespace, entry)}>
            ${leased ? "Change lease" : "Attach lease"}
        </button>`;
        const name = keyText(this.#key);
        const { flags, session, lock } = this.#current.value ?? {};
        return html`<section class="card card-body stack key-facts" aria-label="Metadata">
            ${facts([
                ["Modified", time(entry.modified_at_ms)],
                ["Modified by", author(entry)],
                ["Revision", entry.mod_revision],
                ["Version", entry.version],
                ["Created", time(entry.created_at_ms)],
                [
                    "Lease",
                    html`<div class="row">
                        ${leased ? leaseLink(entry.lease_id) : "None"} ${this.#writable ? change : nothing}
                    </div>`,
                ],
                [
                    "Locked by",
                    lock &&
                        session &&
                        html`<span
                            >Consul session <code>${printable(session)}</code>, lease ${leaseLink(lock.lease)}</span
                        >`,
                ],
                ["Consul flags", flags],
                ["etcd lock", lock?.api === "etcd" ? `Holds or waits for ${shortKey(lock.name)}` : undefined],
            ])}
            ${
                name === shortKey(this.#key)
                    ? nothing
                    : html`<details>
                          <summary>Full name (${size(this.#key.length)})</summary>
                          <code class="key-name">${name}</code>
                      </details>`
            }
        </section>`;
    }

    /** @param {Api<"KeyValue">} entry */
    #value({ value }) {
        return guard([value, this.params.as], () => {
            const formats = formatsOf(value);
            const format = chooseFormat(formats, this.params.as);
            const text = toText(value);
            const traits = text === undefined ? ["not UTF-8"] : hiddenTraits(text);
            return html`<section class="card" aria-label="Value">
                <div class="card-header">
                    <div class="row">
                        <h2>Value</h2>
                        <span class="muted">${[size(byteLength(value)), ...traits].join(" · ")}</span>
                    </div>
                    <div class="row">
                        ${text ? copyButton(text, "Copy value") : nothing}
                        <button class="small" @click=${() => download(this.#key, value)}>Download</button>
                        ${formatButtons(formats, format, (as) => navigate(hrefWith({ as }), { replace: true }))}
                    </div>
                </div>
                ${value ? html`<store-editor readonly label="Value" format=${format === "json" ? "json" : "text"} .value=${display(value, format)}></store-editor>` : html`<p class="card-body muted">The value is empty.</p>`}
            </section>`;
        });
    }

    #missing() {
        const key = this.#key;
        const action = html`<div class="row">
            <a class="button" href=${prefixHref(directoryOf(key))}>Back to the list</a>
            ${this.#writable ? html`<a class="button primary" href=${keyHref(key, { edit: true })}>Create this key</a>` : nothing}
        </div>`;
        const text = "If it was deleted or its lease expired, the History tab has its earlier values.";
        return html`<div class="card">${empty({ icon: "key", title: "This key does not exist", text, action })}</div>`;
    }
}

/**
 * @param {string} key
 * @param {string} value
 */
function download(key, value) {
    const href = URL.createObjectURL(new Blob([toBytes(value)], { type: "application/octet-stream" }));
    const name = shortKey(key.slice(directoryOf(key).length)) || "value";
    Object.assign(document.createElement("a"), { href, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

customElements.define("store-key-page", KeyPage);
