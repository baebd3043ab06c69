// The dialogs that change an instance or delete a service.
import { html, nothing } from "lit";
import { call } from "../../core/api.js";
import { count, printable } from "../../core/format.js";
import { href, navigate, route } from "../../core/router.js";
import { can } from "../../core/session.js";
import { openDialog } from "../../ui/dialog.js";
import { icon } from "../../ui/icons.js";
import { field, inputValue, notice } from "../../ui/parts.js";
import { toast } from "../../ui/toast.js";
import { addressOf, weightOf } from "./describe.js";
import { isAvailable } from "./health.js";
import { DRAIN_REASON } from "./hosts.js";
import { NODES } from "./registry.js";

/** @typedef {import("./registry.js").Registered} Registered */

/**
 * A dialog for an instance. `others` are the other available instances of its service.
 * @typedef {(state: Registered, others: Registered[]) => Promise<unknown>} Action
 */

const MAX_WEIGHT = 6_553_500;
const UNDRAINED = { draining: false, metadata_removed: [DRAIN_REASON] };

/**
 * @param {Registered} state
 * @param {Registered[]} instances includes all instances of the service
 * @param {boolean} [compact] for a row of a table
 */
export function instanceActions(state, instances, compact = false) {
    /** @type {(label: string, action: Action, content?: unknown) => unknown} */
    const button = (label, action, content = label) => {
        const open = () =>
            action(
                state,
                instances.filter(
                    (other) =>
                        other !== state && other.instance.service === state.instance.service && isAvailable(other),
                ),
            );
        const classes = `${compact ? "small" : ""} ${action === deregister ? "danger" : ""}`;
        return html`<button class=${classes} title=${label} aria-label="${label} ${state.instance.id}" @click=${open}>
            ${content}
        </button>`;
    };
    return html`${state.instance.draining && !state.drained_by_node ? button("Undrain", undrain) : button("Drain", drain)}
    ${button("Weight", setWeight)}
    ${button("Deregister", deregister, html`${icon("trash")}${compact ? nothing : "Deregister"}`)}`;
}

/** @param {Api<"Instance">} instance */
function requestFor({ service, node, id }) {
    return { namespace: route.value.namespace, ref: { service, node, id } };
}

/** @param {Api<"Instance">} instance */
function location(instance) {
    return html`<strong>${printable(addressOf(instance))}</strong> on ${printable(instance.node)}`;
}

/**
 * Says what the service is left with once an instance gets no requests.
 * @param {Registered} state
 * @param {Registered[]} others
 */
function remainder(state, others) {
    const { service, version } = state.instance;
    if (!others.length)
        return notice("warning", `${service} has no other available instance, so requests to it will fail.`);
    const left = `${service} keeps ${count(others.length, "available instance")}`;
    if (version && isAvailable(state) && !others.some(({ instance }) => instance.version === version))
        return notice(
            "warning",
            `${left}, but none of version ${printable(version)}. Requests that are routed to this version will fail.`,
        );
    return notice("info", `${left}.`);
}

/**
 * @param {Api<"Instance">} instance
 * @param {ApiRequest<"discovery/update-instance">} changes
 * @param {string} result
 */
async function update(instance, changes, result) {
    const { still_draining } = await call("discovery/update-instance", { ...requestFor(instance), ...changes });
    toast(`${printable(instance.id)} ${result}${still_draining ? ", but its application still drains it" : ""}.`);
}

/** @type {Action} */
function drain(state, others) {
    const { instance } = state;
    return openDialog({
        title: `Drain ${printable(instance.id)}?`,
        body: () =>
            html`<p>
                    ${location(instance)} stays registered, but gets no new requests until you undrain it, even if it
                    restarts, or is removed and returns within 24 hours.
                </p>
                ${remainder(state, others)}`,
        confirm: "Drain",
        danger: true,
        submit: () => update(instance, { draining: true }, "is draining"),
    });
}

/** @type {Action} */
function undrain({ instance, node }) {
    return openDialog({
        title: `Undrain ${printable(instance.id)}?`,
        body: () =>
            html`<p>${location(instance)} gets requests again while it is healthy.</p>
                ${node?.instance?.draining ? notice("warning", "Its node is draining too, and must be undrained separately.") : nothing}`,
        confirm: "Undrain",
        submit: () => update(instance, UNDRAINED, "was undrained"),
    });
}

/** @type {Action} */
function setWeight({ instance, override }, others) {
    const rest = others.reduce((sum, other) => sum + weightOf(other.instance), 0);
    let weight = weightOf(instance);
    return openDialog({
        title: `Weight of ${printable(instance.id)}`,
        body: (render) => {
            /** @param {Event} event */
            const onInput = (event) => {
                weight = Number(inputValue(event));
                render();
            };
            const hint =
                weight >= 1
                    ? `${Number(((100 * weight) / (weight + rest)).toPrecision(3))}% of the total weight, beside ${count(others.length, "other available instance")}.`
                    : "The smallest weight is 1. To stop all requests, drain the instance.";
            const input = field(
                "Weight",
                html`<input
                    type="number"
                    required
                    min="1"
                    max=${MAX_WEIGHT}
                    value=${weightOf(instance)}
                    @input=${onInput}
                />`,
                hint,
            );
            const reset = html`<label class="check"
                ><input type="checkbox" name="reset" />Use the application's own weight instead</label
            >`;
            return html`${input}
                <p class="muted">This weight replaces the application's own, also after a restart.</p>
                ${override?.weight ? reset : nothing}`;
        },
        confirm: "Set weight",
        submit: (values) =>
            values.has("reset")
                ? update(instance, { reset_weight: true }, "has its own weight again")
                : update(instance, { weight }, `now has the weight ${weight}`),
    });
}

/** @type {Action} */
function deregister(state, others) {
    const { instance, checks } = state;
    return openDialog({
        title: `Deregister ${printable(instance.id)}?`,
        body: () =>
            html`<p>
                    This removes
                    ${location(instance)}${checks.length ? `, with its ${count(checks.length, "check")}` : ""}. The
                    process is not stopped.
                    ${Number(instance.ttl_ms) ? "If it still sends heartbeats, it will register again. To keep requests away from it, drain it instead." : nothing}
                </p>
                ${remainder(state, others)}`,
        confirm: "Deregister",
        danger: true,
        submit: async () => {
            const { found } = await call("discovery/deregister", requestFor(instance));
            toast(`${printable(instance.id)} was ${found ? "" : "already "}deregistered.`);
            if (route.value.params.id) navigate(href("services", { service: instance.service }), { replace: true });
        },
    });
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
                await call("discovery/update-instance", { ...requestFor(host), ...UNDRAINED });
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
    return openDialog({
        title: `Delete ${service}?`,
        body: () =>
            html`<p>
                The service has no local instances. This removes its name, its settings for protection and load
                balancing, and the drains and weights of its former instances. A traffic policy is not deleted.
            </p>`,
        confirm: "Delete",
        danger: true,
        submit: async () => {
            await call("discovery/forget-service", { namespace: route.value.namespace, service });
            toast(`Deleted ${service}.`);
            navigate(href("services"), { replace: true });
        },
    });
}
