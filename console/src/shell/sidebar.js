import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { call, token } from "../core/api.js";
import { Query } from "../core/query.js";
import { href, navigate, route } from "../core/router.js";
import { hasPermissions, identity } from "../core/session.js";
import { View } from "../core/view.js";
import { openDialog } from "../ui/dialog.js";
import { icon } from "../ui/icons.js";
import { field, inputValue } from "../ui/parts.js";
import { visibleSections } from "./sections.js";
import { confirmSignOut } from "./sign-out.js";
import { theme, toggleTheme } from "./theme.js";

/** The value of the option that asks for a namespace. No namespace has this name. */
const OTHER = "…";

/** The navigation, the namespace picker and the user. On a narrow screen it is a bar with a menu. It fires `sign-in`. */
class Sidebar extends View {
    static properties = { open: { state: true } };

    #namespaces = new Query(
        this,
        // Without any permission the call would be denied, and each denial is written to the audit log.
        () => (hasPermissions() ? identity.value?.grants : undefined),
        (_, signal) => call("namespaces/list", {}, { signal }),
        { everyMs: 60_000 },
    );

    constructor() {
        super();
        this.open = false;
        this.observe(theme);
    }

    /** @param {Event} event */
    async #selectNamespace(event) {
        /** @type {string | undefined} */
        let ns = inputValue(event);
        if (ns === OTHER) {
            this.requestUpdate();
            const input = html`<input name="ns" required pattern="[a-z0-9][a-z0-9\\-]{0,62}" autocapitalize="off" />`;
            ns = await openDialog({
                title: "Open a namespace",
                body: () =>
                    field(
                        "Name",
                        input,
                        "1 to 63 lowercase letters, digits and hyphens. A namespace exists as soon as it holds something.",
                    ),
                confirm: "Open",
                local: true,
                submit: async (values) => String(values.get("ns")),
            });
        }
        if (ns) navigate(href(route.value.view, { ns }));
    }

    render() {
        return html`<header class="sidebar ${this.open ? "open" : ""}">
            <div class="brand">
                <a href=${href("")}><img src="favicon.svg" alt="" width="28" height="28" />Store</a>
                <span class="tag truncate" title="Namespace">${this.namespace}</span>
                <button
                    class="ghost menu-button"
                    aria-label="Menu"
                    aria-expanded=${this.open}
                    @click=${() => (this.open = !this.open)}
                >
                    ${icon(this.open ? "close" : "menu")}
                </button>
            </div>
            ${this.#namespacePicker()}
            <nav aria-label="Main" @click=${() => (this.open = false)}>
                ${visibleSections().map(
                    (section) =>
                        html`<a
                            href=${href(section.view)}
                            aria-current=${section.view === route.value.view ? "page" : "false"}
                            >${icon(section.icon)}${section.label}</a
                        >`,
                )}
            </nav>
            <div class="sidebar-footer">
                <button class="ghost" @click=${toggleTheme}>
                    ${icon("contrast")}${theme.value === "dark" ? "Light theme" : "Dark theme"}
                </button>
                ${this.#user()}
            </div>
        </header>`;
    }

    #namespacePicker() {
        const names = [...new Set(["default", this.namespace, ...(this.#namespaces.value?.namespaces ?? [])])].sort();
        return html`<label class="namespace">
            <span>Namespace</span>
            <select aria-label="Namespace" @change=${this.#selectNamespace} @focus=${() => this.#namespaces.refresh()}>
                ${names.map((name) => html`<option value=${name} .selected=${live(name === this.namespace)}>${name}</option>`)}
                <option value=${OTHER}>Other…</option>
            </select>
        </label>`;
    }

    #user() {
        const caller = identity.value;
        if (!caller) return nothing;
        const detail =
            caller.mode === "ACCESS_MODE_OFF" ? "Access control is off" : caller.roles.join(", ") || "No roles";
        const action = token.value
            ? html`<button class="ghost" @click=${confirmSignOut}>${icon("exit")}Sign out</button>`
            : html`<button class="ghost" @click=${() => this.dispatchEvent(new Event("sign-in"))}>
                  ${icon("user")}Sign in
              </button>`;
        return html`${action}
            <div class="account"><strong>${caller.principal}</strong><small>${detail}</small></div>`;
    }
}

customElements.define("store-sidebar", Sidebar);
