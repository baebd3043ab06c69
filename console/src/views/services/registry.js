import { call } from "../../core/api.js";
import { Query } from "../../core/query.js";
import { Subscription } from "../../core/subscription.js";

/** @typedef {Api<"InstanceState"> & {instance: Api<"Instance">}} Registered */

/** Changes are collected for this long, so that a burst of them causes few renders. */
const BATCH_MS = 40;

/** Callers and acknowledgements are not in the log, so they cannot be watched. */
export const POLL_MS = 3000;

export const compareNames = new Intl.Collator("en", { numeric: true }).compare;

/** The reserved service that holds the records of hosts. */
export const NODES = "/nodes";

/** @param {{service?: string, node?: string, id?: string}} instance */
export function instanceKey({ service, node = "", id }) {
    return `${id}\n${node}\n${service}`;
}

/**
 * Polls the node's description of a service.
 * @param {import("../../core/view.js").View} host
 * @param {string} service
 */
export function reportQuery(host, service) {
    return new Query(
        host,
        () => ({ namespace: host.namespace, service }),
        async (request, signal) =>
            /** @type {import("./calls.js").Report} */ (await call("traffic/describe-service", request, { signal })),
        { everyMs: POLL_MS },
    );
}

/** A live copy of the services and instances in a scope, as far as the user may read them. */
export class Registry {
    /**
     * The last complete state, with the instances sorted by id. It stays on screen while the stream reconnects.
     * @type {{services: Map<string, Api<"ServiceSummary">>, instances: Registered[]} | undefined}
     */
    value;

    #host;
    #onChange;
    #subscription;
    /** @type {Map<string, Api<"ServiceSummary">>} */
    #services = new Map();
    /** @type {Map<string, Registered>} */
    #instances = new Map();
    #complete = false;
    #timer = 0;

    /**
     * @param {import("../../core/view.js").View} host
     * @param {() => ApiRequest<"discovery/watch-services">} scope evaluated before each render
     * @param {(value: {instances: Registered[]}) => unknown} [onChange]
     */
    constructor(host, scope, onChange) {
        this.#host = host;
        this.#onChange = onChange;
        this.#subscription = new Subscription(
            host,
            "discovery/watch-services",
            () => ({ namespace: host.namespace, local_only: true, readable_only: !scope().service, ...scope() }),
            (message, fresh) => this.#receive(message, fresh),
        );
    }

    get error() {
        return this.#subscription.error;
    }

    /**
     * @param {Api<"WatchServicesResponse">} message
     * @param {boolean} fresh
     */
    #receive(message, fresh) {
        if (fresh) {
            this.#services.clear();
            this.#instances.clear();
            this.#complete = false;
        }
        for (const name of message.services_removed) this.#services.delete(name);
        for (const ref of message.removed) this.#instances.delete(instanceKey(ref));
        for (const summary of message.services) this.#services.set(summary.service, summary);
        for (const state of /** @type {Registered[]} */ (message.instances))
            this.#instances.set(instanceKey(state.instance), state);
        this.#complete ||= message.complete;
        if (this.#complete && !this.#timer)
            this.#timer = setTimeout(() => this.#show(), message.complete ? 0 : BATCH_MS);
    }

    #show() {
        this.#timer = 0;
        if (!this.#complete) return;
        // The map keeps this order, so the next sort takes linear time.
        this.#instances = new Map([...this.#instances].sort(([a], [b]) => compareNames(a, b)));
        this.value = { services: new Map(this.#services), instances: [...this.#instances.values()] };
        this.#host.requestUpdate();
        this.#onChange?.(this.value);
    }
}
