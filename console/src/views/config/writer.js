// Sends the writes of the dialogs. Where a rule requires approval, the user can submit a change request instead.
import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { href } from "../../core/router.js";
import { can } from "../../core/session.js";
import { openDialog } from "../../ui/dialog.js";
import { field, notice } from "../../ui/parts.js";
import { toast } from "../../ui/toast.js";
import { hasReason } from "./entry.js";
import { confirmHarms } from "./protection.js";

/** The field of a change request that holds each kind of write. */
const KINDS = /** @type {const} */ ({
    "config/publish": "publish",
    "config/rollback": "rollback",
    "config/delete": "delete",
    "config/start-gray": "start_gray",
    "config/promote-gray": "promote_gray",
});

/** A dialog opens after this long even if the node has not listed the rules. */
const RULES_MS = 5000;

/**
 * Tells a dialog's user beforehand that a rule applies. If the rules cannot be read, the write still reports it.
 * @param {{namespace: string, key: import("./entry.js").Key}} target
 * @param {boolean} [canaryStep] whether the write promotes the active canary release or changes its rule
 */
export async function approvalNotice(target, canaryStep = false) {
    const signal = AbortSignal.timeout(RULES_MS);
    const references = await call("config/references", target, { signal }).catch(() => undefined);
    if (!references?.needs_approval) return nothing;
    return canaryStep && references.canary_approved
        ? notice("warning", "This takes effect at once, because the canary version is already approved.")
        : notice("info", "Approval is required for this change. You can request it in the next step.");
}

/** The writes of one action. The user is asked once how to pass an approval rule. */
export class Writer {
    /** @type {{override: string} | undefined} */
    #choice;

    /**
     * @template {keyof typeof KINDS} M
     * @param {M} method
     * @param {ApiRequest<M> & {namespace: string, allow?: string[]}} request
     * @returns {Promise<ApiResponse<M> | undefined>} undefined if the write was submitted for approval
     */
    async send(method, request) {
        const allowed = [...(request.allow ?? [])];
        /** @param {object} fields */
        const write = (fields) => confirmHarms((allow) => call(method, { ...request, ...fields, allow }), allowed);
        try {
            return await write({});
        } catch (failure) {
            if (!hasReason(failure, "APPROVAL_REQUIRED")) throw failure;
            this.#choice ??= await choose(request.namespace);
            if (!this.#choice) throw new Error("Nothing was changed.", { cause: failure });
        }
        if (this.#choice.override) return write({ override_reason: this.#choice.override });
        /** @param {string[]} allow */
        const submit = (allow) =>
            call("review/submit", { namespace: request.namespace, change: { [KINDS[method]]: { ...request, allow } } });
        const submitted = (await confirmHarms(submit, allowed)).request;
        if (submitted) {
            const link = { label: "Show request", href: href("approvals", { request: submitted.id }) };
            toast(`Submitted request ${submitted.id} for approval.`, link);
        } else toast("The request would change nothing.");
        return undefined;
    }
}

/** @param {string} namespace */
function choose(namespace) {
    let overriding = false;
    /** @type {(update: () => void) => unknown} */
    const override = (update) => {
        const toggle = () => {
            overriding = !overriding;
            update();
        };
        const reason = html`<input name="override" required pattern=".*\\S.*" autocomplete="off" />`;
        return html`<label class="check"
                ><input type="checkbox" @change=${toggle} />This is an emergency: skip the approval</label
            >
            ${overriding ? field("Reason for the override", reason, "Recorded in the history and in the audit log.") : nothing}`;
    };
    return openDialog({
        title: "Approval required",
        get confirm() {
            return overriding ? "Override approval" : "Request approval";
        },
        body: (update) =>
            html`<p>This change takes effect once another user approves it on the page Approvals.</p>
                ${can("override", "configuration", namespace) ? override(update) : nothing}`,
        submit: (values) => Promise.resolve({ override: String(values.get("override") ?? "") }),
    });
}
