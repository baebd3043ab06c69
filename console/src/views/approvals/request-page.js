import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count, person } from "../../core/format.js";
import { Query } from "../../core/query.js";
import { href, navigate } from "../../core/router.js";
import { identity } from "../../core/session.js";
import { View } from "../../core/view.js";
import { openDialog } from "../../ui/dialog.js";
import "../../ui/diff.js";
import { errorNotice, facts, field, loaded, notice, pageHeader, time } from "../../ui/parts.js";
import { toast } from "../../ui/toast.js";
import { findDraft, saveDraft } from "../config/drafts.js";
import { entryHref } from "../config/entry.js";
import { findSubmitted } from "../config/submitted.js";
import { stateBadge, stateName, summary, targetName, targetTitle } from "./request.js";

/** @typedef {import("./request.js").ChangeRequest} ChangeRequest */

/** One change request with its diffs, which an approver approves or rejects. */
class RequestPage extends View {
    #shown = new Query(
        this,
        () => ({ namespace: this.namespace, id: this.params.request }),
        (request, signal) => call("review/get", request, { signal }),
        { keep: true, everyMs: 5000 },
    );
    /**
     * The diffs with those of secrets. They are read once, because each read is audited.
     * @type {Api<"ReviewDiff">[] | undefined}
     */
    #revealed;
    /** @type {unknown} */
    #failure;

    render() {
        const request = this.#shown.value?.request;
        return html`${pageHeader({
            title: `Request ${this.params.request}`,
            trail: [{ label: "Approvals", href: href("approvals") }],
            badges: request && stateBadge(request),
            description: request && summary(request),
            actions: request && this.#actions(request),
        })}
        ${errorNotice(this.#failure)} ${loaded(this.#shown, (shown) => this.#body(shown))}`;
    }

    /** @param {ChangeRequest} request */
    #actions(request) {
        if (request.closed_by) return this.#reopening(request);
        const own = request.requester === identity.value?.principal;
        const reviewer = request.targets.every(({ group, name }) =>
            this.can("approve", "configuration", `${group}/${name}`),
        );
        const verb = own ? "Withdraw" : "Reject";
        return html`${own || reviewer ? html`<button class="danger" @click=${() => this.#decide(request, verb)}>${verb}</button>` : nothing}
        ${this.#shown.value?.cannot_approve ? nothing : html`<button class="primary" @click=${() => this.#decide(request, "Approve")}>Approve</button>`}`;
    }

    /** @param {ChangeRequest} request a closed one */
    #reopening({ id, state, targets: [{ group, name }] }) {
        const key = { group, name };
        const draft = findSubmitted(this.namespace, key, id);
        if (!draft || state === "STATE_APPROVED") return undefined;
        const reopen = () => {
            if (findDraft(this.namespace, key)) {
                this.#failure = "You have another draft of this entry. Publish or discard it first.";
                return this.requestUpdate();
            }
            saveDraft(this.namespace, key, draft);
            navigate(entryHref(key, { tab: "edit" }));
        };
        return html`<button class="primary" @click=${reopen}>Reopen the edit</button>`;
    }

    /** @param {Api<"ReviewGetResponse">} shown */
    #body({ request, diffs, warnings, cannot_approve: obstacle }) {
        if (!request) return nothing;
        const closed = Boolean(request.closed_by);
        const tone = request.state === "STATE_STALE" ? "warning" : "info";
        /** @type {(principal: string, at: string) => unknown} */
        const event = (principal, at) => html`<bdi>${principal}</bdi> · ${time(at)}`;
        return html`${obstacle && !closed ? notice(tone, `You cannot approve this request: ${obstacle}.`) : nothing}
            ${warnings.map((warning) => notice("warning", warning))}
            <div class="card">
                <div class="card-body">
                    ${facts([
                        [
                            "Submitted",
                            event(person(request.requester, request.requester_name), request.submitted_at_ms),
                        ],
                        ["Author", request.author || undefined],
                        ["Reason", html`<bdi>${request.comment || "–"}</bdi>`],
                        [
                            stateName(request),
                            closed
                                ? event(person(request.closed_by, request.closed_by_name), request.closed_at_ms)
                                : undefined,
                        ],
                        ["Comment", request.closing_comment ? html`<bdi>${request.closing_comment}</bdi>` : undefined],
                        ["History", closed ? request.targets.map(historyLink) : undefined],
                    ])}
                </div>
            </div>
            ${closed ? nothing : [this.#secrets(diffs), (this.#revealed ?? diffs).map((diff, i) => this.#diff(diff, targetTitle(request.targets[i])))]}`;
    }

    /**
     * The node reveals the secrets of a request together, so they share one button.
     * @param {Api<"ReviewDiff">[]} diffs
     */
    #secrets(diffs) {
        const secrets = diffs.filter(({ masked }) => masked);
        if (secrets.length === 0) return nothing;
        const permitted = secrets.every(({ target }) => this.can("reveal", "configuration", target));
        const reveal = secrets.length > 1 ? `Reveal all ${secrets.length} secrets` : "Reveal";
        const button = html`<button class="small" @click=${() => this.#toggle()}>
            ${this.#revealed ? "Hide" : reveal}
        </button>`;
        const advice = permitted
            ? "The audit log records who reveals the content."
            : "Your role may not reveal all of the content.";
        return notice(
            "info",
            html`<div class="row between">
                <span>This request changes ${count(secrets.length, "secret")}. ${advice}</span>
                ${permitted || this.#revealed ? button : nothing}
            </div>`,
        );
    }

    /**
     * @param {Api<"ReviewDiff">} diff
     * @param {string} target
     */
    #diff({ details, unified, masked }, target) {
        return html`<section class="card approvals-target">
            <div class="card-header">
                <h2>${target}</h2>
            </div>
            <div class="card-body stack">
                ${
                    details.length
                        ? html`<ul class="approvals-details">
                              ${details.map((detail) => html`<li><bdi>${detail}</bdi></li>`)}
                          </ul>`
                        : nothing
                }
                ${masked ? html`<p class="muted">The content is secret and hidden.</p>` : nothing}
                ${unified ? html`<store-diff label="Changes of ${target}" .unified=${unified}></store-diff>` : nothing}
            </div>
        </section>`;
    }

    async #toggle() {
        try {
            const request = { namespace: this.namespace, id: this.params.request, reveal: true };
            this.#revealed = this.#revealed ? undefined : (await call("review/get", request)).diffs;
            this.#failure = undefined;
        } catch (failure) {
            this.#failure = failure;
        }
        this.requestUpdate();
    }

    /**
     * @param {ChangeRequest} request
     * @param {"Approve" | "Reject" | "Withdraw"} verb
     */
    async #decide(request, verb) {
        const approve = verb === "Approve";
        const effect = approve
            ? "The change takes effect at once."
            : "The request is closed, and its content is deleted.";
        await openDialog({
            title: `${verb} request ${request.id}?`,
            confirm: verb,
            danger: !approve,
            body: () =>
                html`<p><strong>${summary(request)}.</strong> ${effect}</p>
                    ${field("Comment (optional)", html`<input name="comment" autocomplete="off" />`)}`,
            submit: async (values) => {
                const decision = { namespace: this.namespace, id: request.id, comment: String(values.get("comment")) };
                const response = await call(approve ? "review/approve" : "review/reject", decision);
                const state = response.request ? stateName(response.request) : "Closed";
                toast([`${state} request ${request.id}.`, ...(response.warnings ?? [])].join(" "));
            },
        });
        this.#shown.refresh();
    }
}

/** @param {Api<"ReviewTarget">} target */
function historyLink(target) {
    const tab = target.schema ? "schema" : "history";
    const params = target.name ? { entry: targetName(target), tab } : { q: `${target.group}/` };
    return html`<div><a href=${href("config", params)}>${targetTitle(target)}</a></div>`;
}

customElements.define("store-approvals-request", RequestPage);
