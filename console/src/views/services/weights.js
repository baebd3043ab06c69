// Changes the weights of a route in the text of a policy or a gateway. Only the digits change, so comments and layout stay.
import { parser as json } from "@lezer/json";
import { parser as yaml } from "@lezer/yaml";

/** @typedef {import("@lezer/common").SyntaxNode} Node */

/** @typedef {[list: "hosts" | "routes" | "targets", index: number][]} Position */

const NOT_VALUES = ["Comment", "DirectiveEnd", "Directive", "BOM", "[", "]", ",", "-", ":"];

/**
 * @param {string} text YAML or JSON that the node has accepted
 * @param {Position} route
 * @param {number[]} weights one for each target
 * @throws {Error} if a weight is not written in place; an anchor or alias may be shared with other routes
 */
export function withWeights(text, route, weights) {
    // A line break in place of the byte order mark keeps all offsets and the indentation of the first line.
    const root = parse(text.replace(/^\ufeff/, "\n"));
    /** @type {(node: Node | undefined, step: Position[number]) => Node | undefined} */
    const descend = (node, [list, index]) => items(field(text, node, list))[index];
    const owner = route.reduce(descend, root);
    return weights.reduceRight((result, weight, index) => {
        const node = field(text, descend(owner, ["targets", index]), "weight");
        const written = node ? text.slice(node.from, node.to) : "";
        if (!node || !/^["']?\d+\s*%?["']?$/.test(written))
            throw new Error(
                "The weights of this route are not plain numbers, or are shared through a YAML anchor. Change them in the editor.",
            );
        return result.slice(0, node.from) + written.replace(/\d+/, String(weight)) + result.slice(node.to);
    }, text);
}

/** @param {string} text */
function parse(text) {
    try {
        return children(json.configure({ strict: true }).parse(text).topNode).at(0);
    } catch {
        return yaml.parse(text).topNode.getChildren("Document").flatMap(children).at(0);
    }
}

/** @param {Node | undefined} node */
function children(node) {
    const found = [];
    for (let child = node?.firstChild; child; child = child.nextSibling) {
        if (!NOT_VALUES.includes(child.name)) found.push(child);
    }
    return found;
}

/**
 * The value of a field. Like the node's parser, this ignores case, "-" and "_", and accepts the singular of a list.
 * @param {string} text
 * @param {Node | undefined} mapping
 * @param {string} name
 */
function field(text, mapping, name) {
    const entries = children(mapping)
        .filter((child) => child.name === "Pair" || child.name === "Property")
        .map(children);
    return entries.find(([key]) => {
        const written = text
            .slice(key.from, key.to)
            .toLowerCase()
            .replace(/[\s"'_-]/g, "");
        return written === name || `${written}s` === name;
    })?.[1];
}

/**
 * The items of a list. A single item may be written without the list.
 * @param {Node | undefined} node
 */
function items(node) {
    if (node?.name === "Array") return children(node);
    return node?.name.endsWith("Sequence") ? node.getChildren("Item").map((item) => children(item)[0]) : [node];
}
