import { html, nothing } from "lit";
import { call, expired, leaderless, online, proxyRefused, token } from "../core/api.js";
import { sentence } from "../core/errors.js";
import { relativeTime } from "../core/format.js";
import { stalled } from "../core/freshness.js";
import { hasReturned } from "../core/oidc.js";
import { Query } from "../core/query.js";
import { href, route } from "../core/router.js";
import { hasPermissions, identity, refreshIdentity, signOutWarning } from "../core/session.js";
import { View } from "../core/view.js";
import { empty, errorNotice, loaded, notice, pageHeader } from "../ui/parts.js";
import { openReadableNamespace } from "./home.js";
import "./new-tabs.js";
import { SECTIONS } from "./sections.js";
import "./sidebar.js";
import "./sign-in.js";

const REFRESH_MS = 10_000;
const LEADER_CHECK_MS = 5000;

/** The root element. It shows the view that the URL names, and asks the user to sign in when that is necessary. */
class App extends View {
    static properties = { signingIn: { state: true } };

    /** Polling also notices an expired login, and a node that has come back. */
    #identity = new Query(this, () => online.value || "offline", refreshIdentity, { everyMs: REFRESH_MS });
    /** The view waits for this, so that it sends no request that would be denied. */
    #home = new Query(
        this,
        () => identity.value && [identity.value.principal, hasPermissions()],
        async () => {
            const { principal } = identity.value ?? {};
            // The query also runs when the node comes back, and must then leave the user's own choice alone.
            if (principal !== this.#started) await openReadableNamespace().catch(() => {});
            if (hasPermissions()) this.#started = principal;
            return true;
        },
    );
    /** @type {string | undefined} the user for whom a namespace has been chosen */
    #started;
    #module = new Query(
        this,
        () => route.value.view,
        async (view) => SECTIONS.find((section) => section.view === view)?.load(),
    );
    /** @type {{key: string, element: HTMLElement} | undefined} */
    #current;

    constructor() {
        super();
        this.signingIn = hasReturned() || Boolean(signOutWarning);
        this.observe(online, expired, leaderless, proxyRefused, stalled);
        new Query(this, () => (identity.value && hasPermissions()) || undefined, checkLeader, {
            everyMs: LEADER_CHECK_MS,
        });

        setInterval(refreshTimes, REFRESH_MS);
        // A browser does not repeat a failed import, so the view needs a new page once the node is back.
        online.subscribe((reachable) => reachable && this.#module.error && location.reload());
    }

    /** @param {Event} event */
    #skipToContent(event) {
        event.preventDefault();
        this.querySelector("main")?.focus();
    }

    render() {
        const caller = identity.value;
        const lockedOut = !hasPermissions() && !token.value;
        const required = lockedOut || expired.value;
        return html`<a class="skip-link" href="#main" @click=${this.#skipToContent}>Skip to content</a>
            <store-sidebar @sign-in=${() => (this.signingIn = true)}></store-sidebar>
            <main id="main" tabindex="-1">
                <div class="connection" role="status">${connectionNotice()}</div>
                ${lockedOut ? nothing : loaded({ value: caller, error: caller ? undefined : this.#identity.error }, () => this.#view())}
            </main>
            ${required || this.signingIn ? html`<store-sign-in ?optional=${!required} @close=${() => (this.signingIn = false)}></store-sign-in>` : nothing}`;
    }

    #view() {
        // Without permissions, a user can still change their password in the view "access".
        if (!hasPermissions() && route.value.view !== "access") return noPermissions();
        const { view, namespace } = route.value;
        if (!SECTIONS.some((section) => section.view === view)) {
            const action = html`<a class="button" href=${href("")}>Go to the overview</a>`;
            return html`${pageHeader({ title: "Page not found" })}${empty({ icon: "search", title: "No view has this address", action })}`;
        }
        if (this.#module.error) return errorNotice("This view could not be loaded. Reload the page.");
        return loaded({ value: this.#home.value ? this.#module.value : undefined, error: undefined }, (module) => {
            const key = JSON.stringify([view, namespace, identity.value?.principal]);
            if (this.#current?.key !== key) {
                // After a change of view, the keyboard and a screen reader continue at its content.
                if (this.#current && document.activeElement?.tagName !== "SELECT")
                    this.querySelector("main")?.focus({ preventScroll: true });
                this.#current = { key, element: new module.default() };
                this.#current.element.classList.add("view");
                scrollTo(0, 0);
            }
            return this.#current.element;
        });
    }
}

/** A node without a leader keeps its streams open, so a page that only watches would not notice. */
async function checkLeader() {
    leaderless.value = !(await call("maintenance/status", {})).leader;
}

function noPermissions() {
    const text = html`You are signed in as <strong>${identity.value?.principal}</strong>, which has no role with a
        permission. Ask an administrator for one, and then sign in again.`;
    return html`${pageHeader({ title: "No access" })}${empty({ icon: "user", title: "You have no permissions", text })}`;
}

function connectionNotice() {
    if (proxyRefused.value)
        return notice(
            "warning",
            html`A reverse proxy refuses this page's requests, so it may be out of date.
                <a href="./" target="_blank">Sign in to the proxy in a new tab</a>, and then continue here.`,
        );
    if (!online.value)
        return notice("warning", "The node is not responding, so this page may be out of date. Reconnecting…");
    if (leaderless.value)
        return notice(
            "warning",
            "This node has no leader. The page shows the node's own data, which may be out of date, and changes will fail.",
        );
    if (stalled.value.size === 0) return nothing;
    const cause = [...stalled.value.values()].find(Boolean);
    return notice(
        "warning",
        `Live updates have stopped, so this page may be out of date. ${cause ? sentence(cause) : "Reconnecting…"}`,
    );
}

function refreshTimes() {
    for (const element of document.querySelectorAll("time")) {
        if ("relative" in element.dataset) element.textContent = relativeTime(Date.parse(element.dateTime));
    }
}

customElements.define("store-app", App);
