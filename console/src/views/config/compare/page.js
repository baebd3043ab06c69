import { html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { live } from "lit/directives/live.js";
import { repeat } from "lit/directives/repeat.js";
import { call, userChanges } from "../../../core/api.js";
import { count, number, printable } from "../../../core/format.js";
import { Query } from "../../../core/query.js";
import { href, hrefWith, navigate } from "../../../core/router.js";
import { canReadAll } from "../../../core/session.js";
import { Signal } from "../../../core/signal.js";
import { View } from "../../../core/view.js";
import { openDialog } from "../../../ui/dialog.js";
import { icon } from "../../../ui/icons.js";
import { empty, errorNotice, field, loaded, notice, pageHeader, searchField } from "../../../ui/parts.js";
import { pager } from "../../../ui/table.js";
import { compare } from "./comparison.js";
import { readDirectory } from "./directory.js";
import { confirmPromotion } from "./promote-dialog.js";
import "./row.js";

/** @typedef {import("./comparison.js").Comparison} Comparison */
/** @typedef {import("./comparison.js").Difference} Difference */

/** The chosen directory. It outlasts the page, which is created anew for another target. */
const directory = new Signal(/** @type {import("./directory.js").Directory | undefined} */ (undefined));
// Its files may hold secrets.
userChanges.subscribe(() => (directory.value = undefined));

/**
 * Compares the namespace `from`, or with `dir` a directory, with the current namespace. It does not follow changes, so
 * that the list stays as the user has reviewed it.
 */
class ComparePage extends View {
    static properties = { failure: { state: true }, reading: { state: true } };

    /** Counts the requests to compare again. */
    #runs = 0;
    #promoting = false;
    /** @type {Set<string>} the ids of differences */
    #selected = new Set();

    #namespaces = new Query(
        this,
        () => ({}),
        (request, signal) => call("namespaces/list", request, { signal }),
    );

    #comparison = new Query(
        this,
        () => {
            const from = this.#directory?.name ?? this.params.from;
            const same = !this.#directory && from === this.namespace;
            return from && !same
                ? { from, dir: this.params.dir, group: this.params.group ?? "", runs: this.#runs }
                : undefined;
        },
        ({ from, group }, signal) => {
            this.#selected.clear();
            return compare({ from, directory: this.#directory, to: this.namespace, group }, signal);
        },
    );

    constructor() {
        super();
        /** @type {unknown} */
        this.failure = undefined;
        this.reading = false;
        this.observe(directory);
    }

    get #directory() {
        return this.params.dir ? directory.value : undefined;
    }

    #again() {
        this.#runs++;
        this.requestUpdate();
    }

    /**
     * Puts the form into the URL, and compares.
     * @param {boolean} useDirectory
     */
    #start(useDirectory) {
        const values = new FormData(/** @type {HTMLFormElement} */ (this.querySelector("form")));
        const [from, ns, group] = ["from", "to", "group"].map((name) => String(values.get(name) ?? "").trim());
        this.failure = undefined;
        navigate(href("config", { ns, tab: "compare", from: !useDirectory && from, dir: useDirectory, group }));
        this.#again();
    }

    /** @param {Event} event */
    async #choose(event) {
        const input = /** @type {HTMLInputElement} */ (event.target);
        const files = [...(input.files ?? [])];
        input.value = "";
        this.reading = true;
        try {
            const read = await readDirectory(files);
            if (this.isConnected && (await confirmUpload(read))) {
                directory.value = read;
                this.#start(true);
            }
        } catch (failure) {
            directory.value = undefined;
            this.failure = failure;
        }
        this.reading = false;
    }

    /** @param {Comparison} comparison */
    async #promote(comparison) {
        const selected = comparison.differences.filter(({ id }) => this.#selected.has(id));
        if (this.#promoting) return;
        this.#promoting = true;
        this.failure = undefined;
        try {
            if (await confirmPromotion(comparison, selected)) this.#again();
        } catch (failure) {
            this.failure = failure;
        }
        this.#promoting = false;
    }

    render() {
        const trail = [{ label: "Configuration", href: href("config") }];
        const description = "Compare two namespaces, or a directory with a namespace, and promote the differences.";
        return html`${pageHeader({ title: "Compare and promote", trail, description })} ${this.#form()}
        ${errorNotice(this.failure)} ${this.#skipped()} ${this.#outcome()}`;
    }

    #form() {
        /** @type {(name: string, value?: string) => unknown} */
        const namespaceInput = (name, value = "") =>
            keyed(
                value,
                html`<input
                    name=${name}
                    list="config-namespaces"
                    required
                    pattern="[a-z0-9][a-z0-9\\-]{0,62}"
                    title="1 to 63 lowercase letters, digits and hyphens"
                    autocomplete="off"
                    autocapitalize="off"
                    value=${value}
                />`,
            );
        /** @param {SubmitEvent} event */
        const submit = (event) => {
            event.preventDefault();
            this.#start(Boolean(this.#directory));
        };
        const { from, group = "" } = this.params;
        const pick = () => /** @type {HTMLElement} */ (this.querySelector("input[type=file]")).click();
        const groupInput = html`<input
            name="group"
            maxlength="128"
            autocapitalize="off"
            placeholder="All groups"
            value=${group}
        />`;
        const source = this.#directory
            ? field("From directory", html`<input readonly .value=${this.#directory.name} />`)
            : field("From namespace", namespaceInput("from", from));
        return html`<form class="card card-body stack" @submit=${submit}>
            <div class="grid config-rule">
                ${source}${field("To namespace", namespaceInput("to", this.namespace))}${field("Group", keyed(group, groupInput))}
            </div>
            <datalist id="config-namespaces">
                ${this.#namespaces.value?.namespaces.map((name) => html`<option value=${name}></option>`)}
            </datalist>
            <div class="row">
                <button>Compare</button>
                <button type="button" ?disabled=${this.reading} @click=${pick}>
                    ${icon("folder")}Choose a directory…
                </button>
                <input type="file" webkitdirectory hidden @change=${this.#choose} />
                ${this.#directory ? html`<a href=${hrefWith({ dir: false })}>Compare a namespace instead</a>` : nothing}
            </div>
        </form>`;
    }

    #skipped() {
        const skipped = [...(this.#directory?.skipped ?? [])].sort();
        if (skipped.length === 0 || this.reading) return nothing;
        const { rows, controls } = pager(skipped, 10, "skipped");
        return notice(
            "warning",
            html`<strong>Skipped ${count(skipped.length, "path")}.</strong>
                <ul class="config-names" aria-label="Skipped files">
                    ${rows.map(([path, reason]) => html`<li><code>${printable(path)}</code> · ${reason}</li>`)}
                </ul>
                ${controls}`,
        );
    }

    #outcome() {
        if (this.reading) return html`<p class="muted" role="status">Reading the directory…</p>`;
        if (this.#directory || (this.params.from && this.params.from !== this.namespace))
            return loaded(this.#comparison, (comparison) => this.#result(comparison));
        const text = this.params.from
            ? "The source and the target are the same namespace."
            : "Name another namespace, or choose a directory. Nothing changes until you confirm.";
        return html`<div class="card">${empty({ icon: "branch", title: "Choose a source", text })}</div>`;
    }

    /** @param {Comparison} comparison */
    #result(comparison) {
        const { sides, differences, equal, unreadable, emptySource, allSchemas } = comparison;
        const gaps = [
            unreadable
                ? `Left out: ${count(unreadable, "entry", "entries")} that your role may read on only one side.`
                : "",
            allSchemas ? "" : "Schemas are compared only in groups that you may read completely.",
        ].join(" ");
        const secrets = differences.filter(({ state }) => state === "unknown").length;
        const where = sides.group ? ` in the group ${sides.group}` : "";
        const visible = sides.directory || canReadAll("configuration", sides.from, sides.group && `${sides.group}/`);
        const warning = `${sides.from} has no entries${where}${visible ? "" : " that your role may read"}. Check the name.`;
        const summary = html`${emptySource ? notice("warning", warning) : nothing}
            <p role="status">
                <strong>${count(differences.length - secrets, "difference")}</strong>, ${number(equal)}
                equal${secrets ? `, ${count(secrets, "secret")} not compared` : ""}.
                <span class="muted">${gaps}</span>
            </p>`;
        if (differences.length) return html`${summary}${this.#list(comparison)}`;
        return html`${summary}
            <div class="card">${empty({ icon: "ok", title: equal ? "No differences" : "Nothing to compare" })}</div>`;
    }

    /** @param {Comparison} comparison */
    #list(comparison) {
        const { sides, differences } = comparison;
        const wanted = (this.params.q ?? "").toLowerCase();
        const shown = differences.filter(({ path }) => path.toLowerCase().includes(wanted));
        // Copying a secret, and deleting, each take a click of their own.
        const routine = shown.filter((one) => one.state !== "removed" && !one.secret && !one.obstacle);
        const all = routine.length > 0 && routine.every(({ id }) => this.#selected.has(id));
        /** @type {(items: Difference[], selected: boolean) => void} */
        const select = (items, selected) => {
            for (const { id } of items) this.#selected[selected ? "add" : "delete"](id);
            this.requestUpdate();
        };
        /** @param {Difference} difference */
        const row = (difference) =>
            html`<store-config-difference
                role="listitem"
                class="stack tight"
                .difference=${difference}
                .sides=${sides}
                .selected=${this.#selected.has(difference.id)}
                @toggle-selection=${() => select([difference], !this.#selected.has(difference.id))}
            ></store-config-difference>`;
        const { rows, controls } = pager(shown);
        const list = html`<div role="list" aria-label="Differences">${repeat(rows, ({ id }) => id, row)}</div>`;
        return html`<section class="card config-differences">
            <div class="card-header">
                <label class="check">
                    <input
                        type="checkbox"
                        .checked=${live(all)}
                        ?disabled=${routine.length === 0}
                        @change=${() => select(all ? shown : routine, !all)}
                    />
                    <span>Select all <small>except secrets and deletions</small></span>
                </label>
                ${searchField("Filter by name", "q", { page: undefined })}
                <button
                    class="primary"
                    ?disabled=${this.#selected.size === 0}
                    @click=${() => this.#promote(comparison)}
                >
                    Promote ${number(this.#selected.size)} selected…
                </button>
            </div>
            ${rows.length ? list : html`<p class="card-body muted">No name matches.</p>`} ${controls}
        </section>`;
    }
}

/**
 * Shows which files a comparison sends. A browser sees no rules of git outside the chosen directory.
 * @param {import("./directory.js").Directory} chosen
 */
function confirmUpload({ name, sent, checkout }) {
    const unseen = checkout
        ? "The console cannot read your global git ignore file."
        : `The browser shows no .git directory in ${name}, so the console cannot read the ignore rules of a checkout around it.`;
    return openDialog({
        title: `Send ${count(sent.length, "file")} for comparison?`,
        confirm: "Send and compare",
        local: true,
        body: () =>
            html`<p>
                    The cluster compares these files, and stores nothing. A file marked as secret is sent only if you
                    select it.
                </p>
                ${notice("warning", html`${unseen} If the list has a private file, use <code>store config apply</code>.`)}
                ${field("Files", html`<textarea readonly rows="8" .value=${sent.map(printable).join("\n")}></textarea>`)}`,
        submit: () => Promise.resolve(true),
    });
}

customElements.define("store-config-compare", ComparePage);
