// The dialogs that set and remove quotas. Each write names the quota that it replaces, so it cannot undo a concurrent one.
import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { call } from "../../core/api.js";
import { number, size } from "../../core/format.js";
import { route } from "../../core/router.js";
import { openDialog } from "../../ui/dialog.js";
import { field, inputValue, notice } from "../../ui/parts.js";
import { toast } from "../../ui/toast.js";
import { selectField } from "./parts.js";

/** @typedef {{name: keyof Api<"Quota">, label: string, format: typeof number, perNode?: boolean}} Limit */

/** @type {Limit[]} */
export const LIMITS = [
    { name: "bytes", label: "Size", format: size },
    { name: "keys", label: "Keys", format: number },
    { name: "leases", label: "Leases", format: number },
    { name: "watches", label: "Watches", format: number, perNode: true },
    { name: "changes_per_second", label: "Writes/s", format: number, perNode: true },
];

/** @type {Api<"Quota">} */
const UNLIMITED = { keys: "0", bytes: "0", leases: "0", watches: "0", changes_per_second: "0" };
const UNITS = { 1: "bytes", [2 ** 10]: "KiB", [2 ** 20]: "MiB", [2 ** 30]: "GiB" };

/** @param {Api<"Quota">} quota */
function quotaText(quota) {
    const limits = LIMITS.filter(({ name }) => quota[name] !== "0");
    return (
        limits.map(({ name, label, format }) => `${label.toLowerCase()} ${format(quota[name])}`).join("; ") ||
        "no limits"
    );
}

/** The fields of a quota, and the quota on which the edit is based. */
class QuotaForm {
    #used;
    #base;
    #texts = { ...UNLIMITED };
    #unit = "1";

    /** @param {Api<"NamespaceUse">} [use] */
    constructor(use) {
        this.#used = use?.used;
        this.#base = use?.quota ?? UNLIMITED;
        this.#fill(this.#base);
    }

    /**
     * Shows the size in the largest unit that needs no rounding.
     * @param {Api<"Quota">} quota
     */
    #fill(quota) {
        this.#unit = Object.keys(UNITS).findLast((unit) => BigInt(quota.bytes) % BigInt(unit) === 0n) ?? "1";
        const scaled = { ...quota, bytes: String(BigInt(quota.bytes) / BigInt(this.#unit)) };
        for (const { name } of LIMITS) this.#texts[name] = scaled[name] === "0" ? "" : scaled[name];
    }

    /** The quota in the fields. The browser does not submit the form while a field is not a whole number. */
    #draft() {
        const quota = { ...UNLIMITED };
        for (const { name } of LIMITS) {
            if (/^\d+$/.test(this.#texts[name]))
                quota[name] = String(BigInt(this.#texts[name]) * BigInt(name === "bytes" ? this.#unit : 1));
        }
        return quota;
    }

    /** @param {() => void} update */
    render(update) {
        const [bytes, ...others] = LIMITS.map(({ name, label, format }) => {
            /** @param {Event} event */
            const change = (event) => {
                this.#texts[name] = inputValue(event);
                update();
            };
            const input = html`<input
                inputmode="numeric"
                pattern="[0-9]*"
                title="A whole number"
                maxlength="19"
                placeholder="No limit"
                .value=${live(this.#texts[name])}
                @input=${change}
            />`;
            return field(label, input, this.#used && `${format(this.#used[name])} in use`);
        });
        const unit = selectField("Unit", UNITS, this.#unit, (value) => {
            this.#unit = value;
            update();
        });
        const draft = this.#draft();
        const reached = LIMITS.filter(
            ({ name }) => draft[name] !== "0" && Number(this.#used?.[name]) >= Number(draft[name]),
        );
        return [
            html`<div class="access-fields">${bytes}${unit}${others}</div>`,
            html`<p class="muted">Over quota, requests that add usage fail. No data is deleted.</p>`,
            reached.length
                ? notice(
                      "warning",
                      `The namespace has already reached the limit on ${reached.map(({ label }) => label.toLowerCase()).join(", ")}.`,
                  )
                : nothing,
        ];
    }

    /**
     * Saves the quota. After a conflict, the fields that the user did not edit take the other writer's values.
     * @param {string} namespace
     */
    async save(namespace) {
        const quota = this.#draft();
        if (LIMITS.every(({ name }) => quota[name] === "0")) throw new Error("Enter at least one limit.");
        const { conflict } = await call("quotas/set-quota", { namespace, quota, expected: this.#base });
        if (!conflict) return toast(`Saved the quota of ${namespace}.`);
        for (const { name } of LIMITS) if (quota[name] === this.#base[name]) quota[name] = conflict[name];
        this.#base = conflict;
        this.#fill(quota);
        throw new Error(
            `Nothing was saved, because ${namespace} now has another quota (${quotaText(conflict)}). The form combines it with your changes. Review it and save again.`,
        );
    }
}

/** @param {Api<"NamespaceUse">} [use] omitted to ask for the namespace */
export function editQuota(use) {
    const form = new QuotaForm(use);
    const namespace = html`<input
        name="namespace"
        required
        pattern="[a-z0-9][a-z0-9\\-]*"
        title="Lowercase letters, digits and -"
        maxlength="63"
        autocapitalize="off"
        value=${route.value.namespace}
    />`;
    return openDialog({
        title: use ? `Quota of ${use.namespace}` : "New quota",
        confirm: "Save quota",
        body: (update) => [use ? nothing : field("Namespace", namespace), form.render(update)],
        submit: (values) => form.save(use?.namespace ?? String(values.get("namespace"))),
    });
}

/** @param {Api<"NamespaceUse">} use */
export function removeQuota({ namespace, quota }) {
    let expected = quota ?? UNLIMITED;
    return openDialog({
        title: `Remove the quota of ${namespace}?`,
        confirm: "Remove quota",
        danger: true,
        body: () => [
            html`<p>The namespace can then use up resources that other namespaces need. Its data is kept.</p>`,
            html`<p>Current quota: <strong>${quotaText(expected)}</strong></p>`,
        ],
        submit: async () => {
            const { conflict } = await call("quotas/set-quota", { namespace, expected });
            if (!conflict) return toast(`Removed the quota of ${namespace}.`);
            expected = conflict;
            throw new Error(
                "Nothing was removed, because the quota was changed meanwhile. Review it and confirm again.",
            );
        },
    });
}
