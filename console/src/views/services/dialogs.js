// The dialogs that change an instance or delete a service. Each shows the node's dry run.
import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count, number, printable } from "../../core/format.js";
import { href, navigate, route } from "../../core/router.js";
import { can } from "../../core/session.js";
import { openDialog } from "../../ui/dialog.js";
import { icon } from "../../ui/icons.js";
import { field, notice } from "../../ui/parts.js";
import { confirmPlan } from "../../ui/plan-dialog.js";
import { toast } from "../../ui/toast.js";
import { callNotices } from "./calls.js";
import { percent, statement, weightOf } from "./describe.js";
import { DRAIN_REASON } from "./hosts.js";
import { NODES } from "./registry.js";

/** @typedef {import("./registry.js").Registered} Registered */
/** @typedef {ApiRequest<"traffic/change-service">} Change */
/** @typedef {Api<"ChangeServiceResponse">} Effect */

const MAX_WEIGHT = 6_553_500;

/**
 * @param {Registered} state
 * @param {boolean} [compact] for a row of a table
 */
export function instanceActions(state, compact = false) {
    /** @type {(label: string, action: (state: Registered) => unknown, content?: unknown) => unknown} */
    const button = (label, action, content = label) => {
        const classes = `${compact ? "small" : ""} ${action === deregister ? "danger" : ""}`;
        return html`<button
            class=${classes}
            title=${label}
            aria-label="${label} ${state.instance.id}"
            @click=${() => action(state)}
        >
            ${content}
        </button>`;
    };
    return html`${state.instance.draining && !state.drained_by_node ? button("Undrain", undrain) : button("Drain", drain)}
    ${button("Weight", setWeight)}
    ${button("Deregister", deregister, html`${icon("trash")}${compact ? nothing : "Deregister"}`)}`;
}

/**
 * Shows the effect of a change, and makes the change only if it still has that effect.
 * @param {Pick<import("../../ui/plan-dialog.js").PlanOptions<Effect, void>, "title" | "confirm" | "danger" | "inputs" | "body">} dialog
 * @param {(values: FormData) => Change} change
 * @param {(effect: Effect) => void} done
 */
function confirmChange(dialog, change, done) {
    const { namespace } = route.value;
    return confirmPlan({
        ...dialog,
        plan: (values) => call("traffic/change-service", { namespace, ...change(values), dry_run: true }),
        outcome: ({ effect }) => effect,
        submit: async ({ effect }, values) =>
            done(await call("traffic/change-service", { namespace, ...change(values), if_effect: effect })),
    });
}

/**
 * @param {Api<"Instance">} instance
 * @param {Change["action"]} action
 * @returns {Change}
 */
function changeOf({ service, node, id }, action) {
    return { service, node, id, action };
}

/** @param {Effect} effect */
function location({ instance_before: instance }) {
    return instance && html`<strong>${printable(instance.address)}</strong> on ${printable(instance.node)}`;
}

/**
 * @param {string} service
 * @param {Effect} effect
 */
function consequences(service, { before, after, instance_before, instance_after }) {
    if (!before || !after) return nothing;
    const why = instance_after?.reason ? ` (${instance_after.reason})` : "";
    const share = `Its share of the calls is ${percent(instance_before?.percent ?? 0)} now, and ${percent(instance_after?.percent ?? 0)} afterwards${why}.`;
    const called = `The calls to ${service} then go to ${count(after.called_instances, "instance")} (now ${number(before.called_instances)}).`;
    return html`${notice("info", `${share} ${called}${before.failover && !after.failover ? " The failover ends." : ""}`)}
    ${callNotices(after, "afterwards, ")}
    ${after.notes.length ? html`<small>${after.notes.map(statement).join(" ")}</small>` : nothing}`;
}

/** @param {Registered} state */
function drain({ instance }) {
    const name = printable(instance.id);
    /** @param {Effect} effect */
    const body = (effect) =>
        html`<p>
                ${location(effect)} stays registered, but gets no new requests until you undrain it, even if it
                restarts, or is removed and returns within 24 hours.
            </p>
            ${consequences(instance.service, effect)}`;
    return confirmChange(
        { title: `Drain ${name}?`, confirm: "Drain", danger: true, body },
        () => changeOf(instance, "ACTION_DRAIN"),
        () => toast(`${name} is draining.`),
    );
}

/** @param {Registered} state */
function undrain({ instance }) {
    const name = printable(instance.id);
    /** @param {Effect} effect */
    const body = (effect) =>
        html`<p>This ends the drain of ${location(effect)}.</p>
            ${consequences(instance.service, effect)}`;
    return confirmChange(
        { title: `Undrain ${name}?`, confirm: "Undrain", body },
        () => changeOf(instance, "ACTION_UNDRAIN"),
        ({ instance_after: after }) =>
            toast(`${name} was undrained${after?.called === false ? `, but gets no calls: ${after.reason}` : ""}.`),
    );
}

/** @param {Registered} state */
function setWeight({ instance, override }) {
    const name = printable(instance.id);
    let reset = false;
    /** @param {() => void} update */
    const inputs = (update) => {
        const toggle = () => {
            reset = !reset;
            update();
        };
        const weight = html`<input
            type="number"
            name="weight"
            required
            min="1"
            max=${MAX_WEIGHT}
            value=${weightOf(instance)}
            ?disabled=${reset}
        />`;
        const own = html`<label class="check"
            ><input type="checkbox" @input=${toggle} />Use the application's own weight instead</label
        >`;
        return html`${field("Weight", weight, "It replaces the application's own, also after a restart. To stop all requests, drain the instance.")}
        ${override?.weight ? own : nothing}`;
    };
    /** @param {Effect} effect */
    const body = (effect) =>
        html`<p>${location(effect)} gets the weight ${number(effect.instance_after?.weight ?? 0)}.</p>
            ${consequences(instance.service, effect)}`;
    return confirmChange(
        { title: `Weight of ${name}`, confirm: "Set weight", inputs, body },
        (values) =>
            reset
                ? changeOf(instance, "ACTION_RESET_WEIGHT")
                : { ...changeOf(instance, "ACTION_SET_WEIGHT"), weight: Number(values.get("weight")) },
        ({ instance_after }) => toast(`${name} now has the weight ${instance_after?.weight}.`),
    );
}

/** @param {Registered} state */
function deregister({ instance }) {
    const name = printable(instance.id);
    /** @param {Effect} effect */
    const body = (effect) =>
        html`<p>
                This removes ${location(effect)} with its checks. The process is not stopped.
                ${Number(instance.ttl_ms) ? "If it still sends heartbeats, it will register again. To keep requests away from it, drain it instead." : nothing}
            </p>
            ${consequences(instance.service, effect)}`;
    return confirmChange(
        { title: `Deregister ${name}?`, confirm: "Deregister", danger: true, body },
        () => changeOf(instance, "ACTION_DEREGISTER"),
        () => {
            toast(`${name} was deregistered.`);
            if (route.value.params.id) navigate(href("services", { service: instance.service }), { replace: true });
        },
    );
}

/**
 * Says why a host is draining, and offers to end that.
 * @param {Api<"InstanceState"> | undefined} record
 */
export function hostDrainNotice(record) {
    const host = record?.instance;
    if (!host?.draining) return nothing;
    const reason = host.metadata[DRAIN_REASON]
        ? html`Reason: <bdi>${host.metadata[DRAIN_REASON]}</bdi>`
        : "No reason was given.";
    const open = () =>
        openDialog({
            title: `Undrain the node ${printable(host.node)}?`,
            body: () =>
                html`<p>
                        Its healthy instances of all services get requests again, except those that were drained
                        themselves.
                    </p>
                    <p class="muted">${reason}</p>`,
            confirm: "Undrain",
            submit: async () => {
                await call("discovery/update-instance", {
                    namespace: route.value.namespace,
                    ref: { service: NODES, node: host.node, id: host.id },
                    draining: false,
                });
                toast(`${printable(host.node)} was undrained.`);
            },
        });
    return notice(
        "warning",
        html`<div class="row between">
            <span><strong>The node is draining.</strong> ${reason}</span>
            ${can("write", "services", route.value.namespace, NODES) ? html`<button class="small" @click=${open}>Undrain node</button>` : nothing}
        </div>`,
    );
}

/** @param {string} service */
export function deleteService(service) {
    /** @param {Effect} effect */
    const body = ({ after }) =>
        html`<p>
                The service has no instances and no failover. This removes its name, its settings for protection and
                load balancing, and the drains and weights of its former instances. A traffic policy is not deleted.
            </p>
            ${after && callNotices(after, "afterwards, ")}`;
    return confirmChange(
        { title: `Delete ${service}?`, confirm: "Delete", danger: true, body },
        () => ({ service, action: "ACTION_DELETE" }),
        () => {
            toast(`Deleted ${service}.`);
            navigate(href("services"), { replace: true });
        },
    );
}
