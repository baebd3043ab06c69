import { html } from "lit";
import { ApiError, call } from "../../core/api.js";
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
export function forceRelease(id, lock, holder) {
    const { owner, lease_id, token } = holder;
    const risk = `This does not stop ${owner}. It can keep changing any resource that does not check the fencing token.`;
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
            html`<p>
                If the lease was created by the lock request, it is revoked too, with anything else that is attached to
                it.
            </p>`,
            notice("warning", risk),
        ],
        submit: async () => {
            await call("locks/unlock", { ...id, owner, lease_id, token }).catch((failure) => {
                if (!(failure instanceof ApiError && failure.reason === "LOCK_NOT_HELD")) throw failure;
                throw new Error(`Nothing was released, because token ${token} no longer holds this lock.`);
            });
            toast(`Released token ${token} of ${owner}.`);
        },
    });
}

/** @param {Api<"DescribeLockResponse">} lock */
function outcome({ waiters: [next], holder_count, permits }) {
    if (permits) return next ? `The permit passes to ${next.owner}.` : "The permit becomes free.";
    if (holder_count > 1) return "Every other holder keeps the lock.";
    return next ? `The lock passes to ${next.owner}.` : "The lock becomes free.";
}
