// The dialog of every write of an entry. The node's dry run says which harms the write does, and whether it needs approval.
import { html, nothing } from "lit";
import { keyed } from "lit/directives/keyed.js";
import { call } from "../../core/api.js";
import { sentences } from "../../core/errors.js";
import { href } from "../../core/router.js";
import { can } from "../../core/session.js";
import { field, notice } from "../../ui/parts.js";
import { confirmPlan } from "../../ui/plan-dialog.js";
import { toast } from "../../ui/toast.js";
import { pathOf } from "./entry.js";
import { attribution, reasonFields } from "./forms.js";

/** The field of a change request that holds each kind of write. */
const KINDS = /** @type {const} */ ({
    "config/publish": "publish",
    "config/rollback": "rollback",
    "config/delete": "delete",
    "config/start-gray": "start_gray",
    "config/promote-gray": "promote_gray",
    "config/abort-gray": "abort_gray",
});

/** @typedef {{[M in keyof typeof KINDS]: {method: M, request: ApiRequest<M>}}[keyof typeof KINDS]} Write */
/** @typedef {Api<"ReviewPreviewResponse">} Preview */

/**
 * @typedef {object} Prepared
 * @property {Write | Error} write without its namespace and reason; an error says what the user must still do
 * @property {unknown} [basis] the versions that `show` displays. If they change, the user is asked again.
 * @property {(replan: () => void) => unknown} show
 */

/**
 * @typedef {object} WriteOptions
 * @property {{namespace: string, key: import("./entry.js").Key}} target
 * @property {string} title
 * @property {string | (() => string)} confirm
 * @property {boolean} [danger]
 * @property {(update: () => void) => unknown} [inputs] the fields that `prepare` reads
 * @property {(values: FormData) => Promise<Prepared>} prepare runs before each dry run
 * @property {string} [reason]
 * @property {(reason: string) => void} [onReason] receives the reason as the user types it
 */

/**
 * @typedef {object} Written
 * @property {string} [version] the entry's version after a direct write
 * @property {boolean} [changed] whether a direct write has changed it
 * @property {string} [request] the id of the change request, if the write awaits approval
 */

/**
 * The last submission whose response has not arrived. A retry has the same operation id, and so files no second request.
 * @type {{change: string, operation: Sparse<Api<"OperationId">>} | undefined}
 */
let unanswered;

/**
 * @param {WriteOptions} options
 * @returns {Promise<Written | undefined>} undefined if the user cancelled
 */
export function confirmWrite({ target, title, confirm, danger, inputs, prepare, reason, onReason }) {
    const { namespace } = target;
    const override = new Override(can("override", "configuration", namespace, pathOf(target.key)));
    const verb = () => (typeof confirm === "string" ? confirm : confirm());
    return confirmPlan({
        title,
        danger,
        inputs,
        wide: true,
        plan: async (values) => {
            const prepared = await prepare(values);
            const { write } = prepared;
            if (write instanceof Error) return { ...prepared, preview: undefined };
            const change = { [KINDS[write.method]]: write.request };
            return { ...prepared, preview: await call("review/preview", { namespace, change }) };
        },
        outcome: ({ basis, preview }) => [basis, preview],
        confirm: (plan) =>
            plan?.preview?.needs_approval ? (override.chosen ? "Override approval" : "Request approval") : verb(),
        body: ({ show, preview }, update, replan) =>
            html`${show(replan)} ${preview && effects(preview)}
            ${preview?.needs_approval ? override.render(update) : nothing} ${reasonFields(reason, onReason)}`,
        submit: ({ write, preview }, values) => {
            if (write instanceof Error) throw write;
            const allow = preview?.harms.map(({ id }) => id);
            const request = { ...write.request, ...attribution(values), namespace, allow };
            if (!preview?.needs_approval) return send(write.method, request);
            if (override.chosen)
                return send(write.method, { ...request, override_reason: String(values.get("override")) });
            return submit(namespace, { [KINDS[write.method]]: request });
        },
    });
}

/**
 * @param {keyof typeof KINDS} method
 * @param {object} request
 * @returns {Promise<Written>}
 */
async function send(method, request) {
    const response = await call(method, request);
    return "outcomes" in response ? response.outcomes[0] : { version: response.version, changed: true };
}

/**
 * @param {string} namespace
 * @param {Sparse<Api<"ReviewChange">>} change
 * @returns {Promise<Written>}
 */
async function submit(namespace, change) {
    const text = JSON.stringify(change);
    if (unanswered?.change !== text) {
        const [random] = crypto.getRandomValues(new BigUint64Array(1));
        unanswered = { change: text, operation: { client_id: String(random | 1n), sequence: "1" } };
    }
    const { request } = await call("review/submit", { namespace, change, operation: unanswered.operation });
    unanswered = undefined;
    if (!request) throw new Error("No request was submitted, because it would change nothing.");
    const link = { label: "Show request", href: href("approvals", { request: request.id }) };
    toast(`Submitted request ${request.id} for approval.`, link);
    return { request: request.id };
}

/** @param {Preview} preview */
function effects({ changes, warnings, harms, exempt }) {
    const consent = html`<label class="check"
        ><input type="checkbox" required />Make this change anyway, and record that in the audit log</label
    >`;
    return html`${changes ? nothing : notice("info", "The entry already has this content, so nothing changes.")}
    ${[...harms.flatMap(({ descriptions }) => descriptions), ...warnings].map((text) => notice("warning", sentences(text)))}
    ${harms.length ? keyed(JSON.stringify(harms), consent) : nothing}
    ${exempt ? notice("warning", "This takes effect at once, without a further approval.") : nothing}`;
}

/** The choice between a change request and an emergency override. */
class Override {
    chosen = false;
    #permitted;

    /** @param {boolean} permitted */
    constructor(permitted) {
        this.#permitted = permitted;
    }

    /** @param {() => void} update */
    render(update) {
        const toggle = () => {
            this.chosen = !this.chosen;
            update();
        };
        const box = html`<label class="check"
            ><input type="checkbox" .checked=${this.chosen} @change=${toggle} />This is an emergency: skip the
            approval</label
        >`;
        const reason = html`<input name="override" required pattern=".*\\S.*" autocomplete="off" />`;
        return html`${notice("info", "Approval is required. The change takes effect once another user approves it.")}
        ${this.#permitted ? box : nothing}
        ${this.chosen ? field("Reason for the override", reason, "Recorded in the history and in the audit log.") : nothing}`;
    }
}
