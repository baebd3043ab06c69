import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count, shellQuote } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { badge, empty, errorNotice, facts, loaded, notice, time } from "../../ui/parts.js";
import { pager, table } from "../../ui/table.js";
import { changeRule, endCanary } from "./actions.js";
import { EntryPart } from "./entry-part.js";
import { loadVersion, PROXY_GROUPS } from "./entry.js";
import { contentDiff, describeRule } from "./forms.js";
import { labelLines } from "./labels.js";

/** @typedef {Api<"ConfigReceipt">} Receipt */

/** In the order in which the table lists subscribers, so that problems come first. */
const STATUSES = /** @type {const} */ ([
    { tone: "error", label: "Failed" },
    { tone: "warning", label: "Pending" },
    { tone: "ok", label: "Up to date" },
]);

/** The active canary release, and the version that each subscriber runs. */
class RolloutTab extends EntryPart {
    /** Acknowledgements are not writes, so no stream reports them. */
    #status = new Query(
        this,
        () => ({ request: this.target, versions: [this.history.newest_version, this.history.gray] }),
        ({ request }, signal) => call("config/receipts", request, { signal }),
        { everyMs: 1000, keep: true },
    );

    #versions = new Query(
        this,
        () => this.history.gray && [this.history.gray.newest_version, this.history.gray.version],
        (pair, signal) => Promise.all(pair.map((version) => loadVersion(this.namespace, this.key, version, signal))),
    );

    render() {
        const { gray } = this.history;
        const hint =
            "No canary release is active. To start one, edit the entry and choose “Some subscribers first” when you publish.";
        return html`${errorNotice(this.failure)}
        ${gray ? this.#canary(gray) : this.writable ? html`<p class="muted">${hint}</p>` : nothing}
        ${loaded(this.#status, (status) => this.#subscribers(status))}`;
    }

    /** @param {Api<"ConfigGray">} canary */
    #canary(canary) {
        const rejected = canary.rejected_by;
        const actions = html`<div class="row">
            <button @click=${this.handler(() => changeRule(this.target, canary))}>Change rule</button>
            <button class="danger" @click=${this.handler(() => endCanary(this.target, canary, false))}>Abort</button>
            <button class="primary" @click=${this.handler(() => endCanary(this.target, canary, true))}>Promote</button>
        </div>`;
        return html`<section class="card">
            <div class="card-header">
                <h2>Canary release of version ${canary.version}</h2>
                ${this.writable ? actions : nothing}
            </div>
            <div class="card-body stack config-facts">
                ${rejected.length ? notice("error", `Rejected by ${rejected.join(", ")}. A rejection counts even after its subscriber has disconnected.`) : nothing}
                ${facts([
                    ["Started", time(canary.started_at_ms)],
                    ["Author", canary.author || this.#versions.value?.[1].author],
                    ["Reason", canary.comment || "–"],
                    [
                        "Rule",
                        describeRule(canary.rule).map((condition) => html`<span class="tag">${condition}</span> `),
                    ],
                    [
                        "Automatic abort",
                        canary.auto_abort ? `${canary.rejected_by.length} of ${canary.auto_abort} rejections` : "Off",
                    ],
                ])}
                ${loaded(this.#versions, ([stable, tested]) => contentDiff(stable.version === "0" ? "New entry" : `Changes to version ${stable.version}`, stable, tested, stable.version === "0"))}
            </div>
        </section>`;
    }

    /** @param {Api<"ConfigReceiptsResponse">} status */
    #subscribers({ receipts, silent_members: silent, gray_version: canary }) {
        const missing = silent.length
            ? notice(
                  "warning",
                  `Subscribers of these members are missing, because the members did not respond: ${silent.join(", ")}.`,
              )
            : nothing;
        if (receipts.length === 0)
            return html`${missing}
                <div class="card">${this.#none()}</div>`;
        const { rows, controls } = pager(receipts.toSorted((a, b) => statusOf(a) - statusOf(b)));
        const current = receipts.filter((receipt) => STATUSES[statusOf(receipt)].tone === "ok");
        const inCanary = current.filter((receipt) => receipt.running_version === canary).length;
        return html`${missing}
            <section class="card">
                <div class="card-header">
                    <h2>Subscribers</h2>
                    <div class="row">
                        <span role="status"
                            >${current.length} of ${receipts.length} up to
                            date${canary === "0" ? "" : `, ${inCanary} on the canary version`}</span
                        >
                        <progress
                            aria-label="Subscribers that are up to date"
                            max=${receipts.length}
                            value=${current.length}
                        ></progress>
                    </div>
                </div>
                ${subscriberTable(rows, canary)} ${controls}
            </section>`;
    }

    #none() {
        if (PROXY_GROUPS.includes(this.key.group)) {
            return empty({
                icon: "globe",
                title: "Proxies apply this entry",
                text: "The Services view lists the connected proxies, and what they have rejected.",
            });
        }
        return empty({
            icon: "activity",
            title: "No subscribers",
            text: "An application appears here while it subscribes to this entry with an instance id.",
            command: `store config watch ${shellQuote(this.path)} --as test-1 --namespace ${shellQuote(this.namespace)}`,
        });
    }
}

/**
 * An index into STATUSES.
 * @param {Receipt} receipt
 */
function statusOf({ failure, running_version: running, meant_version: target }) {
    if (failure === "needs restart to apply this version") {
        return 1;
    }
    return failure ? 0 : running === target || target === "0" ? 2 : 1;
}

/**
 * @param {Receipt[]} receipts
 * @param {string} canary the number of the canary version
 */
function subscriberTable(receipts, canary) {
    /** @param {string} number */
    const version = (number) =>
        number === "0"
            ? "–"
            : html`<span class="nowrap"
                  >Version ${number} ${number === canary ? badge("warning", "Canary") : nothing}</span
              >`;
    /** @param {Receipt} receipt */
    const status = (receipt) => {
        const { tone, label } = STATUSES[statusOf(receipt)];
        const waiting =
            receipt.received_version === receipt.meant_version
                ? `Has received version ${receipt.meant_version}, but cannot confirm that it runs it`
                : `Has not acknowledged version ${receipt.meant_version}`;
        const detail = receipt.failure || (tone === "warning" ? waiting : "");
        return html`${badge(tone, label)}${detail ? html`<br /><small>${detail}</small>` : nothing}`;
    };
    return table(
        count(receipts.length, "subscriber"),
        [
            {
                label: "Instance",
                cell: ({ instance }) => html`<strong>${instance?.id}</strong><br /><small>${instance?.address}</small>`,
            },
            {
                label: "Labels",
                cell: ({ instance }) =>
                    labelLines(instance?.labels ?? {}).map((label) => html`<span class="tag">${label}</span> `),
            },
            { label: "Running", cell: (receipt) => version(receipt.running_version) },
            { label: "Status", cell: status },
            { label: "Acknowledged", cell: (receipt) => time(receipt.acknowledged_at_ms) },
        ],
        receipts,
        // Two processes may subscribe with the same id.
        (receipt) => receipts.indexOf(receipt),
    );
}

customElements.define("store-config-rollout", RolloutTab);
