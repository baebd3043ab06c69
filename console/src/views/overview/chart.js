import { html } from "lit";
import { Component, loadStyles } from "../../core/element.js";
import { Signal } from "../../core/signal.js";
import { theme } from "../../shell/theme.js";

/** @import uPlot from "uplot" */

/** The library is as large as the rest of the view, so the view appears first and the lines follow. */
const library = new Signal(/** @type {typeof uPlot | undefined} */ (undefined));
void Promise.all([import("uplot"), loadStyles(new URL("uPlot.min.css", import.meta.resolve("uplot")).href)]).then(
    ([module]) => (library.value = module.default),
);

/**
 * @typedef {object} ChartData
 * @property {number[]} times in seconds since 1970
 * @property {{name: string, values: (number | null)[]}[]} series null is a gap
 * @property {(value: number) => string} format
 */

const HEIGHT = 132;
const COLORS = 5;

/** The lines differ in their dashes as well as in their colours. */
const DASHES = [[], [7, 3], [2, 3], [9, 3, 2, 3], [4, 4]];

const minute = new Intl.DateTimeFormat(undefined, { timeStyle: "short", hourCycle: "h23" });

/** A small line chart with one line per member. Its legend shows the values under the pointer, or else the latest ones. */
export class Chart extends Component {
    static properties = { data: { attribute: false }, label: {} };

    /** @type {uPlot | undefined} */
    #plot;
    /** The series and the theme that the plot was created for. */
    #plotKey = "";
    /** @type {number | undefined} */
    #hovered;
    #resizing = new ResizeObserver(() => this.#plot?.setSize({ width: this.clientWidth, height: HEIGHT }));

    constructor() {
        super();
        /** @type {ChartData} */
        this.data = { times: [], series: [], format: String };
        this.label = "";
        this.observe(theme, library);
    }

    connectedCallback() {
        super.connectedCallback();
        this.#resizing.observe(this);
    }

    disconnectedCallback() {
        super.disconnectedCallback();
        this.#resizing.disconnect();
        this.#plot?.destroy();
        this.#plot = undefined;
    }

    render() {
        return html`<div class="chart-plot" role="img" aria-label=${this.#summary()}></div>
            <ul class="chart-legend">
                ${this.data.series.map(
                    ({ name, values }, i) =>
                        html`<li>
                            <svg
                                viewBox="0 0 18 2"
                                aria-hidden="true"
                                .style=${`color: var(--series-${(i % COLORS) + 1})`}
                            >
                                <path d="M0 1h18" stroke-dasharray=${DASHES[i % COLORS].join(" ")}></path>
                            </svg>
                            ${name}
                            <span
                                >${this.#text(this.#hovered === undefined ? latest(values) : values[this.#hovered])}</span
                            >
                        </li>`,
                )}
            </ul>`;
    }

    /** @param {number | null | undefined} value */
    #text(value) {
        return typeof value === "number" ? this.data.format(value) : "–";
    }

    #summary() {
        const { times, series } = this.data;
        const lines = series.map(({ name, values }) => {
            const known = values.filter((value) => value !== null);
            if (known.length === 0) return `${name}: no data.`;
            return `${name}: between ${this.#text(Math.min(...known))} and ${this.#text(Math.max(...known))}.`;
        });
        return `${this.label} in the last ${Math.round(((times.at(-1) ?? 0) - (times[0] ?? 0)) / 60)} minutes. ${lines.join(" ")}`;
    }

    /** @param {import("lit").PropertyValues} changed */
    updated(changed) {
        const { times, series } = this.data;
        const data = /** @type {uPlot.AlignedData} */ ([times, ...series.map((line) => line.values)]);
        const key = JSON.stringify([theme.value, series.map((line) => line.name)]);
        if (this.#plot && key === this.#plotKey) {
            if (changed.has("data")) this.#plot.setData(data);
        } else if (this.isConnected && library.value) {
            this.#plot?.destroy();
            this.#plotKey = key;
            this.#plot = new library.value(this.#options(), data, /** @type {HTMLElement} */ (this.firstElementChild));
        }
    }

    /** @returns {uPlot.Options} */
    #options() {
        // A canvas cannot use CSS variables, so the colours are read from elements that do.
        const { color: stroke, borderTopColor: grid, fontFamily } = getComputedStyle(this);
        const axis = { stroke, font: `11px ${fontFamily}`, ticks: { show: false } };
        const lines = [...this.querySelectorAll(".chart-legend svg")].map((swatch, i) => ({
            stroke: getComputedStyle(swatch).color,
            width: 1.75,
            dash: DASHES[i % COLORS].map((length) => length * devicePixelRatio),
            points: { show: true, size: 4, filter: isolatedPoints },
        }));
        return {
            width: this.clientWidth,
            height: HEIGHT,
            padding: [8, 22, 0, 0],
            legend: { show: false },
            cursor: { y: false, drag: { x: false, y: false } },
            scales: { y: { range: (_, __, max) => [0, max ? max * 1.15 : 1] } },
            series: [{}, ...lines],
            axes: [
                {
                    ...axis,
                    size: 22,
                    space: 64,
                    incrs: [60, 120, 300, 600],
                    grid: { show: false },
                    values: (_, ticks) => ticks.map((tick) => minute.format(tick * 1000)),
                },
                {
                    ...axis,
                    size: 56,
                    space: 32,
                    grid: { stroke: grid, width: 1 },
                    values: (_, ticks) => ticks.map((tick) => (tick ? this.data.format(tick) : "0")),
                },
            ],
            hooks: { setCursor: [(plot) => this.#hover(plot.cursor.idx ?? undefined)] },
        };
    }

    /** @param {number | undefined} index */
    #hover(index) {
        if (index === this.#hovered) return;
        this.#hovered = index;
        this.requestUpdate();
    }
}

/**
 * The current value of a series. The members take their samples at different moments, so the last one may be missing.
 * @param {(number | null)[]} values
 */
export function latest(values) {
    return values.at(-1) ?? values.at(-2) ?? undefined;
}

/**
 * The points between two gaps. They are drawn as dots, because no line shows them.
 * @param {uPlot} plot
 * @param {number} series
 */
function isolatedPoints(plot, series) {
    const values = [...plot.data[series]];
    const present = (/** @type {number} */ i) => typeof values[i] === "number";
    return values.flatMap((_, i) => (present(i) && !present(i - 1) && !present(i + 1) ? [i] : []));
}

customElements.define("store-chart", Chart);
