// The dialogs that grant leases, and attach keys to them.
import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { openDialog } from "../../ui/dialog.js";
import { field, inputValue, notice } from "../../ui/parts.js";
import { toast } from "../../ui/toast.js";
import { keyName, parseKey, shortKey } from "./names.js";

const UNITS_MS = { seconds: 1000, minutes: 60_000, hours: 3_600_000, days: 86_400_000 };
const CHOICES = { new: "A new lease", existing: "An existing lease", none: "No lease" };

function ttlFields() {
    const units = Object.keys(UNITS_MS).map((unit) => html`<option ?selected=${unit === "minutes"}>${unit}</option>`);
    return html`<div class="lease-ttl">
        ${field("Time to live", html`<input name="ttl" type="number" min="1" step="1" value="10" required />`)}
        ${field(
            "Unit",
            html`<select name="unit">
                ${units}
            </select>`,
        )}
    </div>`;
}

/**
 * @param {string} namespace
 * @param {FormData} values those of `ttlFields`
 */
async function grant(namespace, values) {
    const ttl = Number(values.get("ttl")) * UNITS_MS[/** @type {keyof typeof UNITS_MS} */ (values.get("unit"))];
    if (ttl > 365 * UNITS_MS.days) throw new Error("The time to live is too long. Choose at most 365 days.");
    return (await call("lease/grant", { namespace, ttl_ms: String(ttl) })).lease_id;
}

/**
 * Changes only the lease of a key, so a concurrent write of its value is not lost.
 * @param {string} namespace
 * @param {string} key
 * @param {string} leaseId "0" detaches the key
 */
async function attach(namespace, key, leaseId) {
    await call("kv/put", { namespace, put: { key: btoa(key), keep_value: true, lease_id: leaseId } });
    toast(
        leaseId === "0"
            ? `Detached ${shortKey(key)} from its lease.`
            : `Attached ${shortKey(key)} to lease ${leaseId}.`,
    );
    return true;
}

/**
 * @param {string} namespace
 * @returns {Promise<string | undefined>} the id of the new lease
 */
export function grantLease(namespace) {
    return openDialog({
        title: "Grant a lease",
        confirm: "Grant",
        body: () =>
            html`${ttlFields()}
                <p class="muted">
                    The lease expires after this time unless a client renews it. Its keys are then deleted.
                </p>`,
        submit: (values) => grant(namespace, values),
    });
}

/**
 * Attaches a key to a new or an existing lease, or detaches it.
 * @param {string} namespace
 * @param {Api<"KeyValue">} entry
 */
export function changeLease(namespace, entry) {
    const key = atob(entry.key);
    const choices = Object.entries(CHOICES).filter(([choice]) => choice !== "none" || entry.lease_id !== "0");
    let chosen = "new";
    return openDialog({
        title: "Lease of this key",
        confirm: "Apply",
        body: (update) => {
            /** @param {Event} event */
            const choose = (event) => {
                chosen = inputValue(event);
                update();
            };
            const id = field(
                "Lease ID",
                html`<input
                    name="lease"
                    class="mono"
                    required
                    inputmode="numeric"
                    pattern="[1-9][0-9]*"
                    autocomplete="off"
                />`,
            );
            return html`<fieldset @change=${choose}>
                    <legend>Attach ${keyName(key)} to</legend>
                    ${choices.map(([choice, label]) => html`<label class="check"><input type="radio" name="choice" value=${choice} ?checked=${choice === "new"} />${label}</label>`)}
                </fieldset>
                ${chosen === "new" ? ttlFields() : chosen === "existing" ? id : nothing}
                ${chosen === "none" ? notice("info", "The key stays until it is deleted.") : notice("warning", "The key is deleted when the lease expires or is revoked.")}`;
        },
        submit: async (values) =>
            attach(
                namespace,
                key,
                chosen === "new" ? await grant(namespace, values) : String(values.get("lease") ?? "0"),
            ),
    });
}

/**
 * @param {string} namespace
 * @param {string} leaseId
 */
export function attachKey(namespace, leaseId) {
    const input = html`<input
        name="key"
        class="mono"
        required
        autocomplete="off"
        autocapitalize="off"
        spellcheck="false"
    />`;
    return openDialog({
        title: "Attach a key",
        confirm: "Attach",
        body: () =>
            html`${field("Key", input, "The whole name of an existing key. Its value does not change.")}
            ${notice("warning", "The key leaves its current lease, and is deleted when this lease expires or is revoked.")}`,
        submit: (values) => attach(namespace, parseKey(String(values.get("key"))), leaseId),
    });
}
