import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { Query } from "../../core/query.js";
import { View } from "../../core/view.js";
import { openDialog } from "../../ui/dialog.js";
import { icon } from "../../ui/icons.js";
import { empty, field, loaded, notice, time } from "../../ui/parts.js";
import { pager, table } from "../../ui/table.js";
import { toast } from "../../ui/toast.js";
import { confirmHarms } from "../config/protection.js";

/** The approval rules of the namespace. */
class RulesTab extends View {
    #rules = new Query(
        this,
        () => ({ namespace: this.namespace }),
        (request, signal) => call("review/list-rules", request, { signal }),
        { keep: true, everyMs: 10_000 },
    );
    /**
     * The warnings about the last change of a rule.
     * @type {string[]}
     */
    #warnings = [];

    render() {
        const add = html`<button class="primary" @click=${() => this.#add()}>${icon("plus")}Require approval</button>`;
        const warnings = new Set([...(this.#rules.value?.warnings ?? []), ...this.#warnings]);
        return html`${[...warnings].map((warning) => notice("warning", warning))}
            <section class="card">
                <div class="card-header">
                    <h2>Rules</h2>
                    ${this.can("manage", "configuration") ? add : nothing}
                </div>
                ${loaded(this.#rules, ({ rules }) => this.#table(rules))}
            </section>`;
    }

    /** @param {Api<"ReviewRule">[]} rules */
    #table(rules) {
        if (rules.length === 0)
            return empty({
                icon: "shield",
                title: "No rules",
                text: "With a rule, every change of a group or of the namespace needs a second user's approval.",
            });
        /** @param {Api<"ReviewRule">} rule */
        const remove = ({ group }) =>
            this.can("override", "configuration", group ? `${group}/` : undefined)
                ? html`<button
                      class="small"
                      aria-label="Remove the rule of ${scope(group)}"
                      @click=${() => this.#remove(group)}
                  >
                      Remove
                  </button>`
                : nothing;
        const { rows, controls } = pager(rules);
        return html`${table(
            "Rules",
            [
                { label: "Group", class: "wide", cell: (rule) => rule.group || html`<em>All groups</em>` },
                {
                    label: "Placeholders",
                    cell: (rule) => (rule.with_references || !rule.group ? "Covered" : "Not covered"),
                },
                { label: "Set by", cell: (rule) => rule.principal || "anonymous" },
                { label: "Since", cell: (rule) => time(rule.set_at_ms) },
                { label: "Actions", class: "actions", hideLabel: true, cell: remove },
            ],
            rows,
            (rule) => rule.group,
        )}${controls}`;
    }

    #add() {
        const input = html`<input name="group" autocomplete="off" spellcheck="false" />`;
        return openDialog({
            title: "Require approval",
            confirm: "Require approval",
            body: () =>
                html`${field("Group", input, "Leave it empty for the whole namespace.")}
                    <p class="muted">
                        The rule also covers the entries that the group uses through placeholders and imports.
                    </p>
                    <p class="muted">Removing a rule needs the permission to override approvals.</p>`,
            submit: (values) => this.#change("review/set-rule", String(values.get("group")).trim(), "Set"),
        });
    }

    /** @param {string} group */
    #remove(group) {
        return openDialog({
            title: `Remove the rule of ${scope(group)}?`,
            confirm: "Remove",
            danger: true,
            body: () =>
                html`<p>One user can then change its entries alone. The removal is recorded in the audit log.</p>`,
            submit: () => this.#change("review/delete-rule", group, "Removed"),
        });
    }

    /**
     * @param {"review/set-rule" | "review/delete-rule"} method
     * @param {string} group
     * @param {string} done
     */
    async #change(method, group, done) {
        const { warnings } = await confirmHarms((allow) => call(method, { namespace: this.namespace, group, allow }));
        this.#warnings = warnings;
        toast(`${done} the rule of ${scope(group)}.`);
        this.#rules.refresh();
    }
}

/** @param {string} group */
function scope(group) {
    return group ? `group ${group}` : "the whole namespace";
}

customElements.define("store-approvals-rules", RulesTab);
