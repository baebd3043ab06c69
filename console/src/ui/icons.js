import { html } from "lit";

const CIRCLE = "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18z";

/** Outlines on a grid of 24 by 24. */
const PATHS = {
    overview: "M4 4h7v9H4zM15 4h5v5h-5zM15 13h5v7h-5zM4 17h7v3H4z",
    services: "M9 3h6v5H9zM3 16h6v5H3zM15 16h6v5h-6zM12 8v4M6 16v-4h12v4",
    file: "M6 3h8l5 5v13H6zM14 3v5h5M9.5 13h6M9.5 17h4",
    key: "M8 11a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9zM11.3 12.3 20 3.6M16.5 7l3 3",
    lock: "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4M12 15v2",
    shield: "M12 3 4.5 6v6c0 4.5 3 7.5 7.5 9 4.5-1.5 7.5-4.5 7.5-9V6zM9 12l2.2 2.2L15 10",
    activity: "M3 12h4l3-8 4 16 3-8h4",
    folder: "M3 5h6l2 3h10v11H3z",
    tree: "M4 3h7v5H4zM14 10h6v4h-6zM14 17h6v4h-6zM7.5 8v11H14M7.5 12H14",
    server: "M4 4h16v7H4zM4 13h16v7H4zM8 7.5h.01M8 16.5h.01",
    globe: `${CIRCLE}M3 12h18M12 3c-4.5 5-4.5 13 0 18M12 3c4.5 5 4.5 13 0 18`,
    branch: "M3 12h6c4 0 4-6 8-6h4M9 12c4 0 4 6 8 6h4M18 3l3 3-3 3M18 15l3 3-3 3",
    user: "M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM4.5 21a7.5 6 0 0 1 15 0",
    clock: `${CIRCLE}M12 7v5l3 2`,
    ok: `${CIRCLE}M8 12.5l2.8 2.7L16 9.5`,
    warning: "M12 3.5 2.5 20h19zM12 10v4M12 17h.01",
    error: `${CIRCLE}M9 9l6 6M15 9l-6 6`,
    info: `${CIRCLE}M12 11v5M12 8h.01`,
    search: "M10.5 4a6.5 6.5 0 1 0 0 13 6.5 6.5 0 0 0 0-13zM15.5 15.5 20 20",
    plus: "M12 5v14M5 12h14",
    close: "M6 6l12 12M18 6 6 18",
    check: "M5 12.5 10 17l9-10",
    edit: "M4 20l1-4.5L16.5 4 20 7.5 8.5 19zM14 6.5l3.5 3.5",
    trash: "M4 7h16M9 7V4h6v3M6.5 7l1 13h9l1-13",
    copy: "M9 9h11v11H9zM15 5V4H4v11h1",
    undo: "M8 5 4 9l4 4M4 9h10.5a5.5 5.5 0 0 1 0 11H10",
    play: "M7 4.5v15L19 12z",
    pause: "M8 5v14M16 5v14",
    right: "M9 6l6 6-6 6",
    down: "M6 9l6 6 6-6",
    menu: "M4 6h16M4 12h16M4 18h16",
    contrast: `${CIRCLE}M12 3v18M12 8l4-4M12 13l7-7M12 18l8.5-8.5`,
    exit: "M10 4H5v16h5M15 8l4 4-4 4M19 12H9",
};

/** @typedef {keyof typeof PATHS} IconName */

/**
 * A decorative icon. The text beside it, or the label of its button, carries the meaning.
 * @param {IconName} name
 */
export function icon(name) {
    return html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d=${PATHS[name]}></path></svg>`;
}
