// Templates that the pages of this view share.
import { html, nothing } from "lit";
import { number, printable } from "../../core/format.js";
import { href, route } from "../../core/router.js";
import { can, identity } from "../../core/session.js";
import { icon } from "../../ui/icons.js";
import { badge, empty, facts, field, inputValue, notice, pageHeader, searchField } from "../../ui/parts.js";
import { pager, table } from "../../ui/table.js";
import { ANONYMOUS, TOKEN_PREFIX } from "./accounts.js";

const SAMPLE_NAMES = 5;

/** Whether to offer changes of users, roles, tokens, quotas and the mode. */
export function mayAdminister() {
    return can("write", "access");
}

/**
 * A button that only administrators see.
 * @param {string} label
 * @param {import("../../ui/icons.js").IconName} symbol
 * @param {() => unknown} action
 */
export function adminButton(label, symbol, action, style = "") {
    return mayAdminister() ? html`<button class=${style} @click=${action}>${icon(symbol)}${label}</button>` : nothing;
}

/**
 * The column with the Edit and Remove buttons of each row, which only administrators see.
 * @template T
 * @param {(row: T) => string} describe names the row for a screen reader
 * @param {(row: T) => unknown} edit
 * @param {(row: T) => unknown} remove
 * @param {(row: T) => unknown} [removable]
 * @returns {import("../../ui/table.js").Column<T> | false}
 */
export function actionColumn(describe, edit, remove, removable = () => true) {
    /** @param {T} row */
    const cell = (row) =>
        html`<button class="small" aria-label="Edit ${describe(row)}" @click=${() => edit(row)}>Edit</button>
            <button
                class="small danger"
                aria-label="Remove ${describe(row)}"
                ?hidden=${!removable(row)}
                @click=${() => remove(row)}
            >
                Remove
            </button>`;
    return mayAdminister() && { label: "Actions", hideLabel: true, class: "actions", cell };
}

/**
 * A paged table with a search field.
 * @template T
 * @param {object} list
 * @param {string} list.label
 * @param {T[]} list.items
 * @param {(item: T) => string[]} list.terms the unique name of an item, and any other text to search
 * @param {(import("../../ui/table.js").Column<T> | false)[]} list.columns
 * @param {unknown} list.actions
 * @param {Parameters<typeof empty>[0]} [list.first] says how to add the first item
 */
export function listCard({ label, items, terms, columns, actions, first }) {
    const query = (route.value.params.q ?? "").trim().toLowerCase();
    const { rows, controls } = pager(
        items.filter((item) => terms(item).some((term) => term.toLowerCase().includes(query))),
    );
    const none =
        first && items.length === 0
            ? empty({ ...first, command: mayAdminister() ? first.command : undefined })
            : empty({ icon: "search", title: `No ${label.toLowerCase()} match this search` });
    return html`<section class="card" aria-label=${label}>
        <div class="card-header">
            ${searchField(`Search ${label.toLowerCase()}`, "q", { page: undefined })}
            <div class="row">${actions}</div>
        </div>
        ${rows.length ? table(label, columns, rows, (item) => terms(item)[0]) : none}${controls}
    </section>`;
}

/**
 * @param {string} title
 * @param {unknown} content
 * @param {unknown} [actions]
 */
export function card(title, content, actions) {
    return html`<section class="card" aria-label=${title}>
        <div class="card-header">
            <h2>${title}</h2>
            ${actions}
        </div>
        ${content}
    </section>`;
}

/** @param {Parameters<typeof facts>[0]} pairs */
export function factsBody(pairs) {
    return html`<div class="card-body access-facts">${facts(pairs)}</div>`;
}

/** @param {Parameters<typeof empty>[0]} state */
export function emptyCard(state) {
    return html`<div class="card">${empty(state)}</div>`;
}

/** @param {"Users" | "Roles" | "Tokens"} label */
export function trailTo(label) {
    return [
        { label: "Access", href: href("access") },
        { label, href: href("access", { tab: label.toLowerCase() }) },
    ];
}

/**
 * The page of an item that does not exist.
 * @param {"Users" | "Roles" | "Tokens"} list
 * @param {string} name
 * @param {string} title
 */
export function missingPage(list, name, title) {
    return [pageHeader({ title: printable(name), trail: trailTo(list) }), emptyCard({ icon: "search", title })];
}

/** @param {string} principal */
export function principalLink(principal) {
    const token = principal.startsWith(TOKEN_PREFIX) && principal.slice(TOKEN_PREFIX.length);
    return html`<span class="access-name">
        ${icon(token ? "key" : "user")}<a href=${href("access", token ? { token } : { user: principal })}
            >${token || principal}</a
        >${selfBadge(principal)}
    </span>`;
}

/** @param {string} principal */
export function selfBadge(principal) {
    return principal === identity.value?.principal ? badge("info", "You") : nothing;
}

/**
 * A warning for an action on the signed-in user or token.
 * @param {string} principal
 * @param {string} consequence
 */
export function selfWarning(principal, consequence) {
    return principal === identity.value?.principal
        ? notice("warning", `You are signed in as ${principal}. ${consequence}`)
        : nothing;
}

/** @param {string} user */
export function anonymousWarning(user) {
    return user === ANONYMOUS
        ? notice("warning", "Every request without a credential has the permissions of this user.")
        : nothing;
}

/** @param {string[]} roles */
export function roleTags(roles) {
    if (roles.length === 0) return html`<span class="muted">No roles</span>`;
    const linked = can("read", "access");
    return html`<span class="access-tags">
        ${roles.map((role) => (linked ? html`<a class="tag" href=${href("access", { role })}>${role}</a>` : html`<span class="tag">${role}</span>`))}
    </span>`;
}

/** @param {string} [principal] omitted for the signed-in user */
export function checkLink(principal) {
    return html`<a class="button small" href=${href("access", { tab: "check", principal })}>Check an action</a>`;
}

/**
 * Returns the first few names, and the number of the others.
 * @param {string[]} names
 */
export function sample(names) {
    const others = names.length - SAMPLE_NAMES;
    return names.slice(0, SAMPLE_NAMES).join(", ") + (others > 0 ? ` and ${number(others)} more` : "");
}

/**
 * The field for the name of a new item. The defaults are the syntax of roles and tokens.
 * @param {(value: string) => void} [change]
 */
export function nameField(length = 64, punctuation = ". _ - @ +", change = undefined) {
    const input = html`<input
        name="name"
        required
        autocomplete="off"
        autocapitalize="off"
        spellcheck="false"
        maxlength=${length}
        @input=${(/** @type {Event} */ event) => change?.(inputValue(event))}
    />`;
    return field("Name", input, `Letters, digits and ${punctuation}`);
}

/**
 * @param {string} label
 * @param {Record<string, string>} options the label of each value
 * @param {string} selected
 * @param {(value: string) => void} select
 */
export function selectField(label, options, selected, select) {
    const items = Object.entries(options).map(
        ([value, text]) => html`<option value=${value} .selected=${value === selected}>${text}</option>`,
    );
    return field(
        label,
        html`<select @change=${(/** @type {Event} */ event) => select(inputValue(event))}>
            ${items}
        </select>`,
    );
}

/**
 * A checkbox or a radio button with an explanation.
 * @param {{type: "checkbox" | "radio", group: string, label: string, hint: string, checked: boolean, change: () => void}} option
 */
export function choice({ type, group, label, hint, checked, change }) {
    return html`<label class="check">
        <input type=${type} name=${group} .checked=${checked} @change=${change} />
        <span><strong>${label}</strong> <small>${hint}</small></span>
    </label>`;
}
