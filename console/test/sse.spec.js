import { expect, test } from "@playwright/test";
import { EventParser } from "../src/core/sse.js";
import { seededRandom } from "./support/random.js";

const PIECES = ["data", "event", "id", ":", ": ", " ", "x", "7", "é", "😀", "\u2028", "\0", "{}"];

function randomText(random, pieces, maxPieces) {
    return Array.from({ length: random(maxPieces) }, () => pieces[random(pieces.length)]).join("");
}

function parseInChunks(random, text) {
    const parser = new EventParser();
    const events = [];
    for (let at = 0; at < text.length;) events.push(...parser.push(text.slice(at, (at += random(12)))));
    return events;
}

test("comments, unknown fields and an unfinished event yield nothing, and an id lasts until the next", () => {
    const text = ": heartbeat\n\nevent: unused\n\nretry: 1\nid:4\ndata\n\nevent: error\ndata:  a\n\ndata: cut\n";
    expect(new EventParser().push(text)).toEqual([
        { type: "message", id: "4", data: "" },
        { type: "error", id: "4", data: " a" },
    ]);
});

test("random events are parsed unchanged, wherever the chunks end", () => {
    const random = seededRandom();
    const events = Array.from({ length: 3000 }, (_, i) => ({
        type: ["message", "error"][random(2)],
        id: String(i),
        data: randomText(random, [...PIECES, "\n"], 12),
    }));
    const lines = events.flatMap(({ type, id, data }) => [
        ...(random(4) ? [] : [": heartbeat", ""]),
        ...(type === "message" ? [] : [`event: ${type}`]),
        `id: ${id}`,
        ...data.split("\n").map((line) => `data: ${line}`),
        "",
    ]);
    expect(parseInChunks(random, lines.map((line) => line + ["\n", "\r\n"][random(2)]).join(""))).toEqual(events);
});

test("random text gives the same events in chunks as in one piece, and does not affect the next event", () => {
    const random = seededRandom();
    for (let round = 0; round < 100; round++) {
        const text = `${randomText(random, [...PIECES, "\n", "\n\n", "\r", "\ndata:"], 2000)}\n\nid: 1\ndata: end\n\n`;
        const events = parseInChunks(random, text);
        expect(events).toEqual(new EventParser().push(text));
        expect(events.at(-1)).toEqual({ type: "message", id: "1", data: "end" });
    }
});
