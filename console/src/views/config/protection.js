// The confirmation of a change that removes TLS, authorization or a JWT check from a traffic policy or a gateway.
import { html } from "lit";
import { ApiError } from "../../core/api.js";
import { openDialog } from "../../ui/dialog.js";
import { notice } from "../../ui/parts.js";

/**
 * Sends a change. If the server finds that it removes protection, asks the user and sends it again.
 * @template T
 * @param {(guard: {keep_protection: boolean}) => Promise<T>} send adds the guard to its request
 * @returns {Promise<T>}
 */
export async function guardProtection(send) {
    try {
        return await send({ keep_protection: true });
    } catch (failure) {
        if (!(failure instanceof ApiError) || failure.metadata.reason !== "protection removed") throw failure;
        const confirmed = await openDialog({
            title: "Remove protection?",
            confirm: "Remove protection",
            danger: true,
            body: () => html`${failure.message.split("; ").map((lost) => notice("warning", lost))}`,
            submit: () => Promise.resolve(true),
        });
        if (!confirmed) throw new Error("Nothing was changed.", { cause: failure });
        return send({ keep_protection: false });
    }
}
