import { call } from "../../core/api.js";
import { Query } from "../../core/query.js";
import { can } from "../../core/session.js";

/** @typedef {Api<"RequestSample">} Sample */

const POLL_MS = 2000;

/** As many samples as a member keeps. */
const MAX_SAMPLES = 180;

/** Polls the status of all members for an element. After the first response, it asks only for the new request samples. */
export class ClusterStatus {
    /**
     * The samples of each member by their time. Those of a member that is down stay until they are too old.
     * @type {Map<string, Map<number, Sample>>}
     */
    samples = new Map();

    /** @type {Map<string, number>} when each member last returned samples, by the browser's clock */
    #loadedAt = new Map();

    /** @param {import("lit").ReactiveElement} host */
    constructor(host) {
        this.query = new Query(
            host,
            () => ({ metrics: can("read", "cluster") }),
            async ({ metrics }, signal) => {
                const samples = metrics ? this.#missing() : 0;
                const status = await call("maintenance/cluster-status", { samples }, { signal });
                if (metrics) this.#merge(status);
                return status;
            },
            { everyMs: POLL_MS },
        );
    }

    /** The samples of all members from the last 30 seconds. */
    recent() {
        const since = Number(this.query.value?.now_ms) - 30_000;
        return [...this.samples.values()].flatMap((own) =>
            [...own.values()].filter((sample) => Number(sample.at_ms) > since),
        );
    }

    /** @returns {number} */
    #missing() {
        const interval = Number(this.query.value?.sample_interval_ms);
        if (!interval || this.#loadedAt.size === 0) return MAX_SAMPLES;
        const age = Date.now() - Math.min(...this.#loadedAt.values());
        return Math.max(2, Math.min(MAX_SAMPLES, Math.ceil(age / interval) + 1));
    }

    /** @param {Api<"ClusterStatusResponse">} status */
    #merge(status) {
        const oldest = Number(status.now_ms) - MAX_SAMPLES * Number(status.sample_interval_ms);
        const [samples, loadedAt] = [this.samples, this.#loadedAt];
        this.samples = new Map();
        this.#loadedAt = new Map();
        for (const report of status.members) {
            const name = report.member?.name ?? "";
            const own = new Map([...(samples.get(name) ?? [])].filter(([at]) => at > oldest));
            for (const sample of report.samples) own.set(Number(sample.at_ms), sample);
            this.samples.set(name, own);
            this.#loadedAt.set(name, report.samples_error ? (loadedAt.get(name) ?? 0) : Date.now());
        }
    }
}
