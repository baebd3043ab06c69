import { expect, test } from "@playwright/test";
import { rebalance } from "../src/views/services/shares.js";
import { withWeights } from "../src/views/services/weights.js";

const FIRST = [["routes", 0]];

test("only the digits of the weights change, however the policy is written", () => {
    const layouts = [
        (a, b) =>
            `# weight: 5 €😀\n---\nroutes:\n# first\n- name: x\n  targets:\n  - weight: ${a} # was 95\n  # new\n  - subset: b\n    weight: # soon 50\n      ${b}`,
        (a, b) =>
            `routes: [{targets: [{weight: ${a}%}, {"weight": '${b}'},]}, {targets: [{weight: 95}, {weight: 5}]}]\n`,
        (a, b) =>
            `service: a\nRoute:\n  match: {headers: {weight: 95}}\n  target:\n    - {Weight: ${a}}\n    - {weight: ${b}}\n`,
        (a, b) => JSON.stringify({ routes: [{ targets: [{ weight: a }, { subset: "weight", weight: b }] }] }),
        (a, b) => JSON.stringify({ routes: [{ targets: [{ weight: a }, { weight: b }] }] }, null, "\t"),
    ];
    for (const layout of layouts) {
        for (const encode of [(text) => text, (text) => `\ufeff${text.replaceAll("\n", "\r\n")}`])
            expect(withWeights(encode(layout(95, 5)), FIRST, [0, 100])).toBe(encode(layout(0, 100)));
    }
});

test("weights that an anchor may share with other routes are left to the editor", () => {
    const text =
        "routes:\n- targets: &split [{weight: 95}, {weight: 5}]\n- targets: *split\n- targets: [{weight: &a1 50}, {weight: *a1}]\n";
    for (const index of [0, 1, 2]) expect(() => withWeights(text, [["routes", index]], [1, 99])).toThrow("anchor");
});

test("the other targets share the rest in their ratio, and the sum is always 100", () => {
    expect(rebalance([60, 30, 0, 10], 3, 40)).toEqual([40, 20, 0, 40]);
    expect(rebalance([100, 0, 0], 0, 50)).toEqual([50, 25, 25]);
    const results = Array.from({ length: 101 }, (_, share) => rebalance([33, 1, 33, 33, 0], 1, share));
    expect(results.filter((shares) => shares.reduce((a, b) => a + b) !== 100 || Math.min(...shares) < 0)).toEqual([]);
});
