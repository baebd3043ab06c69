import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { View } from "../../core/view.js";
import { empty, loaded, notice } from "../../ui/parts.js";
import { afterTyping, entryHref, hasReason, pathOf } from "./entry.js";

const PAGE_LINES = 200;

/** @typedef {{matches: Api<"ConfigMatch">[], more: boolean, denied: string[]}} Result */

/** The lines of all readable entries that contain the text in the URL. */
class ContentSearch extends View {
    static properties = { changes: {}, pages: { state: true } };

    #result = new Query(
        this,
        () => ({
            pattern: this.params.find,
            regex: Boolean(this.params.regex),
            pages: this.pages,
            changes: this.changes,
        }),
        ({ pattern, regex }, signal) =>
            this.#search({ namespace: this.namespace, pattern, regex, ignore_case: true, limit: PAGE_LINES }, signal),
        { keep: true },
    );

    constructor() {
        super();
        this.changes = 0;
        this.pages = 1;
    }

    /**
     * A search needs read permission on all that it covers, so a user with narrow permissions searches group by group.
     * @param {ApiRequest<"config/search">} request
     * @param {AbortSignal} signal
     */
    async #search(request, signal) {
        await afterTyping(signal);
        /** @type {Result} */
        const result = { matches: [], more: false, denied: [] };
        if (await this.#collect(request, result, signal)) return result;
        const { groups } = await call("config/browse", { namespace: request.namespace, limit: 1 }, { signal });
        for (const { group } of groups) {
            if (!result.more && !(await this.#collect({ ...request, group }, result, signal)))
                result.denied.push(group);
        }
        return result;
    }

    /**
     * @param {ApiRequest<"config/search">} request
     * @param {Result} result
     * @param {AbortSignal} signal
     * @returns {Promise<boolean>} false if the search is not permitted
     */
    async #collect(request, result, signal) {
        try {
            for (let next = request; ;) {
                const page = await call("config/search", next, { signal });
                result.matches.push(...page.matches);
                result.more = page.more && result.matches.length >= this.pages * PAGE_LINES;
                if (!page.more || result.more) return true;
                next = { ...request, after: page.last, after_line: page.last_line };
            }
        } catch (failure) {
            if (hasReason(failure, "PERMISSION_DENIED")) return false;
            throw failure;
        }
    }

    render() {
        return loaded(this.#result, ({ matches, more, denied }) => {
            const paths = [...new Set(matches.map((match) => pathOf(match.key)))];
            const summary = `${more ? "The first " : ""}${count(matches.length, "line")} in ${count(paths.length, "entry", "entries")}`;
            const none = html`<div class="card">
                ${empty({ icon: "search", title: "No content matches", text: "The search covers the current version of each entry." })}
            </div>`;
            return html`${denied.length ? notice("info", `These groups were not searched, because your role may read only a part of them: ${denied.join(", ")}.`) : nothing}
            ${matches.length ? html`<p class="muted" role="status">${summary}</p>` : none}
            ${paths.map((path) => this.#entry(matches.filter((match) => pathOf(match.key) === path)))}
            ${more ? html`<div><button @click=${() => this.pages++}>Show more</button></div>` : nothing}`;
        });
    }

    /** @param {Api<"ConfigMatch">[]} matches of one entry */
    #entry(matches) {
        const { key } = matches[0];
        return html`<section class="card config-matches">
            <h2><a href=${entryHref(key)}>${pathOf(key)}</a></h2>
            ${matches.map(({ line, text }) => html`<a href=${entryHref(key, { line })}><span class="muted">${line}</span><code>${this.#highlight(text)}</code></a>`)}
        </section>`;
    }

    /**
     * Only literal text is marked. The browser's regular expressions differ from the node's, and can take exponential time.
     * @param {string} text
     */
    #highlight(text) {
        const wanted = this.params.find ?? "";
        const start = this.params.regex ? -1 : text.toLowerCase().indexOf(wanted.toLowerCase());
        if (start < 0) return text;
        return html`${text.slice(0, start)}<mark>${text.slice(start, start + wanted.length)}</mark>${text.slice(start + wanted.length)}`;
    }
}

customElements.define("store-config-search", ContentSearch);
