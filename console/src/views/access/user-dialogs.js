// The dialogs that create, change and delete users.
import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { href, navigate } from "../../core/router.js";
import { authenticate, identity, signIn } from "../../core/session.js";
import { openDialog } from "../../ui/dialog.js";
import { field, notice } from "../../ui/parts.js";
import { confirmPlan } from "../../ui/plan-dialog.js";
import { toast } from "../../ui/toast.js";
import { ANONYMOUS, existing } from "./accounts.js";
import { anonymousWarning, nameField, sample, selectField, selfWarning } from "./parts.js";
import { RolePicker } from "./role-picker.js";

/** @typedef {import("./accounts.js").Accounts} Accounts */

const CREDENTIALS = { password: "Password", external: "Client certificate or identity provider" };

function passwordFields() {
    /** @param {string} name */
    const input = (name) =>
        html`<input
            name=${name}
            type="password"
            required
            autocomplete="new-password"
            minlength="8"
            maxlength="1024"
        />`;
    return html`<div class="access-fields">
        ${field("New password", input("password"), "At least 8 characters")}
        ${field("Repeat password", input("repeated"))}
    </div>`;
}

/** @param {FormData} values those of `passwordFields` */
function newPassword(values) {
    if (values.get("password") !== values.get("repeated")) throw new Error("The passwords differ. Type them again.");
    return String(values.get("password"));
}

/** @param {Accounts} accounts */
export async function createUser(accounts) {
    const roles = new RolePicker(accounts.roles);
    let credential = "password";
    let name = "";
    const user = await openDialog({
        title: "New user",
        confirm: "Create user",
        body: (update) => [
            nameField(255, ". _ - @ + : | / =", (value) => {
                name = value.trim();
                update();
            }),
            anonymousWarning(name),
            selectField("Credential", CREDENTIALS, credential, (value) => {
                credential = value;
                update();
            }),
            credential === "password" ? passwordFields() : nothing,
            roles.render(update),
        ],
        submit: async (values) => {
            const password = credential === "password" ? newPassword(values) : undefined;
            await call("access/change-user", { name, create: true, password, add_roles: roles.selected });
            toast(`Created user ${name}.`);
            return name;
        },
    });
    if (user) navigate(href("access", { user }));
}

/**
 * Sends only the roles that were added or removed in the dialog, so a concurrent change of other roles is kept.
 * @param {Accounts} accounts
 * @param {Api<"AccessUser">} user
 */
export function editRoles(accounts, { name, roles: before }) {
    const roles = new RolePicker(accounts.roles, before);
    const removed = () => before.filter((role) => !roles.selected.includes(role));
    return openDialog({
        title: `Roles of ${name}`,
        confirm: "Save roles",
        body: (update) => [
            anonymousWarning(name),
            roles.render(update),
            removed().length
                ? [
                      notice("warning", `When you save, ${name} loses ${sample(removed())}.`),
                      selfWarning(name, "You may be unable to undo this."),
                  ]
                : nothing,
        ],
        submit: async () => {
            const add_roles = roles.selected.filter((role) => !before.includes(role));
            const { user } = await call("access/change-user", { name, add_roles, remove_roles: removed() });
            const merged = String(user?.roles.toSorted()) !== String(roles.selected.toSorted());
            toast(merged ? "Saved, and kept a change that was made meanwhile." : `Saved the roles of ${name}.`);
        },
    });
}

/** @param {string} name */
export function setPassword(name) {
    return openDialog({
        title: `Set the password of ${name}`,
        confirm: "Set password",
        body: () => [passwordFields(), html`<p>This signs out every client that logged in with the old password.</p>`],
        submit: async (values) => {
            const password = newPassword(values);
            await call("access/change-user", { name, password });
            if (name === identity.value?.principal) signIn(await authenticate({ user: name, password }), false);
            toast(`Set the password of ${name}.`);
        },
    });
}

/** @param {string} user the signed-in user */
export function changeOwnPassword(user) {
    return openDialog({
        title: "Change your password",
        confirm: "Change password",
        body: () => [
            field(
                "Current password",
                html`<input
                    name="current"
                    type="password"
                    required
                    autocomplete="current-password"
                    maxlength="1024"
                />`,
            ),
            passwordFields(),
            html`<p>This signs you out everywhere except in this tab.</p>`,
        ],
        submit: async (values) => {
            const password = newPassword(values);
            // With the tab's token, a wrong password would be taken for an expired login.
            await call(
                "access/change-password",
                { user, password: String(values.get("current")), new_password: password },
                { token: "" },
            );
            signIn(await authenticate({ user, password }), false);
            toast("Changed your password.");
        },
    });
}

/** @param {string} name */
export function removePassword(name) {
    return openDialog({
        title: `Remove the password of ${name}?`,
        confirm: "Remove password",
        danger: true,
        body: () => [
            html`<p>
                This signs out every client that logged in with the password. The user then needs a client certificate
                or an identity provider.
            </p>`,
            selfWarning(name, "You may be unable to sign in again."),
        ],
        submit: async () => {
            await call("access/change-user", { name, no_password: true });
            toast(`Removed the password of ${name}.`);
        },
    });
}

/** @param {Api<"AccessUser">} user */
export async function deleteUser({ name }) {
    const effect =
        name === ANONYMOUS
            ? "Requests without a credential lose all permissions."
            : `Every client of ${name} is signed out and loses its permissions.`;
    const deleted = await confirmPlan({
        title: `Delete user ${name}?`,
        confirm: "Delete user",
        danger: true,
        plan: async () => existing((await call("access/list-users", {})).users, name).roles,
        body: (roles) => [
            html`<p>${effect} Data and tokens that the user created are kept.</p>`,
            html`<p>Roles: <strong>${sample(roles) || "none"}</strong></p>`,
            selfWarning(name, "You will be signed out."),
        ],
        submit: () => call("access/delete-user", { name }),
    });
    if (!deleted) return;
    toast(`Deleted user ${name}.`);
    navigate(href("access", { tab: "users" }));
}
