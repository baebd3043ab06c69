import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { badge, empty, loaded, notice } from "../../ui/parts.js";
import { pager, table } from "../../ui/table.js";
import { EntryPart } from "./entry-part.js";
import { entryHref, pathOf } from "./entry.js";

/** The entries that use this one, and those that it uses, through placeholders and Spring imports. */
class ReferencesTab extends EntryPart {
    #references = new Query(
        this,
        () => this.target,
        (target, signal) => call("config/references", target, { signal }),
        { everyMs: 5000 },
    );

    render() {
        return loaded(
            this.#references,
            (references) =>
                html`${references.problem ? notice("warning", references.problem) : nothing}
                ${references.more ? notice("info", "Each list shows only its first 1,000 entries.") : nothing}
                ${card("Used by", usedBy(references))} ${card("Uses", uses(references))}`,
        );
    }
}

/**
 * @param {string} title
 * @param {unknown} content
 */
function card(title, content) {
    return html`<section class="card">
        <div class="card-header"><h2>${title}</h2></div>
        ${content}
    </section>`;
}

/** @param {import("./entry.js").Key | undefined} key */
function entryLink(key) {
    return html`<a href=${entryHref(key, { tab: "references" })}>${pathOf(key)}</a>`;
}

/** @param {Api<"ConfigReferencesResponse">} references */
function usedBy({ used_by: users, hidden_users: hidden }) {
    const others = hidden
        ? notice("info", `Also used by ${count(hidden, "entry", "entries")} that you may not read.`)
        : nothing;
    if (users.length === 0) return hidden ? others : empty({ icon: "file", title: "No entry uses this one" });
    const { rows, controls } = pager(users);
    return html`${table(
        "Used by",
        [
            { label: "Entry", class: "wide", cell: (user) => entryLink(user.key) },
            { label: "Reference", cell: (user) => (user.direct ? "Direct" : "Through another entry") },
        ],
        rows,
        (user) => pathOf(user.key),
    )}${controls}${others}`;
}

/** @param {Api<"ConfigReferencesResponse">} references */
function uses({ uses: targets, uses_withheld: withheld }) {
    if (withheld) return empty({ icon: "shield", title: "The references of a secret are a part of its content" });
    if (targets.length === 0) return empty({ icon: "file", title: "This entry uses no other" });
    return table(
        "Uses",
        [
            {
                label: "Entry",
                class: "wide",
                cell: (target) =>
                    html`${target.name.includes("*") ? pathOf(target) : entryLink(target)}
                    ${target.missing ? badge(target.optional ? "neutral" : "error", "Missing") : nothing}`,
            },
            { label: "Reference", cell: kindOf },
        ],
        targets,
        (target) => `${pathOf(target)} ${kindOf(target)}`,
    );
}

/** @param {Api<"ConfigReference">} target */
function kindOf({ spring_import: imported, optional }) {
    if (!imported) return "Placeholder";
    return optional ? "Optional Spring import" : "Spring import";
}

customElements.define("store-config-references", ReferencesTab);
