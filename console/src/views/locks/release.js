import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { facts, notice } from "../../ui/parts.js";
import { confirmPlan } from "../../ui/plan-dialog.js";
import { toast } from "../../ui/toast.js";
import { revocationEffects } from "../keys/revocation.js";
import { origin } from "./parts.js";

/**
 * Asks for confirmation, and releases one grant. The request names the fencing token, so it cannot release a grant that
 * was made while the dialog was open. Revoking the lease instead releases the lock in the same step.
 * @param {{namespace: string, name: string}} id
 * @param {Api<"LockHolder">} holder
 */
export async function forceRelease(id, holder) {
    const { owner, lease_id, token } = holder;
    const lease = { namespace: id.namespace, lease_id };
    const attached = await call("lease/time-to-live", { ...lease, keys: true }).catch(() => undefined);
    const risk = `If ${owner} is still running, it may act as the holder for as long as its lease lives. Only resources that check the fencing token are safe from it.`;
    return confirmPlan({
        title: `Force the release of ${id.name}?`,
        confirm: "Force release",
        danger: true,
        inputs: () => [
            html`<div class="lock-grant">
                ${facts([
                    ["Owner", owner],
                    ["Fencing token", token],
                    ["Caller", origin(holder)],
                    ["Lease", lease_id],
                ])}
            </div>`,
            attached?.may_revoke
                ? html`<label class="check"
                      ><input type="checkbox" name="revoke" />Also revoke the lease, so that the client notices</label
                  >`
                : nothing,
        ],
        plan: async (values) => {
            const lock = await call("locks/describe-lock", id);
            if (lock.holders.length === lock.holder_count && !lock.holders.some((other) => other.token === token))
                throw new Error(`Nothing was released, because token ${token} no longer holds this lock.`);
            return { lock, revocation: values.has("revoke") ? await call("lease/preview-revoke", lease) : undefined };
        },
        outcome: ({ revocation }) => revocation,
        body: ({ lock, revocation }) => [
            html`<p>${queue(lock)} Store rejects writes that require token ${token} from then on.</p>`,
            revocation ? revocationEffects(lease_id, revocation) : notice("warning", risk),
            html`<small>A lease that the lock request created is always revoked.</small>`,
        ],
        submit: async ({ revocation }) => {
            if (revocation) await call("lease/revoke", { ...lease, expected_digest: revocation.digest });
            else await call("locks/unlock", { ...id, owner, lease_id, token });
            toast(`Released token ${token} of ${owner}.`);
        },
    });
}

/** @param {Api<"DescribeLockResponse">} lock */
function queue({ waiters: [next] }) {
    return next ? `${next.owner} is first in the queue.` : "No client is waiting.";
}
