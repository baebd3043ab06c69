import { html, nothing } from "lit";
import { duration } from "../../core/format.js";
import { hrefWith, navigate, route } from "../../core/router.js";
import { segmented } from "../../ui/parts.js";
import { latest } from "./chart.js";

/** @typedef {Api<"RequestSample">} Sample */
/** @typedef {Map<string, Map<number, Sample>>} Samples */

/** The charts of a young cluster span at least this time. */
const MIN_SPAN_MS = 120_000;
/** The periods to choose from, by their minutes. A short one leaves out an old peak that would flatten the lines. */
const PERIODS = { 2: "2 min", 5: "5 min", 15: "15 min" };
const DEFAULT_PERIOD = "15";

const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const rate = (/** @type {number} */ value) => `${compact.format(value)}/s`;
const sum = (/** @type {number[]} */ values) => values.reduce((a, b) => a + b, 0);

function period() {
    return Object.keys(PERIODS).find((minutes) => minutes === route.value.params.minutes) ?? DEFAULT_PERIOD;
}

export function periodChoice() {
    return segmented("Period of the charts", PERIODS, period(), (minutes) =>
        navigate(hrefWith({ minutes }), { replace: true }),
    );
}

/**
 * The charts of request rate, latency and errors.
 * @param {Api<"ClusterStatusResponse">} cluster
 * @param {Samples} samples
 */
export function requestCharts(cluster, samples) {
    const times = timeline(cluster, samples);
    /** @type {(pick: (sample: Sample) => number | null, format: (value: number) => string) => import("./chart.js").ChartData} */
    const data = (pick, format) => ({
        times: times.map((time) => time / 1000),
        series: [...samples].map(([name, own]) => ({
            name,
            values: times.map((time) => (own.has(time) ? pick(/** @type {Sample} */ (own.get(time))) : null)),
        })),
        format,
    });
    const percentile = route.value.params.latency === "p50" ? "p50" : "p99";
    const choice = segmented("Percentile", { p50: "p50", p99: "p99" }, percentile, (value) =>
        navigate(hrefWith({ latency: value === "p50" ? value : undefined }), { replace: true }),
    );
    const missing = cluster.members.filter((report) => report.member?.reachable && report.samples_error);
    return html`<div class="grid">
            ${card(
                "Requests",
                "all members",
                data((sample) => Number(sample.requests_per_second), rate),
                sum,
            )}
            ${card(
                "Latency",
                "slowest member",
                data((sample) => Number(sample[`${percentile}_ms`]) || null, duration),
                (values) => Math.max(...values),
                choice,
            )}
            ${card(
                "Errors",
                "all members",
                data((sample) => Number(sample.errors_per_second), rate),
                sum,
            )}
        </div>
        ${missing.map((report) => html`<small>The charts lack ${report.member?.name}: ${report.samples_error}.</small>`)}`;
}

/**
 * The times of all samples to show, including those for which no member has one.
 * @param {Api<"ClusterStatusResponse">} cluster
 * @param {Samples} samples
 */
function timeline(cluster, samples) {
    const step = Number(cluster.sample_interval_ms);
    const now = Number(cluster.now_ms);
    const known = [...samples.values()].flatMap((own) => [...own.keys()]).filter((time) => time <= now + step);
    const end = Math.max(Math.floor(now / step - 1) * step, ...known);
    const start = Math.max(end - Number(period()) * 60_000, Math.min(end - MIN_SPAN_MS, ...known));
    return Array.from({ length: (end - start) / step + 1 }, (_, i) => start + i * step);
}

/**
 * @param {string} title
 * @param {string} scope what the large number stands for
 * @param {import("./chart.js").ChartData} data
 * @param {(values: number[]) => number} combine
 * @param {unknown} [controls]
 */
function card(title, scope, data, combine, controls = nothing) {
    const current = data.series.flatMap((line) => latest(line.values) ?? []);
    return html`<section class="card chart-card" aria-label=${title}>
        <div class="row between">
            <div>
                <h2>${title}</h2>
                <p>
                    <span class="figure">${current.length ? data.format(combine(current)) : "–"}</span>
                    <small>${current.length ? scope : "no recent requests"}</small>
                </p>
            </div>
            ${controls}
        </div>
        <store-chart label=${title} .data=${data}></store-chart>
    </section>`;
}
