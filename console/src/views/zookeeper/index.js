import { html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { ApiError, call } from "../../core/api.js";
import { loadStyles } from "../../core/element.js";
import { sentence } from "../../core/errors.js";
import { count, number, shellQuote, size } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href, navigate } from "../../core/router.js";
import { View } from "../../core/view.js";
import { icon } from "../../ui/icons.js";
import { copyButton, empty, loaded, notice, pageHeader, searchField, time } from "../../ui/parts.js";
import { cursorPager, table } from "../../ui/table.js";
import { aclCard, dataCard, statCard, typeBadge } from "./node.js";
import { canRead, grantedBelow, nameOf, pathHref, shorten, trailTo } from "./paths.js";

await loadStyles(new URL("zookeeper.css", import.meta.url).href);

const PAGE_SIZE = 50;

/** The ZooKeeper view, which is read-only. It shows the node that the URL names. */
export default class ZooKeeperView extends View {
    get #path() {
        return this.params.path || "/";
    }

    render() {
        return keyed(this.#path, html`<store-znode-page class="stack" .path=${this.#path}></store-znode-page>`);
    }

    updated() {
        this.showsPage(this.#path);
    }
}

/** One node with a page of its children. It polls, because the JSON API has no stream for the tree. */
class ZnodePage extends View {
    path = "/";

    #node = new Query(
        this,
        // A denied call would be written to the audit log.
        () =>
            canRead(this.namespace, this.path)
                ? { namespace: this.namespace, path: this.path, start: this.params.start, limit: PAGE_SIZE }
                : undefined,
        (request, signal) => call("znodes/get", request, { signal }),
        { everyMs: 2000, keep: true },
    );

    render() {
        const { path } = this;
        const node = this.#node.value?.node;
        const root = path === "/";
        return html`${pageHeader({
            title: root ? "ZooKeeper" : shorten(nameOf(path) || path),
            trail: root ? undefined : trailTo(path),
            badges: root ? nothing : html`${node ? typeBadge(node) : nothing}${copyButton(path, "Copy path")}`,
            actions: pathForm(path),
        })}
        ${this.#content()}`;
    }

    #content() {
        if (!canRead(this.namespace, this.path)) return this.#grantedPaths("You may not read this node");
        const { error } = this.#node;
        if (error instanceof ApiError && error.code === "UNIMPLEMENTED")
            return emptyCard({ icon: "tree", title: "The ZooKeeper adapter is disabled", text: sentence(error) });
        return loaded(this.#node, (response) => {
            const { node, tree_namespace } = response;
            if (tree_namespace !== this.namespace) return otherNamespace(tree_namespace, this.params.path);
            if (!node) {
                const text = "It appears here as soon as a client creates it.";
                return emptyCard({ icon: "tree", title: "This node does not exist", text });
            }
            if (!node.stat) {
                const text = "To read a node that world:anyone may not read, you need the action manage on its path.";
                return emptyCard({ icon: "lock", title: "The ACL of this node hides it", text });
            }
            // A new tree has only the child /zookeeper.
            if (this.path === "/" && node.stat.num_children === 1 && !node.data) return emptyTree(response.port);
            return html`${response.port ? nothing : notice("info", html`This member has no ZooKeeper port. ${ENABLE_PORT}`)}
            ${statCard(node.stat)} ${dataCard(node.data, this.params.as)}
            ${node.stat.num_children ? this.#children(response, node.stat.num_children) : nothing} ${aclCard(node.acl)}`;
        });
    }

    /**
     * @param {Api<"GetZnodeResponse">} response
     * @param {number} total
     */
    #children({ children, next_start, children_denied }, total) {
        if (children_denied) return this.#grantedPaths("You may not list the children");
        /** @type {(cell: (stat: Api<"ZnodeStatus">) => unknown) => (child: Api<"ZnodeInfo">) => unknown} */
        const ofStat = (cell) => (child) => (child.stat ? cell(child.stat) : "–");
        /** @type {import("../../ui/table.js").Column<Api<"ZnodeInfo">>[]} */
        const columns = [
            {
                label: "Name",
                class: "wide",
                cell: (child) =>
                    html`<a href=${pathHref(child.path)}>${shorten(nameOf(child.path))}</a> ${typeBadge(child)}`,
            },
            { label: "Children", class: "number", cell: ofStat((stat) => number(stat.num_children)) },
            { label: "Size", class: "number", cell: ofStat((stat) => size(stat.data_length)) },
            { label: "Modified", class: "number", cell: ofStat((stat) => time(stat.mtime_ms)) },
        ];
        return html`<section class="card" aria-label="Children">
            <div class="card-header">
                <h2>${count(total, "child", "children")}</h2>
                ${total > PAGE_SIZE || this.params.start ? searchField("Start at name", "start") : nothing}
            </div>
            ${children.length ? table("Children", columns, children, (child) => child.path) : empty({ icon: "tree", title: "No more children" })}
            ${cursorPager(next_start)}
        </section>`;
    }

    /** @param {string} title */
    #grantedPaths(title) {
        const paths = grantedBelow(this.namespace, this.path);
        if (paths.length === 0)
            return emptyCard({
                icon: "lock",
                title,
                text: "Permissions on keys apply to paths. For example, read on the prefix /app/ covers /app and all nodes below it.",
            });
        const columns = [
            {
                label: "Path",
                cell: (/** @type {string} */ path) => html`<a href=${pathHref(path)}>${shorten(path)}</a>`,
            },
        ];
        return html`<section class="card" aria-label="Your paths">
            <div class="card-header">
                <h2>Your paths</h2>
                <span class="muted">${title}, but your roles name these paths below it.</span>
            </div>
            ${table("Your paths", columns, paths, (path) => path)}
        </section>`;
    }
}

const ENABLE_PORT = html`To accept clients, set <code>zookeeper.listen</code> and restart the member.`;

/** @param {string} path */
function pathForm(path) {
    /** @param {SubmitEvent} event */
    const go = (event) => {
        event.preventDefault();
        const typed = String(new FormData(/** @type {HTMLFormElement} */ (event.target)).get("path"));
        navigate(pathHref(`/${typed.split("/").filter(Boolean).join("/")}`));
    };
    return html`<form class="row znode-path" @submit=${go}>
        <input name="path" aria-label="Path" autocapitalize="off" spellcheck="false" .value=${path} />
        <button>Go${icon("right")}</button>
    </form>`;
}

/** @param {Parameters<typeof empty>[0]} state */
function emptyCard(state) {
    return html`<div class="card">${empty(state)}</div>`;
}

/** @param {number} port 0 if the member has none */
function emptyTree(port) {
    if (!port) return emptyCard({ icon: "tree", title: "The ZooKeeper port is off", text: ENABLE_PORT });
    return emptyCard({
        icon: "tree",
        title: "No nodes yet",
        text: `Point a ZooKeeper client at port ${port} of this member. Its nodes appear here.`,
        command: `zkCli.sh -server ${shellQuote(`${location.hostname}:${port}`)} create /app hello`,
    });
}

/**
 * @param {string} ns the namespace of the tree; empty if the user has no permission there
 * @param {string | undefined} path
 */
function otherNamespace(ns, path) {
    return emptyCard({
        icon: "tree",
        title: "The tree is in another namespace",
        text: html`The setting <code>zookeeper.namespace</code> names it.
            ${ns ? nothing : "You have no permission on keys there."}`,
        action: ns ? html`<a class="button primary" href=${href("zookeeper", { ns, path })}>Open ${ns}</a>` : nothing,
    });
}

customElements.define("store-zookeeper", ZooKeeperView);
customElements.define("store-znode-page", ZnodePage);
