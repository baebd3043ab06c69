// The list of roles, and the page of one role.
import { html, nothing } from "lit";
import { number } from "../../core/format.js";
import { href } from "../../core/router.js";
import { icon } from "../../ui/icons.js";
import { badge, pageHeader } from "../../ui/parts.js";
import { pager, table } from "../../ui/table.js";
import { TOKEN_PREFIX } from "./accounts.js";
import { grantTable, grantText, roleSummary } from "./grants.js";
import {
    actionColumn,
    adminButton,
    card,
    listCard,
    mayAdminister,
    missingPage,
    principalLink,
    roleTags,
    trailTo,
} from "./parts.js";
import { createRole, deleteRole, editGrant, removeGrant } from "./role-dialogs.js";

/** @typedef {import("./accounts.js").Accounts} Accounts */

/** @param {Api<"AccessRole">} role */
function builtInBadge(role) {
    return role.built_in ? badge("neutral", "Built in") : nothing;
}

/** @param {Accounts} accounts */
export function roleList(accounts) {
    /** @param {Api<"AccessRole">} role */
    const link = (role) =>
        html`<span class="access-name"
            >${icon("shield")}<a href=${href("access", { role: role.name })}>${role.name}</a>${builtInBadge(role)}</span
        >`;
    return listCard({
        label: "Roles",
        items: accounts.roles,
        terms: (role) => [role.name],
        actions: adminButton("New role", "plus", () => createRole(), "primary"),
        columns: [
            { label: "Name", cell: link },
            { label: "Summary", class: "wide muted", cell: roleSummary },
            { label: "Grants", class: "number", cell: (role) => role.grants.length },
            { label: "Assigned to", class: "number", cell: (role) => number(accounts.membersOf(role.name).length) },
        ],
    });
}

/**
 * @param {Accounts} accounts
 * @param {string} name
 */
export function rolePage(accounts, name) {
    const role = accounts.roles.find((candidate) => candidate.name === name);
    if (!role) return missingPage("Roles", name, "This role does not exist");
    const editable = !role.built_in && mayAdminister();
    const actions = [
        editable ? adminButton("Delete", "trash", () => deleteRole(role.name), "danger") : nothing,
        adminButton("Duplicate", "copy", () => createRole(role)),
        editable ? adminButton("Add grant", "plus", () => editGrant(accounts, name), "primary") : nothing,
    ];
    const grants = grantTable(
        role.grants.map((grant) => ({ grant })),
        `This role allows nothing yet.${editable ? " Choose Add grant to give it a permission." : ""}`,
        editable &&
            actionColumn(
                ({ grant }) => `the grant to ${grantText(grant)}`,
                ({ grant }) => editGrant(accounts, name, grant),
                ({ grant }) => removeGrant(accounts, name, grant),
            ),
    );
    const description = role.built_in && `${roleSummary(role)}. A built-in role cannot be changed.`;
    return [
        pageHeader({ title: name, trail: trailTo("Roles"), badges: builtInBadge(role), description, actions }),
        card("Grants", grants),
        card("Assigned to", memberTable(accounts, name)),
    ];
}

/**
 * @param {Accounts} accounts
 * @param {string} role
 */
function memberTable(accounts, role) {
    const { rows, controls } = pager(accounts.membersOf(role), 25);
    if (rows.length === 0) {
        return html`<p class="card-body muted">
            No user or token has this role. Roles are assigned on the page of a user, and when a token is created.
        </p>`;
    }
    const members = table(
        "Users and tokens",
        [
            { label: "Name", cell: ({ name }) => principalLink(name) },
            { label: "Type", cell: ({ name }) => (name.startsWith(TOKEN_PREFIX) ? "Token" : "User") },
            { label: "Roles", class: "wide", cell: ({ roles }) => roleTags(roles) },
        ],
        rows,
        ({ name }) => name,
    );
    return [members, controls];
}
