import { html } from "lit";
import { loadStyles } from "../../core/element.js";
import { ChangeWatch, LiveQuery } from "../../core/live.js";
import { href } from "../../core/router.js";
import { refreshIdentity } from "../../core/session.js";
import { number } from "../../core/format.js";
import { View } from "../../core/view.js";
import { loaded, pageHeader, tabs } from "../../ui/parts.js";
import { loadAccounts } from "./accounts.js";
import "./check.js";
import "./mode.js";
import { myAccess } from "./my-access.js";
import { emptyCard } from "./parts.js";
import "./quotas.js";
import { roleList, rolePage } from "./roles.js";
import { tokenList, tokenPage } from "./tokens.js";
import { userList, userPage } from "./users.js";

await loadStyles(new URL("access.css", import.meta.url).href);

/** The tabs that need the permission to read access control. `param` is the URL's parameter for the page of one item. */
const ACCOUNT_TABS = /** @type {const} */ ([
    { tab: "users", label: "Users", list: userList, param: "user", page: userPage },
    { tab: "roles", label: "Roles", list: roleList, param: "role", page: rolePage },
    { tab: "tokens", label: "Tokens", list: tokenList, param: "token", page: tokenPage },
]);
const OTHER_TABS = [
    { tab: "quotas", label: "Quotas" },
    { tab: "check", label: "Check access" },
    { tab: "me", label: "My access" },
];

/** The Access view. It keeps the users, roles and tokens current, and shows the tab or the page that the URL names. */
export default class AccessView extends View {
    /** Each page loads anew, so that the page of an item that was just created does not report it as missing. */
    #accounts = new LiveQuery(
        this,
        () => (this.#mayRead ? this.#place() : undefined),
        (_, signal) => loadAccounts(signal),
    );
    #shownPlace = this.#place();

    constructor() {
        super();
        const reload = () => {
            this.#accounts.changed();
            // The shell polls the identity too, and reports a failure.
            refreshIdentity().catch(() => undefined);
        };
        new ChangeWatch(this, () => (this.#mayRead ? "" : undefined), reload, "EVENT_KIND_ACCESS");
    }

    get #mayRead() {
        return this.can("read", "access");
    }

    #place() {
        return JSON.stringify(ACCOUNT_TABS.map(({ param }) => this.params[param]));
    }

    render() {
        const item = ACCOUNT_TABS.find(({ param }) => this.params[param]);
        if (item && this.#mayRead) {
            return loaded(this.#accounts, (accounts) => item.page(accounts, this.params[item.param] ?? ""));
        }
        const named = item ?? [...ACCOUNT_TABS, ...OTHER_TABS].find(({ tab }) => tab === this.params.tab);
        const current = named?.tab ?? (this.#mayRead ? "users" : "me");
        const accounts = this.#accounts.value;
        const counted = ACCOUNT_TABS.map(({ tab, label }) => ({
            tab,
            label,
            count: accounts && number(accounts[tab].length),
        }));
        const links = [...(this.#mayRead ? counted : []), ...OTHER_TABS].map(({ tab, ...link }) => ({
            ...link,
            href: href("access", { tab }),
            current: tab === current,
        }));
        return html`${pageHeader({ title: "Access", description: "All namespaces share the same users, roles and tokens." })}
            <store-access-mode .accounts=${accounts}></store-access-mode>
            ${tabs("Access", links)} ${this.#content(current)}`;
    }

    /** @param {string} current */
    #content(current) {
        const accounts = this.#accounts.value;
        if (current === "quotas") return html`<store-quotas class="stack"></store-quotas>`;
        if (current === "check") return html`<store-access-check .accounts=${accounts}></store-access-check>`;
        const list = ACCOUNT_TABS.find(({ tab }) => tab === current)?.list;
        if (!list) return myAccess();
        if (this.#mayRead) return loaded(this.#accounts, list);
        return emptyCard({
            icon: "shield",
            title: `You may not view ${current}`,
            text: "Ask an administrator for a role that may read access control.",
        });
    }

    /** After a move to another page, the keyboard and a screen reader continue at its top. */
    updated() {
        if (this.#shownPlace === this.#place()) return;
        this.#shownPlace = this.#place();
        this.closest("main")?.focus({ preventScroll: true });
        scrollTo(0, 0);
    }
}

customElements.define("store-access", AccessView);
