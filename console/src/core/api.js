// The client of the JSON API. The console makes no other requests.
import { Signal } from "./signal.js";
import { EventParser } from "./sse.js";

const BASE = new URL("../../api/v1/", import.meta.url);
const TOKEN_KEY = `store.token ${BASE.pathname}`;
const TIMEOUT_MS = 30_000;
/** The node sends a heartbeat on an idle stream every 15 s. A stream that misses one is frozen. */
const STREAM_IDLE_MS = 20_000;

/** The reads that a node can also serve from its own state. */
const LOCAL_READS =
    /^(kv\/(get|history|list|range|search)|config\/(browse|get|history|list-schemas|search)|locks\/(describe-lock|list-locks)|lease\/list|(gateway|traffic|znodes)\/get)$/;

/** The methods whose request holds its own credential. */
const LOGIN_METHODS = /^access\/(login|change-password|\w+-oidc-\w+)$/;

/** The methods whose request or response holds a password or a token. */
const CREDENTIAL_METHODS = /^access\/(login|change-password|create-token|\w+-oidc-login)$/;

const PLAINTEXT_KEY = `store.insecure-plaintext ${BASE.pathname}`;

/** Whether this tab may send credentials: over HTTPS, to loopback, or because the user has accepted the risk. */
export const maySendCredentials = new Signal(isSecureContext || sessionStorage.getItem(PLAINTEXT_KEY) !== null);
maySendCredentials.subscribe((value) =>
    value ? sessionStorage.setItem(PLAINTEXT_KEY, "true") : sessionStorage.removeItem(PLAINTEXT_KEY),
);

/** The token of this tab. It is not a cookie, so the browser never attaches it to a request that another site makes. */
export const token = new Signal((maySendCredentials.value && sessionStorage.getItem(TOKEN_KEY)) || "");
token.subscribe((value) => (value ? sessionStorage.setItem(TOKEN_KEY, value) : sessionStorage.removeItem(TOKEN_KEY)));

/** Whether the node responded to the last request. */
export const online = new Signal(true);

/** Whether a reverse proxy refused the last request, because the user must sign in to the proxy. */
export const proxyRefused = new Signal(false);

/** Whether a request without a token may use the Authorization header that the browser or a reverse proxy adds. */
export const ambientCredential = new Signal(true);

/** True while the node has no leader. Reads then return its own state, which may be old. */
export const leaderless = new Signal(false);

/** Counts the sign-ins as another user. A request of one user is never repeated as the next. */
export const userChanges = new Signal(0);

/** True from the moment that the node rejects the token until the user has signed in again. */
export const expired = new Signal(false);

/** @type {ApiError | undefined} why the node last rejected the token */
export let rejection;

/** Tries to replace a token that the node has rejected, without asking the user. */
let renewToken = async () => {};

/** @param {() => Promise<void>} renew */
export function setTokenRenewal(renew) {
    renewToken = renew;
}

/** A failed call. `reason` is a code of docs/reference/errors.md, UNREACHABLE if the node did not respond, or FROZEN. */
export class ApiError extends Error {
    /** @param {{code: string, reason: string, message: string, metadata?: Record<string, string>}} error */
    constructor({ code, reason, message, metadata }) {
        super(message);
        this.code = code;
        this.reason = reason;
        this.metadata = metadata ?? {};
    }

    /** Whether a read may succeed if it is repeated later. */
    get temporary() {
        return ["UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED"].includes(this.code) || this.reason === "OVERLOADED";
    }
}

/**
 * Whether a read was denied. Such a read is repeated once: a node that is catching up with the leader may have
 * admitted it as anonymous, before it knew the token.
 * @param {unknown} failure
 */
export function isDenial(failure) {
    return failure instanceof ApiError && failure.code === "PERMISSION_DENIED";
}

/**
 * @typedef {object} CallOptions
 * @property {AbortSignal} [signal]
 * @property {string} [token] used instead of the tab's token; if it is rejected, the call fails
 */

/**
 * Calls a unary method. If the login has expired, the call waits until the user has signed in again.
 * @template {Method} M
 * @param {M} method
 * @param {ApiRequest<M>} request
 * @param {CallOptions} [options]
 * @returns {Promise<ApiResponse<M>>}
 */
export async function call(method, request, options = {}) {
    const local = LOCAL_READS.test(method) && leaderless.value;
    const body = local ? { ...request, read: { consistency: "READ_CONSISTENCY_SERIALIZABLE" } } : request;
    try {
        const response = await send(method, body, options, {});
        return await response.json().catch((failure) => unreachable(failure, options.signal));
    } catch (failure) {
        const noLeader = failure instanceof ApiError && failure.reason === "NO_LEADER";
        if (!noLeader || local || !LOCAL_READS.test(method)) throw failure;
        leaderless.value = true;
        return call(method, request, options);
    }
}

/**
 * Calls a streaming method, and yields its responses.
 * @template {Method} M
 * @param {M} method
 * @param {ApiRequest<M>} request
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<ApiResponse<M>>}
 */
export async function* stream(method, request, signal) {
    const response = await send(method, request, { signal }, { accept: "text/event-stream" });
    const reader = /** @type {ReadableStream} */ (response.body).pipeThrough(new TextDecoderStream()).getReader();
    const parser = new EventParser();
    try {
        for (;;) {
            let frozen = false;
            const idle = setTimeout(() => {
                frozen = true;
                void reader.cancel();
            }, STREAM_IDLE_MS);
            const { value, done } = await reader
                .read()
                .catch((failure) => unreachable(failure, signal))
                .finally(() => clearTimeout(idle));
            if (frozen)
                throw new ApiError({ code: "UNAVAILABLE", reason: "FROZEN", message: "The node has stopped sending." });
            if (done) return;
            for (const event of parser.push(value)) {
                signal.throwIfAborted();
                if (event.type === "error") throw new ApiError(JSON.parse(event.data).error);
                yield JSON.parse(event.data);
            }
        }
    } finally {
        // This frees the connection if the caller stops early.
        reader.cancel().catch(() => {});
    }
}

/**
 * @param {string} method
 * @param {unknown} request
 * @param {CallOptions} options
 * @param {Record<string, string>} headers
 * @returns {Promise<Response>}
 */
async function send(method, request, options, headers) {
    const user = userChanges.value;
    let mayRenew = true;
    while (user === userChanges.value) {
        const bearer = options.token ?? token.value;
        if (!maySendCredentials.value) refuseCredentials(method, request, bearer);
        const ambient = ambientCredential.value && !LOGIN_METHODS.test(method);
        const response = await fetchHead(new URL(method, BASE), options.signal, {
            method: "POST",
            redirect: "manual",
            headers: {
                "content-type": "application/json",
                ...headers,
                "x-requested-with": "store-console",
                // Authorization is left to a reverse proxy that has its own users.
                ...(bearer || !ambient ? { "x-store-token": bearer || "none" } : {}),
            },
            body: JSON.stringify(request),
        });
        if (response.ok) {
            proxyRefused.value = false;
            online.value = true;
            return response;
        }
        // A response without an error object comes from a reverse proxy.
        const body = await response.json().catch(() => undefined);
        if (!body?.error?.code) return failAtProxy(response, options.signal);
        proxyRefused.value = false;
        online.value = true;
        const error = new ApiError(body.error);
        if (error.code !== "UNAUTHENTICATED" || options.token !== undefined) throw error;
        // The request was not executed, so it is safe to repeat, even if it is a write.
        if (mayRenew && bearer === token.value) {
            mayRenew = false;
            await renewToken();
        }
        if (bearer === token.value) await signedInAgain(error);
    }
    const message = "Nothing was changed, because you signed in as another user. Try again.";
    throw new ApiError({ code: "CANCELLED", reason: "CANCELED", message });
}

/**
 * @param {string} method
 * @param {unknown} request
 * @param {string} bearer
 */
function refuseCredentials(method, request, bearer) {
    const { password } = /** @type {{password?: string}} */ (request);
    if (!bearer && !password && !CREDENTIAL_METHODS.test(method)) return;
    const message =
        "Nothing was sent, because others on the network could read the password or token. Open the console over HTTPS, or allow insecure plaintext in the sign-in dialog.";
    throw new ApiError({ code: "INVALID_ARGUMENT", reason: "INVALID_ARGUMENT", message });
}

/**
 * @param {Response} response
 * @param {AbortSignal} [signal]
 * @returns {never}
 */
function failAtProxy({ status, type }, signal) {
    signal?.throwIfAborted();
    if (status === 413) {
        const message = "A reverse proxy refused the request as too large (HTTP 413). Raise its limit to 4 MiB.";
        throw new ApiError({ code: "INVALID_ARGUMENT", reason: "TOO_LARGE", message });
    }
    if (type !== "opaqueredirect" && status !== 401 && status !== 403) return unreachable(`HTTP ${status}`);
    proxyRefused.value = true;
    online.value = false;
    const message = `A reverse proxy refused the request (${status ? `HTTP ${status}` : "a redirect"}). Sign in to the proxy in another tab, and try again.`;
    throw new ApiError({ code: "UNAVAILABLE", reason: "UNREACHABLE", message });
}

/**
 * Like `fetch`, with a timeout for the response headers.
 * @param {URL} url
 * @param {AbortSignal | undefined} signal
 * @param {RequestInit} init
 */
async function fetchHead(url, signal, init) {
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), TIMEOUT_MS);
    try {
        return await fetch(url, {
            ...init,
            signal: signal ? AbortSignal.any([signal, timeout.signal]) : timeout.signal,
        });
    } catch (failure) {
        return unreachable(failure, signal);
    } finally {
        clearTimeout(timer);
    }
}

/**
 * @param {ApiError} error
 * @returns {Promise<void>}
 */
function signedInAgain(error) {
    rejection = error;
    expired.value = true;
    return new Promise((resolve) => {
        const unsubscribe = expired.subscribe(() => {
            unsubscribe();
            resolve();
        });
    });
}

/**
 * @param {unknown} cause
 * @param {AbortSignal} [signal]
 * @returns {never}
 */
function unreachable(cause, signal) {
    signal?.throwIfAborted();
    proxyRefused.value = false;
    online.value = false;
    const status = typeof cause === "string" ? ` (${cause})` : "";
    const message = `The node did not respond${status}. If you were making a change, check whether it took effect.`;
    throw new ApiError({ code: "UNAVAILABLE", reason: "UNREACHABLE", message });
}
