import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { expect, test } from "@playwright/test";
import { findConflicts, firstMarker, resolveAll, resolveConflict } from "../src/views/config/conflicts.js";
import { labelLines, labelProblem, parseLabels } from "../src/views/config/labels.js";
import { mergeText } from "../src/views/config/merge.js";
import { fieldConflicts, rebase, resolveField } from "../src/views/config/rebase.js";
import { seededRandom } from "./support/random.js";

const each = (write) => (hosts) => hosts.map(write).join("");

/** Ways to write a list of hosts, whose lines repeat except for the name. */
const LAYOUTS = [
    ["yaml", each(({ host, on, port }) => `- host: ${host}\n  on: ${on}\n  port: ${port}\n`)],
    ["yaml", each(({ host, on, port }) => `- port: ${port}\n  on: ${on}\n  host: ${host}\n`)],
    ["yaml", each(({ host, on, port }) => `${host}:\n  on: ${on}\n# note\n  ports:\n  - ${port}\n`)],
    ["yaml", each(({ host, on, port }) => `---\non: ${on}\nhost: ${host}\nport: ${port}\n`)],
    ["json", (hosts) => JSON.stringify({ hosts }, null, 2)],
    ["json", (hosts) => JSON.stringify(hosts, null, 1).replace(/^ +/gm, "")],
    ["toml", each(({ host, on, port }) => `[${host}]\r\non = ${on}\r\nport = ${port}\r\n`)],
    ["toml", each(({ host, on, port }) => `[[s]]\nhost = "${host}"\non = ${on}\n[s.tcp]\nport = ${port}\n`)],
    ["xml", each(({ host, on, port }) => `<s>\n<host>${host}</host>\n<on>${on}</on>\n<port n="${port}"/>\n</s>\n`)],
    ["properties", each(({ host, on, port }) => `${host}.on=${on}\n${host}.port=\\\n${port}\n`)],
    ["properties", each(({ host, on, port }, i) => `s[${i}].host=${host}\ns[${i}].on=${on}\ns[${i}].port=${port}\n`)],
    ["properties", each(({ host, on, port }, i) => `s.${i}.host=${host}\ns.${i}.on=${on}\ns.${i}.port=${port}\n`)],
    ["text", each(({ host, on, port }) => `host ${host}\non ${on}\nport ${port}\n`)],
];

/** Changes, moves, removes or adds one or two hosts. */
function editHosts(random, base) {
    const hosts = structuredClone(base);
    for (let edits = 1 + random(2); edits > 0; edits--) {
        const [i, j] = [random(hosts.length), random(hosts.length)];
        const added = { host: `h${7 + edits}`, on: true, port: 80 };
        [
            () => (hosts[i].on = !hosts[i].on),
            () => (hosts[i].port = 80 + random(6)),
            () => ([hosts[i], hosts[j]] = [hosts[j], hosts[i]]),
            () => hosts.splice(j, 0, ...hosts.splice(i, 1)),
            () => hosts.splice(i, 1),
            () => hosts.splice(i, 0, added),
        ][random(6)]();
    }
    return hosts;
}

/** The merge of values whose identity is known. */
function intended(base, mine, theirs) {
    if (isDeepStrictEqual(base, mine)) return theirs;
    if (isDeepStrictEqual(base, theirs) || isDeepStrictEqual(mine, theirs)) return mine;
    if ([base, mine, theirs].some((value) => typeof value !== "object")) return "conflict";
    const names = Object.keys({ ...mine, ...theirs });
    const fields = names.map((name) => [name, intended(base[name], mine[name], theirs[name])]);
    return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}

test("a merge of random edits and moves changes the intended items, or is a conflict", () => {
    const random = seededRandom();
    const failures = [];
    let clean = 0;
    for (let round = 0; round < 4000; round++) {
        const [format, write] = LAYOUTS[round % LAYOUTS.length];
        const base = Array.from({ length: 3 + random(4) }, (_, i) => ({
            host: `h${i}`,
            on: true,
            port: 80 + random(6),
        }));
        const versions = [base, editHosts(random, base), editHosts(random, base)];
        const merged = mergeText(...versions.map(write), format);
        if (firstMarker(merged)) continue;
        clean++;
        const hosts = intended(...versions.map((list) => Object.fromEntries(list.map((item) => [item.host, item]))));
        const wanted = Object.values(hosts).sort((a, b) => merged.indexOf(a.host) - merged.indexOf(b.host));
        if (merged !== write(wanted)) failures.push({ versions: versions.map(write), merged });
    }
    expect(failures.slice(0, 1)).toEqual([]);
    expect(clean).toBeGreaterThan(1000);
});

test("a merge of plain lines without a conflict equals that of git", () => {
    const random = seededRandom();
    const base = Array.from({ length: 10 }, (_, i) => `base ${i}\n`);
    const edit = (side) =>
        base.flatMap((line, i) => [[], [`${side} ${i}\n`], [line, `${side} ${i}\n`]][random(16)] ?? [line]);
    const files = ["base", "mine", "theirs"].map((name) => test.info().outputPath(name));
    for (let round = 0; round < 60; round++) {
        const texts = [base, edit("mine"), edit("theirs")].map((lines) => lines.join(""));
        texts.forEach((text, i) => writeFileSync(files[i], text));
        const git = spawnSync("git", ["merge-file", "-p", files[1], files[0], files[2]], { encoding: "utf8" });
        const merged = mergeText(...texts, "text");
        expect(firstMarker(merged) ? "conflict" : merged, texts.join("--\n")).toBe(
            git.status ? "conflict" : git.stdout,
        );
    }
});

test("changes that depend on each other are a conflict, and each choice restores its side", () => {
    const hosts = (names, off) => [...names].map((name) => `- host: ${name}\n  enabled: ${name !== off}\n`).join("");
    const xml = (id, port) => `<r>\n<s>\n<url>${id}</url>\n<tls/>\n<port>${port}</port>\n</s>\n</r>\n`;
    const cases = {
        "replaced element": ["xml", xml("a", 1), xml("a", 2), xml("b", 1)],
        "replaced element with a wrapped value": ["xml", xml("\na\n", 1), xml("\na\n", 2), xml("\nb\n", 1)],
        "dotted and nested": ["yaml", "a:\ns:\n  h: 1\n", "s.p: 1\na:\ns:\n  h: 1\n", "a:\ns:\n  h: 1\n  p: 2\n"],
        "kebab and camel case": ["properties", "a=1\n", "max-size=1\na=1\n", "a=1\nmaxSize=2\n"],
        "exported variable": ["dotenv", "A=1\n", "export N=1\nA=1\n", "A=1\nN=2\n"],
        "escaped key": ["properties", "a=1\n", "\\u0078=1\na=1\n", "a=1\nx=2\n"],
        "reordered list": ["yaml", hosts("abc"), hosts("abc", "a"), hosts("cba")],
        "renamed parent": ["yaml", "a:\n  x: 1\n  y: 1\n", "a:\n  x: 1\n  y: 2\n", "b:\n  x: 1\n  y: 1\n"],
        "new parent": ["toml", "x = 1\ny = 1\n", "x = 1\ny = 2\n", "[a]\nx = 1\ny = 1\n"],
        "new indentation": ["yaml", "a:\n    x:\n", "a:\n    x:\n    y: 1\n", "a:\n  x:\n"],
        "same new key": ["properties", "a=1\nb=1\n", "x=1\na=1\nb=1\n", "a=1\nb=1\n x : 2\n"],
        "same new item": ["yaml", "- a\n", "- n: 1\n  id: x\n- a\n", "- a\n- n: 2\n  id: x\n"],
        "removed and moved": ["yaml", "a:\n  x: 1\nb:\n", "a:\nb:\n", "a:\nb:\n  x: 1\n"],
        "new line endings": ["yaml", "a: 1\n", "a: 1\nb: 1\n", "a: 1\r\n"],
        "no last line break": ["yaml", "a: 1\n", "a: 2", "a: 1\nb: 1\n"],
        "multi-line string": ["yaml", "a: |\n  x: 1\n  y: 1\n", "a: |\n  x: 2\n  y: 1\n", "a: |\n  x: 1\n  y: 2\n"],
    };
    for (const [name, [format, base, mine, theirs]] of Object.entries(cases)) {
        const merged = mergeText(base, mine, theirs, format);
        expect([resolveAll(merged, "mine"), resolveAll(merged, "theirs")], name).toEqual([mine, theirs]);
    }
});

test("keeping both of two new items keeps the lines that they have in common", () => {
    const hosts = (names) => [...names].map((name) => `- tls: true\n  host: ${name}\n  enabled: true\n`).join("");
    for (const [mine, theirs, both] of [
        ["ax", "ay", "axy"],
        ["xa", "ya", "xya"],
    ]) {
        const merged = mergeText(hosts("a"), hosts(mine), hosts(theirs), "yaml");
        expect(resolveConflict(merged, findConflicts(merged)[0], "both")).toBe(hosts(both));
    }
});

test("changes of different settings are merged in each format", () => {
    const layouts = {
        yaml: (x, y) => `---\ndb:\n  x: ${x}\n  y: ${y}`,
        json: (x, y) => JSON.stringify({ db: { x, y } }, null, 2),
        toml: (x, y) => `[db]\nx = ${x}\ny = ${y}\n`,
        properties: (x, y) => `x=${x}\r\ny=${y}\r\n`,
        xml: (x, y) => `<db>\n<x>${x}</x>\n<z/>\n<y>${y}</y>\n</db>\n`,
    };
    for (const [format, write] of Object.entries(layouts))
        expect(mergeText(write(1, 1), write(2, 1), write(1, 3), format)).toBe(write(2, 3));
});

test("random bytes survive a conflict, a second merge and the labels field", () => {
    const random = seededRandom();
    const parts = ["a", "=", '"', "\\", " ", "\n", "\r\n", "\r", "\u00a0", "😀", "__proto__"];
    const draw = () => Array.from({ length: 1 + random(5) }, () => parts[random(parts.length)]).join("");
    const failures = [];
    for (let round = 0; round < 2000; round++) {
        const [mine, theirs, later] = [draw(), `t${draw()}`, `l${draw()}`];
        const merged = mergeText(theirs, mergeText("", mine, theirs, "text"), later, "text");
        if (resolveAll(merged, "mine") !== mine || resolveAll(merged, "theirs") !== later)
            failures.push({ mine, merged });
        const labels = { a: draw(), ["__proto__"]: draw(), b: "" };
        if (!isDeepStrictEqual(parseLabels(labelLines(labels).join("\n")), labels)) failures.push(labels);
    }
    expect(failures.slice(0, 1)).toEqual([]);
    const merged = mergeText("one", "two", "three", "text");
    expect(resolveConflict(merged, findConflicts(merged)[0], "both")).toBe("two\nthree");
    expect(labelProblem("zone=a\nzone=b")).toContain("twice");
});

test("a format, description or label that both sides changed stays a conflict until the user chooses", () => {
    const random = seededRandom();
    const draw = (version) => ({
        version,
        text: "",
        format: ["text", "yaml", "json"][random(3)],
        description: ["", "a", "b"][random(3)],
        labels: [{}, { x: "" }, { x: "1" }, { x: "2", y: "1" }][random(4)],
    });
    const fields = ({ format, description, labels }) => ({ format, description, labels });
    for (let round = 0; round < 200; round++) {
        const [base, content, head] = [draw("1"), draw("1"), draw("2")];
        const draft = rebase(rebase({ base, content }, head), { ...head, version: "3" });
        const resolved = fieldConflicts(draft).reduce(
            (rest, { field }) => resolveField(rest, field, "conflict"),
            draft,
        );
        expect([fields(resolved.content), fieldConflicts(resolved)]).toEqual([
            intended(...[base, content, head].map(fields)),
            [],
        ]);
    }
});
