// What the tests of the page "Compare and promote" share.
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { base64, button, call } from "./fixtures.js";

export const keyOf = (path) => ({ group: path.split("/")[0], name: path.split("/")[1] });

/** `entries` maps GROUP/NAME to a content, or to the fields of a draft. */
export function publish(namespace, entries) {
    const drafts = Object.entries(entries).map(([path, entry]) => ({
        key: keyOf(path),
        type: "CONFIG_TYPE_YAML",
        ...(entry.content ? entry : {}),
        content: base64(entry.content ?? entry),
    }));
    return call("config/publish", { namespace, drafts });
}

export const stored = async (namespace, path) => (await call("config/get", { namespace, key: keyOf(path) })).entry;
export const row = (page, name) =>
    page.getByRole("listitem").filter({ has: page.getByRole("checkbox", { name, exact: true }) });
export const selectAll = (page) => page.getByRole("checkbox", { name: "Select all" }).check();
export const summary = (page) => page.locator("store-config-compare > p[role=status]");

export async function review(page) {
    await page.getByRole("button", { name: /^Promote [\d,]+ selected/ }).click();
    return page.getByRole("dialog");
}

export async function writeAll(directory, files) {
    for (const [path, content] of Object.entries(files)) {
        await mkdir(dirname(join(directory, path)), { recursive: true });
        await writeFile(join(directory, path), content);
    }
    return directory;
}

export async function choose(page, directory) {
    await page.locator("input[type=file]").setInputFiles(directory);
    await button(page, "Send and compare").click();
}
