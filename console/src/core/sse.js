/** @typedef {{type: string, id: string | undefined, data: string}} ServerSentEvent */

/**
 * An incremental parser of server-sent events (HTML standard, section 9.2.6). The browser's EventSource is not used,
 * because it cannot send a token in a header.
 */
export class EventParser {
    #rest = "";
    #type = "";
    /** @type {string | undefined} */
    #id;
    /** @type {string[]} */
    #data = [];

    /**
     * Returns the events that `text` completes. Lines end with LF or CRLF.
     * @param {string} text
     * @returns {ServerSentEvent[]}
     */
    push(text) {
        const lines = text.split("\n");
        lines[0] = this.#rest + lines[0];
        this.#rest = lines.pop() ?? "";
        return lines.flatMap((line) => this.#read(line.endsWith("\r") ? line.slice(0, -1) : line));
    }

    /**
     * @param {string} line
     * @returns {ServerSentEvent[]}
     */
    #read(line) {
        if (line === "") {
            const event = { type: this.#type || "message", id: this.#id, data: this.#data.join("\n") };
            const complete = this.#data.length > 0;
            this.#type = "";
            this.#data = [];
            return complete ? [event] : [];
        }
        const colon = line.includes(":") ? line.indexOf(":") : line.length;
        const value = line.slice(line[colon + 1] === " " ? colon + 2 : colon + 1);
        const field = line.slice(0, colon);
        if (field === "event") this.#type = value;
        else if (field === "id") this.#id = value;
        else if (field === "data") this.#data.push(value);
        return [];
    }
}
