import { html } from "lit";
import { number } from "../../core/format.js";
import { ChangeWatch, LiveQuery } from "../../core/live.js";
import { href } from "../../core/router.js";
import { View } from "../../core/view.js";
import { empty, loaded, pageHeader, searchField } from "../../ui/parts.js";
import { cursorPager, pager, table } from "../../ui/table.js";
import { scanKeys } from "../keys/key-locks.js";
import { keyHref, keyText, parseKey, shortKey } from "../keys/names.js";
import { sectionTabs } from "./parts.js";

/** @type {import("../../ui/table.js").Column<Awaited<ReturnType<typeof scanKeys>>["locks"][number]>[]} */
const COLUMNS = [
    { label: "Name", cell: ({ name, key }) => html`<a href=${keyHref(key)}>${shortKey(name || key)}</a>` },
    { label: "API", cell: ({ api }) => api },
    {
        label: "Holder's lease",
        cell: ({ lease }) => html`<a class="mono" href=${href("keys", { lease })}>${lease}</a>`,
    },
    { label: "Waiting", class: "number", cell: ({ api, waiters }) => (api === "etcd" ? number(waiters) : "–") },
];

/** The locks of Consul and etcd clients. It also polls, because the expiry of a Consul session causes no event for its keys. */
class KeyLockList extends View {
    #scan = new LiveQuery(
        this,
        () => ({ namespace: this.namespace, prefix: parseKey(this.params.q), start: parseKey(this.params.start) }),
        scanKeys,
        { keep: true, everyMs: 15_000 },
    );

    constructor() {
        super();
        new ChangeWatch(
            this,
            () => parseKey(this.params.q),
            () => this.#scan.changed(),
        );
    }

    render() {
        return html`${pageHeader({ title: "Locks and elections", description: "The locks that Consul and etcd clients hold through keys." })}
            ${sectionTabs("keys")}
            <section class="card" aria-label="Listing">
                <div class="card-header">${searchField("Filter by name prefix", "q", { start: undefined })}</div>
                ${loaded(this.#scan, ({ locks, next }) => {
                    const { rows, controls } = pager(locks);
                    return [
                        rows.length
                            ? table("Locks", COLUMNS, rows, (lock) => lock.api + lock.name)
                            : empty({ icon: "lock", title: "No locks found" }),
                        controls,
                        cursorPager(keyText(next), next && "Choose Next to search the following keys."),
                    ];
                })}
            </section>`;
    }
}

customElements.define("store-key-lock-list", KeyLockList);
