// The confirmation of a change that the node refuses as harmful, such as one that removes TLS or empties an entry.
import { html } from "lit";
import { ApiError } from "../../core/api.js";
import { openDialog } from "../../ui/dialog.js";
import { notice } from "../../ui/parts.js";

/**
 * The harms for which the node has refused a change; empty for any other failure.
 * @param {unknown} failure
 */
export function harmsOf(failure) {
    return failure instanceof ApiError && failure.metadata.allow ? failure.metadata.allow.split(",") : [];
}

/**
 * Sends a change. If the node refuses it as harmful, asks the user and sends it again.
 * @template T
 * @param {(allow: string[]) => Promise<T>} send
 * @param {string[]} [allow] the harms that the user has allowed; each confirmation adds to it
 * @returns {Promise<T>}
 */
export async function confirmHarms(send, allow = []) {
    try {
        return await send(allow);
    } catch (failure) {
        const harms = harmsOf(failure).filter((harm) => !allow.includes(harm));
        if (harms.length === 0) throw failure;
        const reasons = /** @type {ApiError} */ (failure).message.replace(/; to make the change anyway.*/, "");
        const confirmed = await openDialog({
            title: "Make a harmful change?",
            confirm: "Change anyway",
            danger: true,
            body: () =>
                html`${reasons.split("; ").map((reason) => notice("warning", reason))}
                    <p class="muted">Your decision is recorded in the audit log.</p>`,
            submit: () => Promise.resolve(true),
        });
        if (!confirmed) throw new Error("Nothing was changed.", { cause: failure });
        allow.push(...harms);
        return confirmHarms(send, allow);
    }
}
