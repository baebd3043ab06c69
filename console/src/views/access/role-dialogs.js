// The dialogs that create and delete roles, and the grant editor. A request names only the grant that it changes, so
// concurrent changes of other grants are kept, and the node refuses to replace a grant that has changed.
import { html, nothing } from "lit";
import { ApiError, call } from "../../core/api.js";
import { count } from "../../core/format.js";
import { href, navigate, route } from "../../core/router.js";
import { identity } from "../../core/session.js";
import { openDialog } from "../../ui/dialog.js";
import { notice } from "../../ui/parts.js";
import { confirmPlan } from "../../ui/plan-dialog.js";
import { toast } from "../../ui/toast.js";
import { existing, loadAccounts } from "./accounts.js";
import { actionsOf, grantText, word } from "./grants.js";
import { choice, nameField, sample } from "./parts.js";
import { requireOrderedRange, scopeFields, scopeOf, toGrant } from "./scope.js";

/** @typedef {import("./accounts.js").Accounts} Accounts */

/** @type {Record<string, string>} */
const ACTION_HINTS = {
    read: "Get, list, watch and subscribe",
    write: "Create, change, delete, register, publish and lock",
    manage: "Policies, schemas and retention; members and snapshots",
    reveal: "Read the content of secret entries; also needs Read",
    approve: "Approve or reject the change requests of others",
    override: "Change entries without a required approval",
};

/**
 * Says which callers a change of a role affects.
 * @param {Accounts} accounts
 * @param {string} role
 */
function affected(accounts, role) {
    const names = accounts.membersOf(role).map(({ name }) => name);
    return [
        names.length
            ? html`<p>
                  This affects <strong>${sample(names)}</strong> at once, and any caller that gets the role from an
                  identity provider.
              </p>`
            : html`<p class="muted">
                  No user or token has this role. Callers may still get it from an identity provider.
              </p>`,
        identity.value?.roles.includes(role) ? notice("warning", "You have this role yourself.") : nothing,
    ];
}

/**
 * Whether the node refused to remove a grant because the role no longer has it.
 * @param {unknown} failure
 */
function isStaleGrant(failure) {
    return failure instanceof ApiError && failure.message.startsWith("remove_grants:");
}

/** @param {Api<"AccessRole">} [original] the role whose grants to copy */
export async function createRole(original) {
    const text = original
        ? `The new role starts with a copy of ${count(original.grants.length, "grant")}.`
        : "You add the role's grants in the next step.";
    const created = await openDialog({
        title: original ? `Duplicate ${original.name}` : "New role",
        confirm: "Create role",
        body: () => [nameField(), html`<p class="muted">${text}</p>`],
        submit: (values) =>
            call("access/change-role", {
                name: String(values.get("name")).trim(),
                create: true,
                add_grants: original?.grants,
            }),
    });
    if (created) navigate(href("access", { role: created.role?.name }));
}

/** @param {string} name */
export async function deleteRole(name) {
    const deleted = await confirmPlan({
        title: `Delete role ${name}?`,
        confirm: "Delete role",
        danger: true,
        plan: async () => {
            const accounts = await loadAccounts();
            return { accounts, grants: existing(accounts.roles, name).grants };
        },
        outcome: ({ accounts, grants }) => [grants, accounts.membersOf(name).map((member) => member.name)],
        body: ({ accounts, grants }) => [
            html`<p>This deletes the role with its ${count(grants.length, "grant")}, and cannot be undone.</p>`,
            affected(accounts, name),
        ],
        submit: () => call("access/delete-role", { name }),
    });
    if (!deleted) return;
    toast(`Deleted role ${name}.`);
    navigate(href("access", { tab: "roles" }));
}

/**
 * @param {string} kind
 * @param {Set<string>} actions changed in place
 * @param {() => void} update
 */
function actionFields(kind, actions, update) {
    const boxes = Object.entries(actionsOf(kind)).map(([action, label]) =>
        choice({
            type: "checkbox",
            group: "actions",
            label,
            hint: ACTION_HINTS[action],
            checked: actions.has(action),
            change: () => {
                if (!actions.delete(action)) actions.add(action);
                update();
            },
        }),
    );
    return html`<fieldset>
        <legend>Actions</legend>
        <div class="access-choices">${boxes}</div>
    </fieldset>`;
}

/** @param {Api<"Grant">} grant */
function preview(grant) {
    if (grant.actions.length === 0) return nothing;
    if (grant.kind === "ACCESS_KIND_ACCESS" && grant.actions.includes("ACCESS_ACTION_WRITE")) {
        return notice("warning", "A caller that may write access control can give itself every other permission.");
    }
    const literal = atob(grant.names?.prefix ?? grant.names?.key ?? "").includes("*");
    return notice(
        literal ? "warning" : "info",
        `The role may ${grantText(grant)}.${literal ? " A * in a name is not a wildcard." : ""}`,
    );
}

/**
 * @param {Accounts} accounts
 * @param {string} name the role
 * @param {Api<"Grant">} [original] omitted to add a grant
 */
export function editGrant(accounts, name, original) {
    const scope = scopeOf(original ?? { kind: "ACCESS_KIND_KEYS", namespace: route.value.namespace });
    const actions = new Set(original?.actions.map(word) ?? ["read"]);
    const draft = () =>
        toGrant(
            scope,
            Object.keys(actionsOf(scope.kind)).filter((action) => actions.has(action)),
        );
    let remove_grants = original ? [original] : [];
    return openDialog({
        title: original ? `Edit a grant of ${name}` : `Add a grant to ${name}`,
        confirm: "Save grant",
        body: (update) => [
            html`<div class="access-fields">${scopeFields(scope, update, "Such as shop, eu-* or *")}</div>`,
            actionFields(scope.kind, actions, update),
            preview(draft()),
            affected(accounts, name),
        ],
        submit: async () => {
            if (draft().actions.length === 0) throw new Error("Choose at least one action.");
            requireOrderedRange(draft());
            await call("access/change-role", { name, add_grants: [draft()], remove_grants }).catch((failure) => {
                if (!isStaleGrant(failure)) throw failure;
                remove_grants = [];
                throw new Error(
                    "Nothing was saved, because this grant was changed or removed meanwhile. Save again to add yours as a new grant, or cancel to review the role.",
                );
            });
            toast("Saved the grant.");
        },
    });
}

/**
 * @param {Accounts} accounts
 * @param {string} name the role
 * @param {Api<"Grant">} grant
 */
export function removeGrant(accounts, name, grant) {
    return openDialog({
        title: `Remove this grant from ${name}?`,
        confirm: "Remove grant",
        danger: true,
        body: () => [
            html`<p>The role loses the grant to <strong>${grantText(grant)}</strong>.</p>`,
            affected(accounts, name),
        ],
        submit: async () => {
            await call("access/change-role", { name, remove_grants: [grant] }).catch((failure) => {
                if (!isStaleGrant(failure)) throw failure;
                throw new Error("This grant was changed or removed meanwhile. Cancel to review the role.");
            });
            toast("Removed the grant.");
        },
    });
}
