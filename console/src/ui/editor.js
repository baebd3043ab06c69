import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { bracketMatching, indentOnInput } from "@codemirror/language";
import { lintGutter, setDiagnostics } from "@codemirror/lint";
import { search, searchKeymap } from "@codemirror/search";
import { Compartment, EditorState } from "@codemirror/state";
import { EditorView, highlightActiveLine, highlightSpecialChars, keymap, lineNumbers } from "@codemirror/view";
import { ReactiveElement } from "lit";
import { codePointName, INVISIBLE } from "../core/characters.js";
import { language } from "./editor-languages.js";
import { exactText, lineEndingBar, textChanged, textOf } from "./editor-line-endings.js";

/** @typedef {{message: string, line?: number, column?: number, severity?: "error" | "warning"}} Problem line and column start at 1 */

const THEME = EditorView.theme({
    "&": { height: "100%", maxHeight: "inherit", fontSize: "13px" },
    "&.cm-focused": { outline: "none" },
    ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "1.6", flexGrow: "1" },
    // A short text still fills the editor, so that a click anywhere in it places the cursor.
    ".cm-content, .cm-gutter": { minHeight: "var(--editor-height, 100%)" },
    ".cm-content": { caretColor: "var(--text)", padding: "10px 0" },
    ".cm-line": { padding: "0 12px" },
    ".cm-gutters": { background: "var(--surface-2)", color: "var(--muted)", borderColor: "var(--border)" },
    ".cm-lineNumbers .cm-gutterElement": { minWidth: "40px", paddingRight: "8px" },
    ".cm-activeLine": { background: "transparent" },
    "&.cm-focused .cm-activeLine": { background: "var(--hover)" },
    ".cm-specialChar": {
        color: "var(--error)",
        border: "1px solid",
        borderRadius: "3px",
        fontSize: "10px",
        padding: "0 2px",
    },
    ".cm-panels-bottom": { zIndex: "1" },
    ".line-endings": {
        display: "flex",
        flexWrap: "wrap",
        justifyContent: "end",
        alignItems: "center",
        gap: "0 14px",
        padding: "3px 12px",
        color: "var(--muted)",
    },
    ".line-endings select": {
        minHeight: "24px",
        font: "inherit",
        background: "var(--surface)",
        color: "var(--text)",
        borderRadius: "4px",
    },
    ".cm-panels, .cm-tooltip": { background: "var(--surface-2)", color: "var(--text)", borderColor: "var(--border)" },
    ".cm-button, .cm-textfield": {
        background: "var(--surface)",
        color: "var(--text)",
        fontSize: "13px",
        borderRadius: "4px",
    },
    ".cm-panel.cm-search [name=close]": { color: "var(--text)" },
});

const MARK_INVISIBLE = highlightSpecialChars({
    addSpecialChars: INVISIBLE,
    render: (code) =>
        Object.assign(document.createElement("span"), {
            className: "cm-specialChar",
            title: "Invisible character",
            textContent: codePointName(code),
        }),
});

/**
 * Replaces the selection with typed text. If Chromium did so itself, it would copy the colour of the replaced text into a
 * style attribute, which the CSP forbids.
 */
const TYPE_OVER_SELECTION = EditorView.domEventHandlers({
    beforeinput({ inputType, data }, view) {
        const { state } = view;
        if (inputType !== "insertText" || data === null || state.readOnly || state.selection.main.empty) return false;
        view.dispatch(state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
        return true;
    },
});

/**
 * Puts the cursor after typed text. CodeMirror would read its position from the DOM, which can still be the one before the
 * text just after a jump in a large document. The next key would then be inserted in front of this one.
 */
const CURSOR_AFTER_INPUT = EditorView.inputHandler.of((view, from, to, text) => {
    const { main } = view.state.selection;
    if (view.compositionStarted || from !== main.from || to !== main.to) return false;
    view.dispatch(view.state.replaceSelection(text), { userEvent: "input.type", scrollIntoView: true });
    return true;
});

/**
 * `<store-editor .value format label ?readonly .problems>` is a text editor. It fires `change` after each edit by the user.
 * The text keeps its line endings. Tab moves the focus, so the editor is no keyboard trap.
 *
 * It has a shadow root, in which CodeMirror adds its styles without the inline `<style>` that the CSP forbids.
 */
export class EditorElement extends ReactiveElement {
    static properties = { value: {}, format: {}, label: {}, readonly: { type: Boolean }, problems: {} };

    /** @type {EditorView | undefined} */
    #view;
    #options = new Compartment();
    /** The value that the editor shows, to tell an edit by the user from a new value. */
    #shown = "";

    constructor() {
        super();
        this.value = "";
        this.format = "text";
        this.label = "Content";
        this.readonly = false;
        /** @type {Problem[]} */
        this.problems = [];
    }

    disconnectedCallback() {
        super.disconnectedCallback();
        this.#view?.destroy();
        this.#view = undefined;
    }

    connectedCallback() {
        super.connectedCallback();
        this.requestUpdate();
    }

    /** @param {import("lit").PropertyValues} changed */
    updated(changed) {
        if (!this.isConnected) return;
        const replaced = !this.#view || this.value !== this.#shown;
        const root = /** @type {ShadowRoot} */ (this.renderRoot);
        if (!this.#view) this.#view = new EditorView({ state: this.#createState(), parent: root, root });
        else if (replaced) this.#view.setState(this.#createState());
        else if (["format", "label", "readonly"].some((name) => changed.has(name))) {
            this.#view.dispatch({ effects: this.#options.reconfigure(this.#optionExtensions()) });
        }
        if (replaced || changed.has("problems")) {
            const diagnostics = this.problems
                .filter((problem) => problem.line)
                .map((problem) => this.#diagnostic(problem));
            this.#view.dispatch(setDiagnostics(this.#view.state, diagnostics));
        }
    }

    /**
     * Focuses the editor with the cursor at a position.
     * @param {number} line
     */
    goTo(line, column = 1) {
        this.#view?.dispatch({
            selection: { anchor: this.#diagnostic({ message: "", line, column }).from },
            scrollIntoView: true,
        });
        this.#view?.focus();
    }

    #createState() {
        this.#shown = this.value;
        const exact = exactText(this.value);
        const extensions = [
            exact.extensions,
            [
                THEME,
                TYPE_OVER_SELECTION,
                CURSOR_AFTER_INPUT,
                lineNumbers(),
                history(),
                MARK_INVISIBLE,
                bracketMatching(),
                indentOnInput(),
                search({ top: true }),
            ],
            [EditorView.lineWrapping, keymap.of([...defaultKeymap, ...historyKeymap, ...searchKeymap])],
            this.#options.of(this.#optionExtensions()),
            EditorView.updateListener.of((update) => textChanged(update) && this.#edited(update.state)),
        ];
        return EditorState.create({ doc: exact.doc, extensions });
    }

    #optionExtensions() {
        return [
            language(this.format),
            this.readonly ? EditorState.readOnly.of(true) : [lintGutter(), highlightActiveLine()],
            this.readonly || this.format === "hex" ? [] : lineEndingBar,
            EditorView.contentAttributes.of({ "aria-label": this.label, tabindex: "0" }),
        ];
    }

    /** @param {EditorState} state */
    #edited(state) {
        this.value = this.#shown = textOf(state);
        this.dispatchEvent(new Event("change"));
    }

    /** @param {Problem} problem */
    #diagnostic({ message, line = 1, column = 1, severity = "error" }) {
        const { doc } = /** @type {EditorView} */ (this.#view).state;
        const { from, to } = doc.line(Math.min(Math.max(line, 1), doc.lines));
        return { from: Math.min(from + Math.max(column, 1) - 1, to), to, message, severity };
    }
}

customElements.define("store-editor", EditorElement);
