import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { count } from "../../core/format.js";
import { inputValue } from "../../ui/parts.js";
import { roleSummary } from "./grants.js";
import { choice, sample } from "./parts.js";

const MAX_SHOWN = 50;
const MAX_WITHOUT_FILTER = 8;

/** The checkboxes with which a dialog selects roles. */
export class RolePicker {
    #roles;
    #selected;
    #filter = "";

    /**
     * @param {Api<"AccessRole">[]} roles
     * @param {string[]} [selected] listed first
     */
    constructor(roles, selected = []) {
        this.#selected = new Set(selected);
        this.#roles = roles.toSorted((a, b) => Number(selected.includes(b.name)) - Number(selected.includes(a.name)));
    }

    get selected() {
        return [...this.#selected];
    }

    /** @param {() => void} update */
    render(update) {
        const matching = this.#roles.filter(({ name }) => name.toLowerCase().includes(this.#filter));
        const hidden = matching.length - MAX_SHOWN;
        /** @param {Api<"AccessRole">} role */
        const checkbox = (role) =>
            choice({
                type: "checkbox",
                group: "roles",
                label: role.name,
                hint: roleSummary(role),
                checked: this.#selected.has(role.name),
                change: () => {
                    if (!this.#selected.delete(role.name)) this.#selected.add(role.name);
                    update();
                },
            });
        return html`<fieldset class="stack tight">
            <legend>Roles</legend>
            ${this.#roles.length > MAX_WITHOUT_FILTER ? this.#filterField(update) : nothing}
            <div class="access-choices scrolling">
                ${repeat(matching.slice(0, MAX_SHOWN), (role) => role.name, checkbox)}
                ${hidden > 0 ? html`<small>Use the filter to find ${count(hidden, "more role")}.</small>` : nothing}
                ${matching.length ? nothing : html`<small>No role matches the filter.</small>`}
            </div>
            <small>Selected: ${sample(this.selected) || "none"}</small>
        </fieldset>`;
    }

    /** @param {() => void} update */
    #filterField(update) {
        /** @param {Event} event */
        const filter = (event) => {
            this.#filter = inputValue(event).trim().toLowerCase();
            update();
        };
        /** @param {KeyboardEvent} event */
        const preventSubmit = (event) => event.key === "Enter" && event.preventDefault();
        return html`<input
            type="search"
            aria-label="Filter roles"
            placeholder="Filter roles"
            maxlength="64"
            @input=${filter}
            @keydown=${preventSubmit}
        />`;
    }
}
