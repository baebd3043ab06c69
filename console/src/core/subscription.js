import { ApiError, isDenial, stream } from "./api.js";
import { identity } from "./session.js";
import { updates } from "./windows.js";

const RETRY_MS = 1000;
const POLL_MS = 2000;

/**
 * Keeps a stream open for an element, and reconnects after a failure. In a window that must poll (see
 * windows.js), it opens the stream only until the current state has arrived.
 * @template {Method} M
 */
export class Subscription {
    /**
     * The error that ended the stream for good, such as a denial.
     * @type {Error | undefined}
     */
    error;

    #host;
    #method;
    #request;
    #onMessage;
    #resume;
    /** @type {string | undefined} */
    #key;
    /** @type {string | undefined} */
    #lastEventId;
    #running = new AbortController();
    #unsubscribe = () => {};

    /**
     * @param {import("lit").ReactiveElement} host
     * @param {M} method
     * @param {() => ApiRequest<M> | undefined} request evaluated before each render; undefined closes the stream
     * @param {(message: ApiResponse<M>, fresh: boolean) => void} onMessage `fresh` is true for the first message of a stream
     *     that does not continue an earlier one. The host is not rendered again unless the function requests it.
     * @param {{resume?: boolean}} [options] `resume` reconnects after the last revision instead of starting anew
     */
    constructor(host, method, request, onMessage, { resume = false } = {}) {
        this.#host = host;
        this.#method = method;
        this.#request = request;
        this.#onMessage = onMessage;
        this.#resume = resume;
        host.addController(this);
    }

    hostConnected() {
        this.#unsubscribe = updates.subscribe(this.#restart);
        this.#host.requestUpdate();
    }

    hostDisconnected() {
        this.#unsubscribe();
        this.#running.abort();
        this.#key = undefined;
    }

    hostUpdate() {
        // The node filters a stream by the permissions that the user had when it was opened.
        const key = JSON.stringify([this.#request(), identity.value?.mode, identity.value?.grants]);
        if (key === this.#key || !this.#host.isConnected) return;
        this.#key = key;
        this.#lastEventId = undefined;
        this.#restart();
    }

    #restart = () => {
        this.#running.abort();
        this.#running = new AbortController();
        this.error = undefined;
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
            try {
                let fresh = this.#lastEventId === undefined;
                for await (const { id, message } of stream(this.#method, request, {
                    signal,
                    lastEventId: this.#lastEventId,
                })) {
                    if (this.#resume) this.#lastEventId = id ?? this.#lastEventId;
                    denials = 0;
                    const last = polling && /** @type {{complete?: boolean}} */ (message).complete !== false;
                    // A poll that finds nothing new must not make the page load everything again.
                    const state = fresh && last ? JSON.stringify(message) : "";
                    if (!state || state !== previous) this.#onMessage(message, fresh);
                    [previous, fresh] = [state, false];
                    if (last) break;
                }
            } catch (failure) {
                if (signal.aborted) return;
                if (isDenial(failure) ? ++denials > 1 : !this.#canRetry(failure)) {
                    this.error = /** @type {Error} */ (failure);
                    this.#host.requestUpdate();
                    return;
                }
            }
            await new Promise((resolve) => setTimeout(resolve, polling ? POLL_MS : RETRY_MS));
        }
    }

    /** @param {unknown} failure */
    #canRetry(failure) {
        if (!(failure instanceof ApiError)) return false;
        if (failure.reason === "COMPACTED" && this.#lastEventId !== undefined) {
            this.#lastEventId = undefined;
            return true;
        }
        return failure.temporary || failure.code === "UNAUTHENTICATED";
    }
}
