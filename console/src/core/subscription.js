import { ApiError, isDenial, stream } from "./api.js";
import { Freshness } from "./freshness.js";
import { identity } from "./session.js";
import { updates } from "./windows.js";

const RETRY_MS = 1000;
const POLL_MS = 2000;
const REFUSED_RETRY_MS = 5000;

/**
 * Keeps a stream open for an element, and reconnects after a failure. In a window that must poll (see
 * windows.js), it opens the stream only until the current state has arrived.
 * @template {Method} M
 */
export class Subscription {
    /**
     * Why the node refuses the stream. Only a denial ends it for good.
     * @type {Error | undefined}
     */
    error;

    #host;
    #method;
    #request;
    #onMessage;
    /** @type {string | undefined} */
    #key;

    #running = new AbortController();
    #unsubscribe = () => {};
    #freshness = new Freshness(() => this.#host.requestUpdate());

    /**
     * @param {import("lit").ReactiveElement} host
     * @param {M} method
     * @param {() => ApiRequest<M> | undefined} request evaluated before each render; undefined closes the stream
     * @param {(message: ApiResponse<M>, fresh: boolean) => void} onMessage `fresh` is true for the first message of a stream.
     *     The host is not rendered again unless the function requests it.
     */
    constructor(host, method, request, onMessage) {
        this.#host = host;
        this.#method = method;
        this.#request = request;
        this.#onMessage = onMessage;

        host.addController(this);
    }

    /** Whether the stream is refused, broken or frozen. */
    get stopped() {
        return this.#freshness.stopped;
    }

    hostConnected() {
        this.#unsubscribe = updates.subscribe(this.#restart);
        this.#host.requestUpdate();
    }

    hostDisconnected() {
        this.#unsubscribe();
        this.#running.abort();
        this.#freshness.reset();
        this.#key = undefined;
    }

    hostUpdate() {
        // The node filters a stream by the permissions that the user had when it was opened.
        const key = JSON.stringify([this.#request(), identity.value?.mode, identity.value?.grants]);
        if (key === this.#key || !this.#host.isConnected) return;
        this.#key = key;

        this.#restart();
    }

    #restart = () => {
        this.#running.abort();
        this.#running = new AbortController();
        this.error = undefined;
        this.#freshness.reset();
        const request = this.#request();
        if (request !== undefined && updates.value !== "none") void this.#run(request, this.#running.signal);
    };

    /**
     * @param {ApiRequest<M>} request
     * @param {AbortSignal} signal
     */
    async #run(request, signal) {
        const polling = updates.value === "poll";
        let denials = 0;
        let previous = "";
        while (!signal.aborted) {
            this.#freshness.expect();
            try {
                let fresh = true;
                for await (const message of stream(this.#method, request, signal)) {
                    this.error = undefined;
                    this.#freshness.reset();
                    denials = 0;
                    const last = polling && /** @type {{complete?: boolean}} */ (message).complete !== false;
                    // A poll that finds nothing new must not make the page load everything again.
                    /** @type {string} */
                    const state = fresh && last ? JSON.stringify(message) : "";
                    if (!state || state !== previous) this.#onMessage(message, fresh);
                    [previous, fresh] = [state, false];
                    if (last) break;
                }
            } catch (failure) {
                if (signal.aborted) return;
                if (isDenial(failure) ? ++denials > 1 : !(failure instanceof ApiError && isPassing(failure))) {
                    this.error = /** @type {Error} */ (failure);
                    this.#freshness.stop(failure);
                    if (isDenial(failure)) return;
                } else if (failure instanceof ApiError && failure.reason === "FROZEN") this.#freshness.stop();
            }
            const delay = this.error ? REFUSED_RETRY_MS : polling ? POLL_MS : RETRY_MS;
            await new Promise((resolve) => setTimeout(resolve, delay));
        }
    }
}

/**
 * Whether a new stream is likely to succeed at once.
 * @param {ApiError} failure
 */
function isPassing(failure) {
    return failure.temporary || failure.code === "UNAUTHENTICATED";
}
