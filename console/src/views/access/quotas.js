import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { Query } from "../../core/query.js";
import { hrefWith, navigate } from "../../core/router.js";
import { shellQuote } from "../../core/format.js";
import { View } from "../../core/view.js";
import { badge, loaded, segmented } from "../../ui/parts.js";
import { actionColumn, adminButton, listCard } from "./parts.js";
import { editQuota, LIMITS, removeQuota } from "./quota-dialogs.js";

const POLL_MS = 2000;
const WARNING_SHARE = 0.8;

/** @typedef {import("./quota-dialogs.js").Limit} Limit */

/**
 * @param {Api<"NamespaceUse">} use
 * @param {Limit} limit
 */
function share({ quota, used }, { name }) {
    return Number(quota?.[name]) ? Number(used?.[name]) / Number(quota?.[name]) : 0;
}

/**
 * @param {Api<"NamespaceUse">} use
 * @param {Limit} limit
 */
function usage(use, limit) {
    if (!use.quota && limit.perNode) return html`<span class="muted">Not counted</span>`;
    const maximum = Number(use.quota?.[limit.name] ?? 0);
    const filled = share(use, limit);
    const tone = filled >= 1 ? "error" : filled >= WARNING_SHARE ? "warning" : "info";
    return html`<div class="access-usage ${tone}">
        <strong>${limit.format(use.used?.[limit.name] ?? 0)}</strong>
        <span class=${maximum ? "limited" : ""} .style=${`--share: ${filled}`}></span>
        <small>${maximum ? `of ${limit.format(maximum)}` : "No limit"}</small>
    </div>`;
}

/** @param {Api<"NamespaceUse">} use */
function namespaceCell(use) {
    const fullest = Math.max(...LIMITS.map((limit) => share(use, limit)));
    const state =
        fullest >= 1
            ? badge("error", "Limit reached")
            : fullest >= WARNING_SHARE
              ? badge("warning", "Near a limit")
              : nothing;
    return html`<div class="row"><strong>${use.namespace}</strong> ${state}</div>`;
}

/** @type {(request: ApiRequest<"quotas/list-quotas">, signal: AbortSignal) => Promise<Api<"NamespaceUse">[]>} */
const loadUsage = async (request, signal) => (await call("quotas/list-quotas", request, { signal })).namespaces;

/** The quotas of the namespaces that the user may see, with their usage. */
class Quotas extends View {
    #limited = new Query(this, () => (this.params.all ? undefined : {}), loadUsage, { everyMs: POLL_MS, keep: true });
    /** This list is not polled, because the node scans the keys of every namespace that has no quota. */
    #all = new Query(this, () => (this.params.all ? { all: true } : undefined), loadUsage);

    render() {
        const query = this.params.all ? this.#all : this.#limited;
        const refresh = () => query.refresh();
        const filter = segmented(
            "Namespaces",
            { limited: "With a quota", all: "All" },
            this.params.all ? "all" : "limited",
            (value) => navigate(hrefWith({ all: value === "all", page: undefined })),
        );
        /** @param {Api<"NamespaceUse">[]} items */
        const list = (items) =>
            listCard({
                label: "Quotas",
                items,
                terms: (use) => [use.namespace],
                actions: [filter, adminButton("New quota", "plus", () => editQuota().then(refresh), "primary")],
                columns: [
                    { label: "Namespace", cell: namespaceCell },
                    ...LIMITS.map((limit) => ({
                        label: limit.label,
                        class: "access-limit",
                        cell: (/** @type {Api<"NamespaceUse">} */ use) => usage(use, limit),
                    })),
                    actionColumn(
                        (use) => `the quota of ${use.namespace}`,
                        (use) => editQuota(use).then(refresh),
                        (use) => removeQuota(use).then(refresh),
                        (use) => use.quota,
                    ),
                ],
                first: {
                    icon: "overview",
                    title: "No quotas yet",
                    text: "A quota keeps one namespace from using up the resources of the others.",
                    command: `store namespace quota ${shellQuote(this.namespace)} --keys 100000 --bytes 1GiB`,
                },
            });
        return html`${loaded({ value: query.value ?? this.#limited.value, error: query.error }, list)}
            <small
                >Keys include the records of services, configuration and locks. Watches and writes are counted on each
                node.</small
            >`;
    }
}

customElements.define("store-quotas", Quotas);
