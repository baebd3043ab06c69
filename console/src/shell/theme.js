import { Signal } from "../core/signal.js";

const KEY = "store.theme";
const prefersDark = matchMedia("(prefers-color-scheme: dark)");

/** "light" or "dark": the user's choice, or else that of the operating system. */
export const theme = new Signal("");
theme.subscribe((value) => (document.documentElement.style.colorScheme = value));

function update() {
    theme.value = localStorage.getItem(KEY) ?? (prefersDark.matches ? "dark" : "light");
}

/** Switches the theme. Switching back to that of the operating system follows the system again. */
export function toggleTheme() {
    const next = theme.value === "dark" ? "light" : "dark";
    if ((next === "dark") === prefersDark.matches) localStorage.removeItem(KEY);
    else localStorage.setItem(KEY, next);
    update();
}

prefersDark.addEventListener("change", update);
update();
