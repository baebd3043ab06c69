// The list of service tokens, the page of one token, and their dialogs.
import { html } from "lit";
import { call } from "../../core/api.js";
import { printable } from "../../core/format.js";
import { href, navigate, route } from "../../core/router.js";
import { openDialog } from "../../ui/dialog.js";
import { badge, copyButton, notice, pageHeader, time } from "../../ui/parts.js";
import { confirmPlan } from "../../ui/plan-dialog.js";
import { toast } from "../../ui/toast.js";
import { ANONYMOUS, existing, hasExpired, TOKEN_PREFIX } from "./accounts.js";
import { grantTable } from "./grants.js";
import {
    adminButton,
    card,
    checkLink,
    factsBody,
    listCard,
    mayAdminister,
    missingPage,
    nameField,
    principalLink,
    roleTags,
    sample,
    selectField,
    selfBadge,
    selfWarning,
    trailTo,
} from "./parts.js";
import { RolePicker } from "./role-picker.js";

/** @typedef {import("./accounts.js").Accounts} Accounts */

const HOUR_MS = 3_600_000;
const EXPIRY_WARNING_MS = 7 * 24 * HOUR_MS;
const LIFETIMES_IN_HOURS = {
    1: "In 1 hour",
    24: "In 1 day",
    168: "In 7 days",
    720: "In 30 days",
    2160: "In 90 days",
    8760: "In 1 year",
    never: "Never",
};

/** @param {Api<"AccessToken">} token */
function expiry(token) {
    if (token.expires_at_ms === "0") return "Never";
    if (hasExpired(token)) return badge("error", "Expired");
    const when = time(token.expires_at_ms);
    return Number(token.expires_at_ms) - Date.now() < EXPIRY_WARNING_MS ? badge("warning", when) : when;
}

/** @param {Api<"AccessToken">} token */
function creation(token) {
    return html`${time(token.created_at_ms)} <span class="muted">by ${printable(token.created_by || ANONYMOUS)}</span>`;
}

/** @param {Accounts} accounts */
export function tokenList(accounts) {
    /** @param {Api<"AccessToken">} token */
    const revoke = (token) =>
        html`<button class="small danger" aria-label="Revoke ${token.name}" @click=${() => revokeToken(token)}>
            Revoke
        </button>`;
    return listCard({
        label: "Tokens",
        items: accounts.tokens,
        terms: (token) => [token.name, ...token.roles],
        actions: adminButton("New token", "plus", () => createToken(accounts), "primary"),
        columns: [
            { label: "Name", cell: (token) => principalLink(TOKEN_PREFIX + token.name) },
            { label: "Roles", cell: (token) => roleTags(token.roles) },
            { label: "Expires", class: "nowrap", cell: expiry },
            { label: "Created", cell: creation },
            mayAdminister() && { label: "Actions", hideLabel: true, class: "actions", cell: revoke },
        ],
        first: {
            icon: "key",
            title: "No tokens yet",
            text: "A token is the credential of a service or a script.",
            command: "store token create dashboard --role reader",
        },
    });
}

/**
 * @param {Accounts} accounts
 * @param {string} name
 */
export function tokenPage(accounts, name) {
    const token = accounts.tokens.find((candidate) => candidate.name === name);
    if (!token) return missingPage("Tokens", name, "This token does not exist");
    const principal = TOKEN_PREFIX + name;
    const details = factsBody([
        ["Roles", roleTags(token.roles)],
        ["Authenticates as", principal],
        ["Expires", expiry(token)],
        ["Created", creation(token)],
    ]);
    return [
        pageHeader({
            title: name,
            trail: trailTo("Tokens"),
            badges: selfBadge(principal),
            description: "A token cannot be edited. To replace it, create another token and then revoke this one.",
            actions: adminButton("Revoke", "trash", () => revokeToken(token), "danger"),
        }),
        html`<section class="card" aria-label="Details">${details}</section>`,
        card(
            "Permissions",
            grantTable(accounts.grantsOf(token.roles), "This token has no permissions."),
            checkLink(principal),
        ),
    ];
}

/** @param {Accounts} accounts */
async function createToken(accounts) {
    const roles = new RolePicker(accounts.roles);
    let hours = "2160";
    const created = await openDialog({
        title: "New token",
        confirm: "Create token",
        body: (update) => [
            html`<div class="access-fields">
                ${nameField()}${selectField("Expires", LIFETIMES_IN_HOURS, hours, (value) => (hours = value))}
            </div>`,
            roles.render(update),
        ],
        submit: async (values) => {
            if (roles.selected.length === 0)
                throw new Error("Choose at least one role. Roles cannot be added to a token later.");
            const ttl_ms = hours === "never" ? "0" : String(Number(hours) * HOUR_MS);
            return call("access/create-token", {
                name: String(values.get("name")).trim(),
                roles: roles.selected,
                ttl_ms,
            });
        },
    });
    if (created) await showSecret(created);
}

/** @param {Api<"CreateTokenResponse">} created */
function showSecret({ token, secret }) {
    /** @param {Event} event */
    const selectAll = (event) => /** @type {HTMLTextAreaElement} */ (event.target).select();
    return openDialog({
        title: `Created token ${token?.name}`,
        body: () => [
            notice("warning", "Copy the secret now. Store keeps only its hash, and cannot show it again."),
            html`<div class="row">
                <textarea
                    class="mono grow access-secret"
                    aria-label="Secret"
                    readonly
                    spellcheck="false"
                    .value=${secret}
                    @focus=${selectAll}
                ></textarea>
                ${copyButton(secret, "Copy secret")}
            </div>`,
            html`<p class="muted">
                Set it as <code>STORE_TOKEN</code>, or send it as a bearer token in the
                <code>Authorization</code> header.
            </p>`,
        ],
    });
}

/** @param {Api<"AccessToken">} token */
async function revokeToken({ name }) {
    const revoked = await confirmPlan({
        title: `Revoke token ${name}?`,
        confirm: "Revoke token",
        danger: true,
        plan: async () => existing((await call("access/list-tokens", {})).tokens, name).roles,
        body: (roles) => [
            html`<p>
                Every client that uses this token loses its permissions at once. The secret cannot be restored.
            </p>`,
            html`<p>Roles: <strong>${sample(roles) || "none"}</strong></p>`,
            selfWarning(TOKEN_PREFIX + name, "You will be signed out."),
        ],
        submit: () => call("access/revoke-token", { name }),
    });
    if (!revoked) return;
    toast(`Revoked token ${name}.`);
    if (route.value.params.token) navigate(href("access", { tab: "tokens" }));
}
