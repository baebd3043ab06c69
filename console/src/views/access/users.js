// The list of users, and the page of one user.
import { html, nothing } from "lit";
import { pageHeader, time } from "../../ui/parts.js";
import { ANONYMOUS } from "./accounts.js";
import { grantTable } from "./grants.js";
import {
    adminButton,
    anonymousWarning,
    card,
    checkLink,
    factsBody,
    listCard,
    missingPage,
    principalLink,
    roleTags,
    selfBadge,
    trailTo,
} from "./parts.js";
import { createUser, deleteUser, editRoles, removePassword, setPassword } from "./user-dialogs.js";

/** @typedef {import("./accounts.js").Accounts} Accounts */

/** @param {Api<"AccessUser">} user */
function credential({ name, has_password }) {
    if (name === ANONYMOUS) return "None needed";
    return has_password ? "Password" : "Certificate or JWT";
}

/** @param {Accounts} accounts */
export function userList(accounts) {
    return listCard({
        label: "Users",
        items: accounts.users,
        terms: (user) => [user.name, ...user.roles],
        actions: adminButton("New user", "plus", () => createUser(accounts), "primary"),
        columns: [
            { label: "Name", cell: (user) => principalLink(user.name) },
            { label: "Roles", class: "wide", cell: (user) => roleTags(user.roles) },
            { label: "Credential", class: "nowrap", cell: credential },
            { label: "Modified", class: "number", cell: (user) => time(user.modified_at_ms) },
        ],
        first: {
            icon: "user",
            title: "No users yet",
            text: "A user signs in with a password, a client certificate or an identity provider. Start with an administrator.",
            command: "store user add admin --role administrator",
        },
    });
}

/**
 * @param {Accounts} accounts
 * @param {string} name
 */
export function userPage(accounts, name) {
    const user = accounts.users.find((candidate) => candidate.name === name);
    if (!user) return missingPage("Users", name, "This user does not exist");
    const actions = [
        adminButton("Delete", "trash", () => deleteUser(user), "danger"),
        user.has_password ? adminButton("Remove password", "close", () => removePassword(name)) : nothing,
        name === ANONYMOUS ? nothing : adminButton("Set password", "key", () => setPassword(name)),
        adminButton("Edit roles", "edit", () => editRoles(accounts, user), "primary"),
    ];
    const details = factsBody([
        ["Roles", roleTags(user.roles)],
        ["Credential", credential(user)],
        ["Created", time(user.created_at_ms)],
        ["Modified", time(user.modified_at_ms)],
    ]);
    return [
        pageHeader({ title: name, trail: trailTo("Users"), badges: selfBadge(name), actions }),
        anonymousWarning(name),
        html`<section class="card" aria-label="Details">${details}</section>`,
        card(
            "Permissions",
            grantTable(accounts.grantsOf(user.roles), "This user needs a role with grants to have any permission."),
            checkLink(name),
        ),
    ];
}
