import { html, nothing } from "lit";
import { ApiError, call } from "../../core/api.js";
import { count } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { identity, refreshIdentity } from "../../core/session.js";
import { View } from "../../core/view.js";
import { openDialog } from "../../ui/dialog.js";
import { icon } from "../../ui/icons.js";
import { notice } from "../../ui/parts.js";
import { toast } from "../../ui/toast.js";
import { ANONYMOUS } from "./accounts.js";
import { choice, mayAdminister, sample } from "./parts.js";

/** @typedef {import("./accounts.js").Accounts} Accounts */

const POLL_MS = 5000;

const MODES = {
    ACCESS_MODE_OFF: {
        label: "Off",
        title: "Access control is off",
        hint: "Every request is allowed, with or without a credential.",
    },
    ACCESS_MODE_OBSERVE: {
        label: "Observe",
        title: "Access control only observes",
        hint: "Every request is allowed. Requests that would be denied are logged.",
    },
    ACCESS_MODE_ENFORCE: {
        label: "Enforce",
        title: "Access control is enforced",
        hint: "A request is denied unless a role of the caller allows it.",
    },
};

/**
 * @param {Api<"AccessMode">} mode
 * @param {Accounts | undefined} accounts
 */
function consequence(mode, accounts) {
    if (mode !== "ACCESS_MODE_ENFORCE") {
        return "Any client that can reach the cluster can then read, change and delete everything, including users and tokens.";
    }
    const roles = accounts?.principal(ANONYMOUS)?.roles ?? [];
    const administrator = identity.value?.grants.some(
        (grant) => grant.kind === "ACCESS_KIND_ACCESS" && grant.actions.includes("ACCESS_ACTION_WRITE"),
    );
    return [
        roles.length
            ? `Clients without a credential are limited to these roles at once: ${sample(roles)}.`
            : "Clients without a credential are denied at once.",
        administrator ? "" : " You will have to sign in as an administrator to change the mode again.",
    ].join("");
}

/**
 * @param {Api<"AccessMode">} current
 * @param {Accounts | undefined} accounts
 */
async function changeMode(current, accounts) {
    let mode = current;
    /** @param {() => void} update */
    const options = (update) =>
        Object.entries(MODES).map(([value, { label, hint }]) =>
            choice({
                type: "radio",
                group: "mode",
                label,
                hint,
                checked: value === mode,
                change: () => {
                    mode = /** @type {Api<"AccessMode">} */ (value);
                    update();
                },
            }),
        );
    await openDialog({
        title: "Change the access mode",
        confirm: "Change mode",
        danger: true,
        body: (update) => [
            html`<fieldset>
                <legend>Mode of the whole cluster</legend>
                <div class="access-choices">${options(update)}</div>
            </fieldset>`,
            mode === current ? nothing : notice("warning", consequence(mode, accounts)),
        ],
        submit: async () => {
            if (mode === current) throw new Error("Choose another mode, or cancel.");
            await call("access/set-access-mode", { mode }).catch((failure) => {
                if (!(failure instanceof ApiError && failure.reason === "LAST_ADMINISTRATOR")) throw failure;
                throw new Error(
                    "No administrator could sign in afterwards. First create a user with a password and the role administrator.",
                );
            });
            toast(`${MODES[mode].title}.`);
            await refreshIdentity();
        },
    });
}

/** The banner that shows whether access control is enforced. */
class AccessMode extends View {
    static properties = { accounts: { attribute: false } };

    /** A caller without grants does not ask, because its own polls would be counted as denials. */
    #status = new Query(
        this,
        () => (identity.value?.grants.length ? identity.value.mode : undefined),
        (_, signal) => call("access/access-status", {}, { signal }),
        { everyMs: POLL_MS },
    );

    constructor() {
        super();
        /** @type {Accounts | undefined} */
        this.accounts = undefined;
    }

    render() {
        const mode = identity.value?.mode;
        if (!mode) return nothing;
        const enforced = mode === "ACCESS_MODE_ENFORCE";
        const refused = mode === "ACCESS_MODE_OFF" ? 0 : Number(this.#status.value?.refused ?? 0);
        return html`<section class="card access-banner ${enforced ? "ok" : "warning"}" aria-label="Access mode">
            ${icon(enforced ? "shield" : "warning")}
            <div>
                <h2>${MODES[mode].title}</h2>
                <p class="muted">
                    ${MODES[mode].hint}
                    ${refused ? `${count(refused, "request")} failed the check on this node since it started.` : nothing}
                </p>
            </div>
            ${mayAdminister() ? html`<button @click=${() => changeMode(mode, this.accounts)}>Change mode</button>` : nothing}
        </section>`;
    }
}

customElements.define("store-access-mode", AccessMode);
