import { html, nothing } from "lit";
import { ApiError, call } from "../../core/api.js";
import { sentence } from "../../core/errors.js";
import { count } from "../../core/format.js";
import { openDialog } from "../../ui/dialog.js";
import { facts, notice } from "../../ui/parts.js";
import { toast } from "../../ui/toast.js";
import { origin } from "./parts.js";

/**
 * Asks for confirmation, and releases one grant. The request names the fencing token, so it cannot release a grant that
 * was made while the dialog was open.
 * @param {{namespace: string, name: string}} id
 * @param {Api<"DescribeLockResponse">} lock
 * @param {Api<"LockHolder">} holder
 */
export async function forceRelease(id, lock, holder) {
    const { owner, lease_id, token } = holder;
    const lease = { namespace: id.namespace, lease_id };
    const attached = await call("lease/time-to-live", { ...lease, keys: true }).catch(() => undefined);
    const risk = `If ${owner} is still running, it may act as the holder for as long as its lease lives. Only resources that check the fencing token are safe from it.`;
    let released = false;
    return openDialog({
        title: `Force the release of ${id.name}?`,
        confirm: "Force release",
        danger: true,
        body: () => [
            html`<div class="lock-grant">
                ${facts([
                    ["Owner", owner],
                    ["Fencing token", token],
                    ["Caller", origin(holder)],
                    ["Lease", lease_id],
                ])}
            </div>`,
            html`<p>${outcome(lock)} Store rejects writes that require token ${token} from then on.</p>`,
            notice("warning", risk),
            attached?.may_revoke ? revocationField(attached.keys.length) : nothing,
            html`<small>A lease that the lock request created is always revoked.</small>`,
        ],
        submit: async (values) => {
            // After a failed revocation, the next attempt continues with the lease.
            if (!released) await unlock({ ...id, owner, lease_id, token });
            released = true;
            if (values.has("revoke")) await revoke(lease);
            toast(`Released token ${token} of ${owner}.`);
        },
    });
}

/** @param {ApiRequest<"locks/unlock">} grant */
function unlock(grant) {
    return call("locks/unlock", grant).catch((failure) => {
        if (!(failure instanceof ApiError && failure.reason === "LOCK_NOT_HELD")) throw failure;
        throw new Error(`Nothing was released, because token ${grant.token} no longer holds this lock.`);
    });
}

/** @param {ApiRequest<"lease/revoke">} lease */
function revoke(lease) {
    return call("lease/revoke", lease).catch((failure) => {
        if (failure instanceof ApiError && failure.reason === "LEASE_NOT_FOUND") return;
        throw new Error(`The lock was released, but the request to revoke the lease failed. ${sentence(failure)}`);
    });
}

/** @param {number} keys the number of keys that are attached to the lease */
function revocationField(keys) {
    return html`<label class="check">
        <input type="checkbox" name="revoke" />
        <span class="lock-cell grow">
            <strong>Also revoke the lease, so that the client notices</strong>
            <small
                >This removes everything on the lease: ${count(keys, "key")}, and any other locks and service
                instances.</small
            >
        </span>
    </label>`;
}

/** @param {Api<"DescribeLockResponse">} lock */
function outcome({ waiters: [next], holder_count, permits }) {
    if (permits) return next ? `The permit passes to ${next.owner}.` : "The permit becomes free.";
    if (holder_count > 1) return "Every other holder keeps the lock.";
    return next ? `The lock passes to ${next.owner}.` : "The lock becomes free.";
}
