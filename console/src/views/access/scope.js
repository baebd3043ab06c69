// The form fields that select resources, which the grant editor and the access check share.
import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { field, inputValue } from "../../ui/parts.js";
import { keyText, parseKey } from "../keys/names.js";
import { actionConstant, KINDS, word } from "./grants.js";
import { selectField } from "./parts.js";

/**
 * The values of the fields. `name` and `end` are escaped as in the Keys view, so they can hold any bytes.
 * @typedef {{kind: string, namespace: string, match: string, name: string, end: string}} Scope
 */

export const MATCHES = { all: "All names", prefix: "A prefix", key: "One name", span: "A range" };

/**
 * @param {Pick<Api<"Grant">, "kind" | "namespace" | "names">} grant
 * @returns {Scope}
 */
export function scopeOf({ kind, namespace, names }) {
    return {
        kind: word(kind),
        namespace: namespace || "default",
        match: names?.span ? "span" : names?.prefix ? "prefix" : names?.key === undefined ? "all" : "key",
        name: keyText(atob(names?.key ?? names?.prefix ?? names?.span?.start ?? "")),
        end: keyText(atob(names?.span?.end ?? "")),
    };
}

/**
 * @param {Scope} scope
 * @param {string[]} actions
 * @returns {Api<"Grant">}
 */
export function toGrant(scope, actions) {
    const kind = /** @type {Api<"AccessKind">} */ (`ACCESS_KIND_${scope.kind.toUpperCase()}`);
    const grant = { kind, actions: actions.map(actionConstant), namespace: "" };
    if (!KINDS[scope.kind].example) return grant;
    const [start, end] = [scope.name, scope.end].map((text) => btoa(parseKey(text)));
    const names = { key: { key: start }, prefix: { prefix: start }, span: { span: { start, end } } }[scope.match];
    return { ...grant, namespace: scope.namespace.trim(), names };
}

/**
 * Throws if a range contains no name.
 * @param {Api<"Grant">} grant
 */
export function requireOrderedRange({ names }) {
    if (names?.span?.end && atob(names.span.end) <= atob(names.span.start)) {
        throw new Error("The range is empty. Its end must sort after its start.");
    }
}

/**
 * @param {Scope} scope changed in place
 * @param {() => void} update
 * @param {string} [namespaceHint]
 */
export function scopeFields(scope, update, namespaceHint) {
    /** @type {(name: keyof Scope) => (value: string) => void} */
    const setter = (name) => (value) => {
        scope[name] = value;
        update();
    };
    /** @type {(name: keyof Scope, required: boolean, placeholder?: string) => unknown} */
    const input = (name, required, placeholder = "") =>
        html`<input
            autocapitalize="off"
            spellcheck="false"
            maxlength="16384"
            placeholder=${placeholder}
            ?required=${required}
            .value=${live(scope[name])}
            @input=${(/** @type {Event} */ event) => setter(name)(inputValue(event))}
        />`;
    const labels = Object.fromEntries(Object.entries(KINDS).map(([kind, { label }]) => [kind, label]));
    const resource = selectField("Resource", labels, scope.kind, setter("kind"));
    const { example } = KINDS[scope.kind];
    if (!example) return [resource];
    const names = {
        key: field("Name", input("name", true, example)),
        prefix: field("Prefix", input("name", true, example.replace(/\/.*/, "/"))),
        span: [field("Start (inclusive)", input("name", false)), field("End (exclusive)", input("end", false))],
    }[scope.match];
    return [
        resource,
        field("Namespace", input("namespace", true), namespaceHint),
        selectField("Applies to", MATCHES, scope.match, setter("match")),
        names ?? nothing,
    ];
}
