// The line endings of an editor. CodeMirror holds only lines, so the separator is a part of the state, which undo restores.
import { invertedEffects } from "@codemirror/commands";
import { StateEffect, StateField, Text } from "@codemirror/state";
import { EditorView, showPanel } from "@codemirror/view";
import { html, nothing, render } from "lit";
import { live } from "lit/directives/live.js";
import { lineEndings } from "../core/characters.js";
import { inputValue } from "./parts.js";

/** @type {import("@codemirror/state").StateEffectType<string>} */
const setSeparator = StateEffect.define();

/** Marks a paste whose line endings were adapted to the surrounding text. */
const converted = StateEffect.define();

const separator = StateField.define({
    create: () => "\n",
    update: (value, { effects }) => String(effects.findLast((effect) => effect.is(setSeparator))?.value ?? value),
});

/**
 * In a text with mixed endings, each CR stays in its line as a marked character.
 * @param {string} text
 */
function separatorOf(text) {
    return lineEndings(text) === "CRLF" ? "\r\n" : "\n";
}

/**
 * The document and the extensions of a state from which `textOf` returns the same text.
 * @param {string} text
 */
export function exactText(text) {
    return {
        doc: Text.of(text.split(separatorOf(text))),
        extensions: [
            separator.init(() => separatorOf(text)),
            invertedEffects.of(({ effects, startState }) =>
                effects.some((effect) => effect.is(setSeparator)) ? [setSeparator.of(startState.field(separator))] : [],
            ),
            EditorView.clipboardOutputFilter.of((copied, state) => copied.replaceAll("\n", state.field(separator))),
            EditorView.domEventHandlers({
                paste: (event, view) => insertLines(view, event.clipboardData?.getData("text/plain") ?? ""),
                beforeinput: ({ inputType, data }, view) => inputType === "insertText" && insertLines(view, data ?? ""),
            }),
        ],
    };
}

/** @param {import("@codemirror/state").EditorState} state */
export function textOf(state) {
    return state.doc.sliceString(0, state.doc.length, state.field(separator));
}

/** @param {import("@codemirror/view").ViewUpdate} update */
export function textChanged({ docChanged, startState, state }) {
    return docChanged || startState.field(separator) !== state.field(separator);
}

/**
 * Inserted lines keep their endings, unless they join other lines that all end in the same way.
 * @param {EditorView} view
 * @param {string} text
 * @returns {boolean} false to leave the text to CodeMirror
 */
function insertLines(view, text) {
    const { state } = view;
    if (state.readOnly || !/[\r\n]/.test(text)) return false;
    const { from, to } = state.selection.main;
    const alone = state.doc.lineAt(from).number === 1 && state.doc.lineAt(to).number === state.doc.lines;
    const [around, own] = [textOf(state), text].map(lineEndings);
    const lines = text.split(alone ? separatorOf(text) : around === "Mixed" ? "\n" : /\r?\n/);
    const adapted = own && around !== "Mixed" && own !== around ? converted.of(null) : [];
    view.dispatch(state.replaceSelection(Text.of(lines)), {
        effects: alone ? setSeparator.of(separatorOf(text)) : adapted,
        userEvent: "input.paste",
        scrollIntoView: true,
    });
    return true;
}

/** The bar below an editor, which shows and switches the line endings. */
export const lineEndingBar = showPanel.of((view) => {
    const dom = Object.assign(document.createElement("div"), { className: "line-endings" });
    render(bar(view, false), dom);
    return {
        dom,
        update(update) {
            const adapted = update.transactions.some(({ effects }) => effects.some((effect) => effect.is(converted)));
            if (textChanged(update)) render(bar(view, adapted), dom);
        },
    };
});

/**
 * @param {EditorView} view
 * @param {boolean} adapted
 */
function bar(view, adapted) {
    const text = textOf(view.state);
    const current = lineEndings(text) ?? lineEndings(view.state.field(separator));
    /** @param {Event} event */
    const choose = (event) =>
        view.dispatch({
            changes: { from: 0, to: view.state.doc.length, insert: Text.of(text.split(/\r?\n/)) },
            effects: setSeparator.of(inputValue(event) === "CRLF" ? "\r\n" : "\n"),
        });
    const options = current === "Mixed" ? ["LF", "CRLF", current] : ["LF", "CRLF"];
    return html`<span aria-live="polite">${adapted ? `The pasted lines were converted to ${current}.` : nothing}</span>
        <span>${text.endsWith("\n") ? "Ends with a line break" : "No line break at the end"}</span>
        <select aria-label="Line endings" title="Line endings" @change=${choose}>
            ${options.map((name) => html`<option .selected=${live(name === current)}>${name}</option>`)}
        </select>`;
}
