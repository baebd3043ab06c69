// The parts that the dialogs for changing an entry share.
import { html, nothing } from "lit";
import { loadStyles } from "../../core/element.js";
import { identity } from "../../core/session.js";
import "../../ui/diff.js";
import { field, notice } from "../../ui/parts.js";
import { FORMATS } from "./entry.js";
import { labelLines, labelProblem, parseLabels } from "./labels.js";
import "./secret.js";

await loadStyles(new URL("config.css", import.meta.url).href);

const AUTHOR_KEY = "store.author";

/**
 * Asks for the reason of a change. A user who is not signed in can also give a name for the history. The node checks the
 * lengths, because `maxlength` would silently cut off pasted text.
 * @param {string} [reason]
 * @param {(reason: string) => void} [onInput]
 */
export function reasonFields(reason = "", onInput) {
    /** @param {Event} event */
    const typed = (event) => onInput?.(/** @type {HTMLInputElement} */ (event.target).value);
    const author = html`<input name="author" autocomplete="name" value=${localStorage.getItem(AUTHOR_KEY) ?? ""} />`;
    return html`<div class="config-reason">
        ${field("Reason", html`<input name="reason" required pattern=".*\\S.*" autocomplete="off" placeholder="Shown in the history" value=${reason} @input=${typed} />`)}
        ${identity.value?.principal === "anonymous" ? field("Author (optional)", author) : nothing}
    </div>`;
}

/** @param {FormData} values of a form with `reasonFields` */
export function attribution(values) {
    const author = String(values.get("author") ?? "").trim();
    if (values.has("author")) localStorage.setItem(AUTHOR_KEY, author);
    return { author, comment: String(values.get("reason")) };
}

/** @param {Api<"ConfigGrayRule">} [rule] */
export function ruleFields(rule) {
    /** @type {(name: string, lines: string[] | undefined, example: string) => unknown} */
    const list = (name, lines, example) =>
        html`<textarea
            name=${name}
            rows="2"
            spellcheck="false"
            placeholder=${example}
            .defaultValue=${lines?.join("\n") ?? ""}
        ></textarea>`;
    return html`<fieldset class="stack tight">
        <legend>Subscribers in the canary release</legend>
        <small>A subscriber must match every field that you fill in. Write one item on each line.</small>
        <div class="grid config-rule">
            ${field("Percent", html`<input name="percent" type="number" min="1" max="100" value=${rule?.percent || ""} />`)}
            ${field("Labels", list("labels", rule && labelLines(rule.labels), "zone=eu-west-1b"))}
            ${field("Instance ids", list("instances", rule?.instances, "payments-1"))}
            ${field("Address ranges", list("cidrs", rule?.cidrs, "192.0.2.0/24"))}
        </div>
    </fieldset>`;
}

/** The option of a new canary release to abort by itself. */
export function autoAbortField() {
    const principals = html`<input name="rejections_from" autocomplete="off" spellcheck="false" />`;
    return html`${field(
        "Abort automatically after this many rejections (optional)",
        html`<input name="auto_abort" type="number" min="1" max="100" />`,
    )}
    ${field(
        "Count only these principals",
        principals,
        "The application's users or token:NAME, separated by commas. An automatic abort needs them while access control is enforced.",
    )}`;
}

/** @param {FormData} values of a form with `ruleFields` */
export function ruleOf(values) {
    /** @param {string} name */
    const lines = (name) =>
        String(values.get(name) ?? "")
            .split("\n")
            .map((line) => line.trim())
            .filter(Boolean);
    const problem = labelProblem(lines("labels").join("\n"));
    if (problem) throw new Error(problem);
    const labels = parseLabels(lines("labels").join("\n"));
    const rule = {
        percent: Number(values.get("percent")),
        labels,
        instances: lines("instances"),
        cidrs: lines("cidrs"),
    };
    if (describeRule(rule).length === 0)
        throw new Error("Select subscribers by a percentage, a label, an id or an address range.");
    return rule;
}

/**
 * The conditions of a canary rule, in words.
 * @param {Api<"ConfigGrayRule"> | undefined} rule
 */
export function describeRule(rule) {
    if (!rule) return [];
    return [
        ...(rule.percent ? [`${rule.percent}% of subscribers`] : []),
        ...labelLines(rule.labels),
        ...(rule.instances.length ? [`id: ${rule.instances.join(", ")}`] : []),
        ...(rule.cidrs.length ? [`address: ${rule.cidrs.join(", ")}`] : []),
    ];
}

/**
 * The diff of two contents, and of their format, description and labels if those differ. The diff of a withheld text
 * needs a click.
 * @param {string} label
 * @param {import("./entry.js").Content} before
 * @param {import("./entry.js").Content} after
 * @param {boolean} [textOnly] for a content that does not exist, and so has no details
 */
export function contentDiff(label, before, after, textOnly = false) {
    /** @param {string[]} texts */
    const diff = ([from, to]) => html`<store-diff label=${label} .from=${from} .to=${to}></store-diff>`;
    const hidden = html`<store-secret
        class="stack tight"
        label="${label} (secret)"
        .contents=${[before, after]}
        .show=${diff}
    ></store-secret>`;
    const becomesSecret = "The entry becomes secret, and its earlier versions are deleted.";
    return html`<div class="stack tight">
        ${after.secret && !before.secret && !textOnly ? notice("warning", becomesSecret) : nothing}
        ${before.withheld || after.withheld ? hidden : diff([before.text, after.text])}
        ${textOnly ? nothing : detailsDiff(before, after)}
    </div>`;
}

/**
 * The diff of the format, the description and the labels, if they differ.
 * @param {import("./entry.js").Content} before
 * @param {import("./entry.js").Content} after
 */
export function detailsDiff(before, after) {
    const [was, is] = [before, after].map(({ format, description, labels }) =>
        [
            `Format: ${FORMATS[format]}`,
            `Description: ${description}`,
            ...labelLines(labels).map((line) => `Label: ${line}`),
            "",
        ].join("\n"),
    );
    return was === is
        ? nothing
        : html`<store-diff label="Format, description and labels" .from=${was} .to=${is}></store-diff>`;
}
