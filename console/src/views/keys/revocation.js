// What the revocation of a lease ends, according to the node's dry run.
import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { loadStyles } from "../../core/element.js";
import { count } from "../../core/format.js";
import { confirmPlan } from "../../ui/plan-dialog.js";
import { toast } from "../../ui/toast.js";
import { keySample } from "./deletion.js";
import { lockOf, lockWarning } from "./key-locks.js";

await loadStyles(import.meta.resolve("./keys.css"));

/** @typedef {{namespace: string, lease_id: string}} Lease */

/** @type {Record<Api<"LeaseAttachments">["kind"], (total: string) => string>} */
const EFFECTS = {
    KIND_KEY: (total) => `deletes ${count(total, "key")}`,
    KIND_INSTANCE: (total) => `ends the registration of ${count(total, "instance")}`,
    KIND_LOCK: (total) => `releases, or stops waiting for, ${count(total, "lock")}`,
    KIND_ZNODE: (total) => `deletes ${count(total, "ephemeral znode")}`,
    KIND_ZOOKEEPER_SESSION: (total) => `ends ${count(total, "ZooKeeper session")}`,
    KIND_UNSPECIFIED: (total) => `deletes ${count(total, "other item")} that you may not see`,
};

/**
 * @param {string} leaseId
 * @param {Api<"LeasePreviewRevokeResponse">} preview
 */
export function revocationEffects(leaseId, { attachments }) {
    if (attachments.length === 0) return html`<p>Nothing is attached to lease <code>${leaseId}</code>.</p>`;
    return attachments.map(({ kind, count: total, names: encoded }) => {
        const names = encoded.map(atob);
        return html`<p>Revoking the lease <strong>${EFFECTS[kind](total)}</strong>.</p>
            ${keySample(names, Number(total))}
            ${kind === "KIND_KEY" ? lockWarning(names.flatMap((key) => lockOf(key, leaseId) ?? [])) : nothing}`;
    });
}

/** @param {Lease} lease */
export function revokeLease(lease) {
    return confirmPlan({
        title: "Revoke this lease?",
        danger: true,
        confirm: "Revoke lease",
        plan: () => call("lease/preview-revoke", lease),
        body: (preview) =>
            html`${revocationEffects(lease.lease_id, preview)}
                <p class="muted">Clients can no longer renew lease <code>${lease.lease_id}</code>.</p>`,
        submit: async ({ digest }) => {
            await call("lease/revoke", { ...lease, expected_digest: digest });
            toast(`Revoked lease ${lease.lease_id}.`);
            return true;
        },
    });
}
