import { expect, test } from "@playwright/test";
import { findConflicts, firstMarker, mergeContent, mergeText } from "../src/views/config/merge.js";
import { seededRandom } from "./support/random.js";

test("a merge applies changes of different lines, and marks changes of the same line", () => {
    expect(mergeText("a\nb\nc", "A\nb\nc", "a\nB\nc")).toBe("A\nB\nc");
    expect(mergeText("a\r\nb\r\nc\r\n", "A\r\nb\r\nc\r\n", "A\r\nb\r\n")).toBe("A\r\nb\r\n");
    expect(findConflicts(mergeText("a\nb\n", "A\nb\n", "A\n"))).toMatchObject([{ mine: "A\nb\n", theirs: "A\n" }]);
    expect(findConflicts(mergeText("a\nb\n", "a\nx\n", "a\n"))).toMatchObject([{ line: 2, mine: "x\n", theirs: "" }]);
    expect(findConflicts(mergeText("a\n", "a\nx", "a\ny\n"))).toMatchObject([{ mine: "x\n", theirs: "y\n" }]);
});

test("a merge keeps the description and the labels that either side changed", () => {
    const base = { text: "", format: "text", description: "", labels: { gone: "1", kept: "1" } };
    const mine = { ...base, labels: { kept: "1", mine: "1" } };
    const theirs = { ...base, description: "new", labels: { gone: "1", kept: "2" } };

    expect(mergeContent(base, mine, theirs)).toEqual({ ...theirs, labels: { kept: "2", mine: "1" } });
});

test("a merge of random edits loses no new line, and revives no line that both sides removed", () => {
    const random = seededRandom();
    const base = Array.from({ length: 8 }, (_, i) => `base ${i}\n`);
    const edit = (side) =>
        base.flatMap((line, i) => [[], [`${side} ${i}\n`], [line, `${side} ${i}\n`]][random(12)] ?? [line]);
    const failures = [];
    for (let round = 0; round < 2000; round++) {
        const [mine, theirs] = [edit("mine"), edit("theirs")];
        const merged = mergeText(base.join(""), mine.join(""), theirs.join(""));
        const wanted = [...mine, ...theirs].filter(
            (line) => !base.includes(line) || (mine.includes(line) && theirs.includes(line)),
        );
        const removed = base.filter(
            (line) => [mine, theirs].filter((side) => side.includes(line)).length < (firstMarker(merged) ? 1 : 2),
        );
        const lost = wanted.some((line) => !merged.includes(line));
        if (lost || removed.some((line) => merged.includes(line))) failures.push({ mine, theirs, merged });
        if (Boolean(firstMarker(merged)) !== findConflicts(merged).length > 0) failures.push({ merged });
    }
    expect(failures.slice(0, 1)).toEqual([]);
});
