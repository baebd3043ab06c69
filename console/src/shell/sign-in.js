import { html, nothing } from "lit";
import { expired, maySendCredentials, rejection } from "../core/api.js";
import { sentence } from "../core/errors.js";
import { Component } from "../core/element.js";
import { finishAfterReturn, hasReturned, listProviders, signInAt } from "../core/oidc.js";
import { renewalFailure } from "../core/renewal.js";
import { authenticate, identity, signIn, signOutWarning } from "../core/session.js";
import { hasDrafts } from "../core/unsaved.js";
import { openDialog } from "../ui/dialog.js";
import { errorNotice, field, notice, segmented } from "../ui/parts.js";
import { confirmSignOut } from "./sign-out.js";

/**
 * The sign-in dialog. It opens above the current view, so text that the user was editing stays. It fires `close` after a
 * sign-in, or when the user dismisses it.
 */
class SignIn extends Component {
    static properties = {
        optional: { type: Boolean },
        method: { state: true },
        error: { state: true },
        busy: { state: true },
        providers: { state: true },
        hint: { state: true },
    };

    constructor() {
        super();
        this.optional = false;
        this.method = "password";
        /** @type {unknown} */
        this.error = undefined;
        this.busy = false;
        /** @type {string[]} */
        this.providers = [];
        /** @type {unknown} */
        this.hint = undefined;
    }

    async firstUpdated() {
        this.querySelector("dialog")?.showModal();
        if (hasReturned()) void this.#signInWith(() => this.#afterReturn());
        this.providers = await listProviders();
    }

    async #afterReturn() {
        const credential = await finishAfterReturn();
        if (!credential) this.hint = "The sign-in continues in the tab where you started it. You can close this tab.";
        return credential;
    }

    /**
     * Leaving the page would lose the edits and requests that are waiting, so the provider then opens in a new tab.
     * @param {string} provider
     */
    async #signInAt(provider) {
        this.error = undefined;
        /** @param {string} url */
        const opened = (url) =>
            (this.hint = html`Continue in the new tab. If none has opened,
                <a href=${url} target="_blank" rel="noreferrer">open ${provider}</a>.`);
        try {
            const credential = await signInAt(
                provider,
                hasDrafts() || (expired.value && identity.value) ? opened : undefined,
            );
            if (credential) await this.#signInWith(async () => credential);
        } catch (failure) {
            this.error = failure;
        }
        this.hint = undefined;
    }

    /** @param {Event} event */
    #dismissed(event) {
        if (this.optional) this.dispatchEvent(new Event("close"));
        else if (this.isConnected) /** @type {HTMLDialogElement} */ (event.target).showModal();
    }

    /** @param {SubmitEvent} event */
    async #submit(event) {
        event.preventDefault();
        if (this.busy) return;
        const values = new FormData(/** @type {HTMLFormElement} */ (event.target));
        const [user, password, bearer] = ["user", "password", "token"].map((name) => String(values.get(name)));
        await this.#signInWith(async () =>
            this.method === "token" ? { token: bearer.trim() } : { user: user.trim(), password },
        );
    }

    /** @param {() => Promise<Parameters<typeof authenticate>[0] | undefined>} obtain */
    async #signInWith(obtain) {
        this.busy = true;
        this.error = undefined;
        try {
            const credential = await obtain();
            const login = credential && (await authenticate(credential));
            const discard = login && (await shouldDiscard(login.caller.principal));
            if (login && discard !== undefined) {
                signIn(login, discard);
                this.dispatchEvent(new Event("close"));
            }
        } catch (failure) {
            this.error = failure;
        }
        this.busy = false;
    }

    render() {
        const methods = { password: "Password", token: "Token" };
        return html`<dialog class="sign-in" aria-labelledby="sign-in-title" @close=${this.#dismissed}>
            <form @submit=${this.#submit}>
                <img src="favicon.svg" alt="" width="40" height="40" />
                <h2 id="sign-in-title">Sign in to Store</h2>
                <div class="stack">
                    ${expired.value ? notice("warning", `${sentence(rejection)} Sign in again to continue where you were.`) : nothing}
                    ${expired.value ? errorNotice(renewalFailure()) : nothing}
                    ${signOutWarning ? notice("warning", signOutWarning) : nothing}
                    ${isSecureContext ? nothing : plaintextChoice()}
                    ${this.providers.map((name) => html`<button type="button" class="primary" @click=${() => this.#signInAt(name)}>Sign in with ${name}</button>`)}
                    ${this.hint ? notice("info", this.hint) : nothing}
                    ${this.providers.length ? html`<p class="alternative">or</p>` : nothing}
                    ${segmented("Sign in with", methods, this.method, (method) => (this.method = method))}
                    ${this.method === "token" ? this.#tokenField() : this.#passwordFields()} ${errorNotice(this.error)}
                </div>
                <div class="dialog-actions">
                    ${this.optional ? html`<button type="button" @click=${() => this.querySelector("dialog")?.close()}>Cancel</button>` : nothing}
                    ${expired.value ? html`<button type="button" @click=${confirmSignOut}>Sign out</button>` : nothing}
                    <button class=${this.providers.length ? "" : "primary"} aria-disabled=${this.busy}>Sign in</button>
                </div>
            </form>
        </dialog>`;
    }

    #passwordFields() {
        const principal = identity.value?.principal ?? "";
        const user = expired.value && !/^(token|idp):/.test(principal) ? principal : "";
        return html`${field("User", html`<input name="user" required autofocus autocomplete="username" autocapitalize="off" maxlength="255" value=${user} />`)}
        ${field("Password", html`<input name="password" type="password" required autocomplete="current-password" maxlength="1024" />`)}`;
    }

    #tokenField() {
        const input = html`<input
            name="token"
            type="password"
            required
            autocomplete="off"
            maxlength="16384"
            pattern="\\s*[!-~]+\\s*"
            title="A token has only ASCII letters, digits and punctuation."
        />`;
        return field(
            "Token",
            input,
            html`A token from <code>store token create</code>, or a JWT from your identity provider.`,
        );
    }
}

function plaintextChoice() {
    /** @param {Event} event */
    const choose = (event) => (maySendCredentials.value = /** @type {HTMLInputElement} */ (event.target).checked);
    return html`${notice("warning", "This connection is not encrypted, so others on the network could read your credential. Open the console over HTTPS.")}
        <label class="check"
            ><input type="checkbox" .checked=${maySendCredentials.value} @change=${choose} />Allow insecure plaintext in
            this tab</label
        >`;
}

/**
 * Whether to clear the tab for a user. A renewed token has a new name, so only the user knows if the drafts are theirs.
 * @param {string} principal
 * @returns {Promise<boolean | undefined>} undefined if the user cancelled
 */
async function shouldDiscard(principal) {
    const previous = identity.value?.principal;
    if (previous === principal) return false;
    if (!hasDrafts()) return expired.value && previous !== undefined;
    return openDialog({
        title: "Keep the drafts in this tab?",
        local: true,
        body: () =>
            html`<p>
                    This tab has unsaved edits by <strong>${previous ?? "an earlier login"}</strong>. You are signing in
                    as <strong>${principal}</strong>. Drafts of secrets are discarded in either case.
                </p>
                <label class="check"><input type="radio" name="drafts" value="keep" checked />Keep the drafts</label>
                <label class="check"><input type="radio" name="drafts" value="discard" />Discard the drafts</label>`,
        confirm: "Continue",
        submit: async (values) => values.get("drafts") === "discard",
    });
}

customElements.define("store-sign-in", SignIn);
