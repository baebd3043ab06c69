import js from "@eslint/js";
import lit from "eslint-plugin-lit";
import globals from "globals";

const MARKUP_SINKS = ["innerHTML", "outerHTML", "insertAdjacentHTML"];

export default [
    { ignores: ["target"] },
    js.configs.recommended,
    { rules: { eqeqeq: "error", "prefer-const": "error", "max-lines": ["error", 500], "no-eval": "error" } },
    {
        files: ["src/**"],
        plugins: { lit },
        languageOptions: { globals: globals.browser },
        rules: {
            ...lit.configs["flat/recommended"].rules,
            "max-lines-per-function": ["error", 60],
            // Users' text stays text: nothing may turn a string into markup.
            "no-restricted-properties": ["error", ...MARKUP_SINKS.map((property) => ({ property }))],
            "no-restricted-imports": ["error", { patterns: ["**/unsafe-*", "**/static*", "**/style-map.js"] }],
        },
    },
    { ignores: ["src/**"], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
];
