// The dialog that deletes a namespace, like `store namespace delete`.
import { html, nothing } from "lit";
import { ApiError, call } from "../../core/api.js";
import { number } from "../../core/format.js";
import { href, navigate } from "../../core/router.js";
import { can } from "../../core/session.js";
import { field, notice } from "../../ui/parts.js";
import { confirmPlan } from "../../ui/plan-dialog.js";
import { toast } from "../../ui/toast.js";

const KINDS = /** @type {const} */ (["keys", "services", "configuration", "locks"]);

/** A deletion gives up after this many calls that met new data. */
const MAX_SETBACKS = 10;

/** @param {string} namespace */
export function mayDeleteNamespace(namespace) {
    return namespace !== "default" && KINDS.every((kind) => can("manage", kind, namespace, ""));
}

/** @param {string} namespace */
export function deleteNamespace(namespace) {
    // Only a user who may change quotas can remove one.
    const keep_quota = !can("write", "access");
    let ruled = false;
    const reason = html`<input name="override" required pattern=".*\\S.*" autocomplete="off" />`;
    const name = html`<input required pattern=${namespace} autocomplete="off" autocapitalize="off" />`;
    return confirmPlan({
        title: `Delete the namespace ${namespace}?`,
        confirm: "Delete namespace",
        danger: true,
        inputs: () =>
            ruled && can("override", "configuration", namespace, "")
                ? field("Reason to override its approval rules", reason, "Recorded in the audit log.")
                : nothing,
        plan: async (values) => {
            const request = { namespace, keep_quota, override_reason: String(values.get("override") ?? "") };
            const plan = await call("namespaces/delete", { ...request, dry_run: true }).catch((failure) => {
                ruled ||= failure instanceof ApiError && failure.reason === "APPROVAL_REQUIRED";
                throw failure;
            });
            if (plan.done) throw new Error(`The namespace ${namespace} has nothing to delete.`);
            return { request, ...plan };
        },
        outcome: ({ contents }) => contents,
        body: ({ contents }) =>
            html`<ul aria-label="What is deleted">
                    ${contents.map(({ kind, count }) => html`<li>${kind.replaceAll("_", " ")}: <strong>${number(count)}</strong></li>`)}
                </ul>
                ${notice("warning", "This cannot be undone. Stop the clients of the namespace first.")}
                ${field("Name of the namespace", name, "Type it to confirm.")}`,
        submit: async ({ request, items }) => {
            await deleteAll(request, Number(items));
            toast(`Deleted the namespace ${namespace}.`);
            navigate(href("", { ns: "default" }));
        },
    });
}

/**
 * Each call deletes a part. The deletion stops once clients have added to what the user has confirmed.
 * @param {ApiRequest<"namespaces/delete">} request
 * @param {number} planned
 */
async function deleteAll(request, planned) {
    for (let deleted = 0, setbacks = 0; setbacks < MAX_SETBACKS;) {
        const { done, items, in_use } = await call("namespaces/delete", request);
        if (done) return;
        deleted += Number(items);
        const left = in_use ? Number((await call("namespaces/delete", { ...request, dry_run: true })).items) : 0;
        if (in_use && deleted + left > planned) break;
        if (in_use || items === "0" || deleted > planned) setbacks++;
    }
    throw new Error(
        "The namespace is only partly deleted, because clients keep writing to it. Stop them, and confirm again.",
    );
}
