import { html, svg } from "lit";

/** @typedef {{share: number, title: unknown, detail?: unknown, colour?: number}} Branch */

/** In the diagram's coordinates: the height of a branch, and the thickness of a ribbon that carries all requests. */
const ROW = 64;
const FULL = 30;
const COLOURS = 4;

/**
 * A diagram of how requests divide among destinations. The thickness of each ribbon shows its share.
 * @param {unknown} source
 * @param {Branch[]} branches those without a colour are grey
 */
export function flow(source, branches) {
    let top = (branches.length * ROW - FULL) / 2;
    const ribbons = branches.map((branch, index) => {
        const width = (FULL * branch.share) / 100;
        const [from, to] = [top, (index + 0.5) * ROW - width / 2];
        top += width;
        const edge = `M0 ${from}C50 ${from} 50 ${to} 100 ${to}`;
        const outline = `${edge}v${width}C50 ${to + width} 50 ${from + width} 0 ${from + width}z`;
        return svg`<path class="${colourClass(branch)} ${width ? "" : "idle"}" d=${width ? outline : edge}></path>`;
    });
    return html`<div class="flow">
        <div class="flow-source">${source}</div>
        <div class="flow-branches">
            <svg viewBox="0 0 100 ${branches.length * ROW}" preserveAspectRatio="none" aria-hidden="true">
                ${ribbons}
            </svg>
            ${branches.map(
                (branch) =>
                    html`<div class="flow-target ${colourClass(branch)}">
                        <div class="grow"><strong>${branch.title}</strong> <small>${branch.detail}</small></div>
                        <span class="flow-share">${branch.share}%</span>
                    </div>`,
            )}
        </div>
    </div>`;
}

/** @param {{colour?: number}} branch */
export function colourClass({ colour }) {
    return colour === undefined ? "" : `flow-colour-${(colour % COLOURS) + 1}`;
}
