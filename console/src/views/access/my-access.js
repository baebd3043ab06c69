import { html, nothing } from "lit";
import { printable } from "../../core/format.js";
import { identity } from "../../core/session.js";
import { time } from "../../ui/parts.js";
import { ANONYMOUS } from "./accounts.js";
import { grantTable } from "./grants.js";
import { card, checkLink, factsBody, roleTags } from "./parts.js";
import { changeOwnPassword } from "./user-dialogs.js";

/** The identity and the permissions of the signed-in user. This tab needs no permission. */
export function myAccess() {
    if (!identity.value) return nothing;
    const { principal, roles, grants, expires_at_ms, mode } = identity.value;
    const isUser = principal !== ANONYMOUS && !/^(token|idp):/.test(principal);
    const details = factsBody([
        ["Caller", printable(principal)],
        ["Identity provider", /^idp:([^:]+)/.exec(principal)?.[1]],
        ["Roles", roleTags(roles)],
        ["Credential expires", expires_at_ms === "0" ? undefined : time(expires_at_ms)],
    ]);
    const none =
        mode === "ACCESS_MODE_ENFORCE"
            ? "You have no permissions. Ask an administrator for a role."
            : "You have no grants, and need none until access control is enforced.";
    const distinct = new Map(grants.map((grant) => [JSON.stringify(grant), { grant }]));
    return [
        card(
            "Identity",
            details,
            isUser
                ? html`<button class="small" @click=${() => changeOwnPassword(principal)}>Change password</button>`
                : nothing,
        ),
        card("Permissions", grantTable([...distinct.values()], none), checkLink()),
    ];
}
