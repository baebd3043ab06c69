// Shows the cluster's plan of a selection, and sends its steps.
import { html, nothing } from "lit";
import { call } from "../../../core/api.js";
import { sentence } from "../../../core/errors.js";
import { count, number } from "../../../core/format.js";
import { href } from "../../../core/router.js";
import { can } from "../../../core/session.js";
import { openDialog } from "../../../ui/dialog.js";
import { errorNotice, field, notice } from "../../../ui/parts.js";
import { toast } from "../../../ui/toast.js";
import { loadOpenRequests } from "../../approvals/request.js";
import { pathOf } from "../entry.js";
import { attribution, reasonFields } from "../forms.js";
import { harmsOf } from "../protection.js";
import { idOf, selectedSource } from "./comparison.js";
import { changesOf, requestPlan, stepsOf } from "./plan.js";
import { titleOf } from "./row.js";

/** @typedef {import("./comparison.js").Comparison} Comparison */
/** @typedef {import("./comparison.js").Difference} Difference */
/** @typedef {import("./plan.js").Plan} Plan */

const NAMES_SHOWN = 10;

/**
 * @param {Comparison} comparison
 * @param {Difference[]} selected
 * @returns {Promise<boolean>} whether the comparison is out of date
 */
export async function confirmPromotion(comparison, selected) {
    const dialog = new PromotionDialog(comparison, selected, await openRequests(comparison.sides.to, selected));
    return dialog.open();
}

class PromotionDialog {
    #sides;
    #ids;
    #source;
    #duplicates;
    /** Aborted when the dialog closes, which it also does if the user leaves the page or signs in under another name. */
    #closed = new AbortController();
    #update = () => {};
    #options = { allow: false, override: false };
    /** The options that a plan has turned out to need. */
    #offered = { allow: false, override: false };
    /** @type {string[]} the harms for which a plan has been refused */
    #harms = [];
    /** @type {Plan | undefined} set only while it matches the options, and no step has been sent */
    #plan;
    /** @type {unknown} */
    #refusal;
    #busy = "";
    #outdated = false;

    /**
     * @param {Comparison} comparison
     * @param {Difference[]} selected
     * @param {unknown} duplicates
     */
    constructor(comparison, selected, duplicates) {
        this.#sides = comparison.sides;
        this.#ids = new Set(selected.map(({ id }) => id));
        this.#source = selectedSource(comparison, selected, this.#closed.signal);
        this.#duplicates = duplicates;
        this.danger = selected.some(({ state }) => state === "removed");
    }

    async open() {
        const { to } = this.#sides;
        const ready = () => Boolean(this.#plan?.steps.length);
        void this.#replan();
        const waiting = await openDialog({
            title: `Promote ${count(this.#ids.size, "change")} to ${to}?`,
            wide: true,
            danger: this.danger,
            get confirm() {
                return ready() ? `Promote to ${to}` : undefined;
            },
            body: (update) => {
                this.#update = update;
                return this.#body();
            },
            submit: (values) => this.#submit(values).finally(() => (this.#busy = "")),
        });
        this.#closed.abort();
        if (waiting)
            void openDialog({ title: "The promotion is not complete", body: () => notice("warning", waiting) });
        return this.#outdated;
    }

    get #allowed() {
        return this.#options.allow ? this.#harms : [];
    }

    /** Fails if the plan has a change that the user has not selected. */
    async #request() {
        const { to } = this.#sides;
        const { prune, lists } = await this.#source;
        const options = { namespace: to, prune, override: this.#options.override, allow: this.#allowed };
        const plan = await requestPlan(options, lists, this.#closed.signal);
        const other = changesOf(plan).find((item) => !this.#ids.has(idOf(item)));
        if (!other) return plan;
        this.#outdated = true;
        throw new Error(
            `${titleOf(other)} has changed in ${to} since the comparison. Close this dialog to compare again.`,
        );
    }

    async #replan() {
        [this.#plan, this.#refusal, this.#busy] = [undefined, undefined, "Planning…"];
        this.#update();
        try {
            this.#plan = await this.#request();
            const ruled = this.#plan.steps.some((step) => step.needs_approval);
            this.#offered.override ||= ruled && can("override", "configuration", this.#sides.to);
        } catch (failure) {
            if (!this.#options.allow) this.#harms = harmsOf(failure);
            this.#offered.allow = this.#harms.length > 0;
            this.#refusal = failure;
        }
        this.#busy = "";
        this.#update();
    }

    #body() {
        const { from, to } = this.#sides;
        /** @type {(name: "allow" | "override", label: string) => unknown} */
        const option = (name, label) => {
            const toggle = () => {
                this.#options[name] = !this.#options[name];
                void this.#replan();
            };
            const box = html`<input type="checkbox" ?disabled=${Boolean(this.#busy)} @change=${toggle} />`;
            return this.#offered[name] ? html`<label class="check">${box}${label}</label>` : nothing;
        };
        const reason = html`<input name="override" required pattern=".*\\S.*" autocomplete="off" />`;
        return html`<p>
                The selection from <strong>${from}</strong> is written to the namespace <strong>${to}</strong>.
            </p>
            ${this.#plan ? effects(this.#plan, this.#ids) : errorNotice(this.#refusal)} ${this.#duplicates}
            ${option("allow", `Force the promotion, although it does this harm: ${this.#harms.join(", ")}`)}
            ${option("override", "This is an emergency: skip the approval")}
            ${this.#options.override ? field("Reason for the override", reason, "Recorded in the history and in the audit log.") : nothing}
            ${reasonFields(`Promoted from ${from}`)}
            ${this.#busy ? html`<p class="muted" role="status">${this.#busy}</p>` : nothing}`;
    }

    /**
     * @param {FormData} values
     * @returns {Promise<string>} the outcome, if some steps wait
     */
    async #submit(values) {
        const plan = this.#plan;
        if (!plan?.steps.length) throw new Error("There is no plan to promote.");
        const namespace = this.#sides.to;
        const override_reason = String(values.get("override") ?? "");
        const shared = { namespace, ...attribution(values), allow: this.#allowed, override_reason };
        const total = changesOf(plan).length;
        const done = { written: 0, requested: 0, withdrawn: /** @type {string[]} */ ([]) };
        this.#busy = "Writing…";
        // A plan of several steps should not stop halfway for a conflict that is already known.
        if (plan.steps.length > 1 && (await this.#request()).plan_id !== plan.plan_id) {
            [this.#plan, this.#outdated] = [undefined, true];
            throw new Error(`${namespace} has changed since the plan was made. Close this dialog to compare again.`);
        }
        this.#outdated = true;
        try {
            for (const { lists, changes, needs_approval, waits } of stepsOf(plan, (await this.#source).lists)) {
                if (waits) continue;
                this.#closed.signal.throwIfAborted();
                this.#busy = `Writing… ${number(done.written + done.requested)} of ${number(total)} done.`;
                this.#update();
                const apply = { ...shared, ...lists };
                if (needs_approval) {
                    const { withdrawn } = await call("review/submit", { namespace, change: { apply }, replace: true });
                    done.withdrawn.push(...withdrawn);
                } else await call("config/apply", apply);
                done[needs_approval ? "requested" : "written"] += changes;
            }
        } catch (failure) {
            if (!done.written && !done.requested) throw failure;
            this.#plan = undefined;
            const rest = `The next step failed. ${sentence(failure)} Close this dialog to compare again.`;
            throw new Error(`Only a part of the plan was made. ${summary(namespace, done)} ${rest}`, {
                cause: failure,
            });
        }
        const link = { label: "Show requests", href: href("approvals", { ns: namespace }) };
        toast(summary(namespace, done), done.requested ? link : undefined);
        const left = total - done.written - done.requested;
        return left ? `${summary(namespace, done)} ${waitingText(left)}` : "";
    }
}

/** @type {(namespace: string, done: {written: number, requested: number, withdrawn: string[]}) => string} */
const summary = (namespace, { written, requested, withdrawn }) =>
    [
        written && `Promoted ${count(written, "change")} to ${namespace}.`,
        requested && `Submitted ${count(requested, "change")} for approval.`,
        ...withdrawn.map((id) => `Withdrew request ${id}.`),
    ]
        .filter(Boolean)
        .join(" ");

/** @param {number} changes */
function waitingText(changes) {
    return `${count(changes, "change")} must wait for an earlier request. Promote again after its approval.`;
}

/**
 * Names the open requests that already change a part of the selection.
 * @param {string} namespace
 * @param {Difference[]} selected
 */
async function openRequests(namespace, selected) {
    const requests = await loadOpenRequests(namespace);
    const names = new Set(selected.map(({ item, path }) => `${item.schema} ${path}`));
    const open = requests.filter(
        ({ state, kind, targets }) =>
            state === "STATE_OPEN" &&
            kind !== "set_retention" &&
            targets.some((target) => names.has(`${target.schema || kind.endsWith("_schema")} ${pathOf(target)}`)),
    );
    const links = open
        .slice(0, NAMES_SHOWN)
        .map(
            ({ id }, i) =>
                html`${i ? ", " : ""}<a href=${href("approvals", { ns: namespace, request: id })}>Request ${id}</a>`,
        );
    const text = html`The selection already has ${count(open.length, "open request")}: ${links}. A new request replaces
    those of your own earlier plans.`;
    return open.length ? notice("warning", text) : nothing;
}

/**
 * @param {Plan} plan
 * @param {Set<string>} ids those of the selection
 */
function effects(plan, ids) {
    const changes = changesOf(plan);
    /** @type {(label: string, items: Plan["items"]) => unknown} */
    const line = (label, items) => {
        const rest = items.length > NAMES_SHOWN ? ` and ${number(items.length - NAMES_SHOWN)} more` : "";
        const names = items.slice(0, NAMES_SHOWN).map(titleOf).join(", ");
        return items.length
            ? html`<li><strong>${label} ${number(items.length)}:</strong> ${names}${rest}</li>`
            : nothing;
    };
    /** @param {string} wanted */
    const having = (wanted) => plan.items.filter((item) => item.action === wanted && ids.has(idOf(item)));
    const secrets = changes.filter(({ action, draft }) => action !== "ACTION_DELETE" && draft?.secret);
    const converted = secrets.filter(({ details }) => details.some((detail) => detail.startsWith("becomes a secret")));
    const waiting = changes.filter(({ step }) => plan.steps[step].waits).length;
    const ruled = changes.filter(({ step }) => plan.steps[step].needs_approval && !plan.steps[step].waits).length;
    const direct =
        ruled + waiting < changes.length ? ` The others take effect at once${waiting ? ", or wait" : ""}.` : "";
    const steps = plan.steps.length > 1 ? `, in ${plan.steps.length} steps` : "";
    return html`<p>${changes.length ? html`Plan <code>${plan.plan_id}</code>${steps}` : "Nothing to change."}</p>
        <ul class="config-names">
            ${line("Creates", having("ACTION_CREATE"))}${line("Replaces", having("ACTION_UPDATE"))}
            ${line("Deletes", having("ACTION_DELETE"))}${line("Cannot change", having("ACTION_IGNORE"))}
            ${line("Copies as secrets", secrets)}${line("Makes secret, and deletes the earlier versions of", converted)}
        </ul>
        ${plan.warnings.map((warning) => notice("warning", warning))}
        ${ruled ? notice("info", `Approval is required for ${count(ruled, "change")}.${direct}`) : nothing}
        ${waiting ? notice("warning", waitingText(waiting)) : nothing}`;
}
