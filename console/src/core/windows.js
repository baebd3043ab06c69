// Decides which windows keep their streams open. Over HTTP/1.1, a browser opens six connections to a node for all of its
// windows, so three windows with two streams each would block every request. Web Locks would need a secure context.
import { Signal } from "./signal.js";

const STREAMING_WINDOWS = 2;

/** The visible windows that were used last stream, the other visible ones poll, and hidden ones do neither. */
export const updates = new Signal(/** @type {"stream" | "poll" | "none"} */ ("none"));

const [page] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
const multiplexed = /^h[23]/.test(page?.nextHopProtocol ?? "");
const id = Math.random();
const channel = new BroadcastChannel("store.windows");

/**
 * The visible windows that were used after this one. A window that crashed stays here until this one is used again.
 * @type {Set<number>}
 */
const newer = new Set();

function decide() {
    updates.value = document.hidden ? "none" : multiplexed || newer.size < STREAMING_WINDOWS ? "stream" : "poll";
}

function announce() {
    newer.clear();
    channel.postMessage({ id, visible: !document.hidden });
    decide();
}

channel.addEventListener("message", ({ data }) => {
    if (data.visible) newer.add(data.id);
    else newer.delete(data.id);
    decide();
});
document.addEventListener("visibilitychange", announce);
addEventListener("focus", announce);
addEventListener("pagehide", () => channel.postMessage({ id, visible: false }));
announce();
