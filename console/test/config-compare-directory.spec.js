import { execFileSync } from "node:child_process";
import { choose, publish, review, row, selectAll, stored, summary, writeAll } from "./support/compare.js";
import { base64, button, cli, expect, HOSTILE, startCli, test } from "./support/fixtures.js";
import { seededRandom } from "./support/random.js";

const git = (cwd, ...args) => execFileSync("git", args, { cwd, encoding: "utf8", stdio: "pipe" });

test("a directory is compared and promoted, and the files that are skipped are named", async ({
    page,
    open,
    namespace,
}, info) => {
    const same = { content: "a: 1", labels: { team: "shop" } };
    await publish(namespace, {
        "shop/limits": same,
        "shop/same": same,
        "shop/latin.txt": { content: "a", type: "CONFIG_TYPE_TEXT" },
    });
    const directory = info.outputPath("export");
    await cli("config", "export", directory, "--namespace", namespace);
    await writeAll(directory, {
        "shop/limits.yaml": "\ufeffa: 2\r\n",
        "shop/latin.txt": "a password",
        ".gitignore": "latin.*",
        "web/new.json": "{}",
        "web/app.ini": "[a]\nb = 1\n",
        "web/loose.ini": "[not ini",
        ...Object.fromEntries(["README.md", `web/${HOSTILE}`, ".github/a", ".git/b"].map((path) => [path, "a"])),
    });

    await open("config", { tab: "compare" });
    await choose(page, directory);
    await expect(page.getByRole("list", { name: "Skipped files" }).locator("code")).toHaveText([
        ".github/",
        ".gitignore",
        "README.md",
        "shop/latin.txt",
        `web/${HOSTILE}`,
    ]);
    await expect(summary(page)).toContainText("4 differences, 1 equal");
    await selectAll(page);
    await page.screenshot({ path: info.outputPath("directory.png"), fullPage: true });
    await button(await review(page), `Promote to ${namespace}`).click();
    await expect(summary(page)).toContainText("0 differences, 5 equal");
    expect(await stored(namespace, "shop/limits")).toMatchObject({
        content: base64("\ufeffa: 2\r\n"),
        labels: same.labels,
    });
    expect((await stored(namespace, "web/new.json")).type).toBe("CONFIG_TYPE_JSON");
    expect((await stored(namespace, "web/app.ini")).text_type).toBe("CONFIG_TYPE_INI");

    const refused = [
        [{ "manifest.json": '{"entries": [{"file": "a/b", "secrit": true}]}' }, 'unknown field "secrit"'],
        [{ "a/b.txt": Buffer.from([0xe9]) }, "a/b.txt: not UTF-8"],
        [{ "a/ca.pem": "version https://git-lfs.github.com/spec/v1\noid sha256:00\n" }, "a/ca.pem: a Git LFS pointer"],
        [{ "a/b.c": "1", "a/b/c": "2" }, "a second file for the entry a/b.c"],
        [{ ".gitignore": "/a**/b", "a/b": "1" }, ".gitignore: cannot read line 1. Use store config apply"],
        [{ ".metadata.yml": "metadata: []", "a/b": "1" }, "Nacos. Use: store config apply"],
        [{ "application.yml": "", "a.yml": "", "a/a.yml": "" }, "must be merged. Use: store config apply"],
    ];
    for (const [i, [files, message]] of refused.entries()) {
        await page.locator("input[type=file]").setInputFiles(await writeAll(info.outputPath(`bad${i}`), files));
        await expect(page.getByRole("alert")).toContainText(message);
    }
});

const PRIVATE = "password: never-sent";
const utf16 = (content) => Buffer.from(`\ufeff${content}`, "utf16le");
const DIRECTORIES = {
    groups: {
        "pay/eu/a.yaml": "a: 1",
        "pay/kept.txt": "a: 2",
        "pay/bom.JSON": "\ufeff{}\r\n",
        "pay/le.yml": utf16("a: é"),
        "pay/be.properties": utf16("a=é").swap16(),
        "pay/my.cnf": "[a]\nb=1",
        "pay/app.env": "A=1",
        "pay/toml": "a = 1",
        "pay/empty": "",
        "pay/logo.png": Buffer.from([1, 0, 255]),
        "pay/a b.yaml": "a: 1",
        "pay/.hidden": "a",
        "pay/.cache/a.yaml": "a: 1",
        "store.traffic/eu/shop.yaml": "service: shop\nroutes:\n  - name: all\n",
        "DEFAULT_GROUP/cipher-db.yaml": "a: 1",
        "tls/cipher-suites.yaml": "a: 1",
        ".schemas/tls.json": "{}",
        ".schemas/pay/eu/a.yaml.json": "{ }",
        ".schemas/notes.txt": "a",
    },
    manifest: {
        "manifest.json": `{"entries": [
            {"file": "pay/kept.txt", "labels": {"v": 1.10}, "description": "Limits"},
            {"file": "pay/mapper.xml", "type": "text"},
            {"file": "pay/a", "type": "text", "guessed_type": "ini"},
            {"file": "pay/latin.txt", "encoding": "ISO-8859-1"},
            {"file": "pay/b", "type": "text", "text_type": "dotenv"},
            {"file": "pay/gone.yaml"},
            {"file": "pay/.env", "group": "pay", "name": "app.env", "secret": true}],
            "schemas": [{"file": ".schemas/any", "group": "web"}]}`,
        "pay/kept.txt": "a: 1",
        "pay/mapper.xml": "<a",
        "pay/a": "[a]",
        "pay/latin.txt": "é",
        "pay/b": "A=1",
        "pay/.env": "A=1",
        ".schemas/any": "{}",
    },
    spring: {
        "application.yml": "a: 1",
        "shop/application-prod.yml": "a: 2",
        "shop/shop.properties": "a=3",
        "shop/nginx.conf": "a",
        "shop/billing.yml": "a: 4",
        "shop/deep/shop.yml": "a: 5",
        "README.md": "a",
    },
    checkout: {
        ".gitignore": "db.*\n/web/local/\n",
        ".git/info/exclude": "mine.yaml",
        "pay/.gitignore": "!db.json\n*.key\n",
        "pay/db.json": "{}",
        ...Object.fromEntries(
            ["pay/db.yaml", "pay/a.key", "pay/mine.yaml", "web/local/a"].map((path) => [path, PRIVATE]),
        ),
        "web/a.key": "a",
    },
};

for (const [name, files] of Object.entries(DIRECTORIES)) {
    test(`the command line and the console make the same plan: ${name}`, async ({ page, open, namespace }, info) => {
        await publish(namespace, { "pay/kept.txt": { content: "a: 1", labels: { a: "b" }, description: "Old" } });
        const directory = await writeAll(info.outputPath(name), files);
        git(directory, "init");
        const command = startCli(["config", "apply", directory, "-n", namespace, "--dry-run", "-o", "json"]);
        const uploads = [];
        page.on("request", (request) => uploads.push(request.postData() ?? ""));
        await open("config", { tab: "compare" });
        await choose(page, directory);
        await selectAll(page);
        const { code, stdout, stderr } = await command.exited;
        expect(code, stderr).toBe(8);
        const { plan, entries, skipped } = JSON.parse(stdout);
        const secrets = entries.filter(({ secret }) => secret);
        for (const secret of secrets) await row(page, `${secret.group}/${secret.name}`).getByRole("checkbox").check();
        await expect(page.getByRole("list", { name: "Skipped files" }).locator("li > code")).toHaveText(
            Object.keys(skipped),
        );
        await expect(await review(page)).toContainText(`Plan ${plan}`);
        expect(uploads.join()).not.toContain(base64(PRIVATE));
    });
}

test("random ignore rules match the same files as in git", async ({ page, open }, info) => {
    const random = seededRandom();
    const pick = (list) => list[random(list.length)];
    const parts = ["a", "b", "a*", "*", "**", "?", "*.k", "[ab]", "[!a]", "[a-c].k", "[[:upper:]]", "\\a", "?**", "#a"];
    const rule = () =>
        pick(["", "", "!", "/", "!/"]) +
        Array.from({ length: 1 + random(3) }, () => pick(parts)).join("/") +
        pick(["", "", "/", " ", "\r"]);
    const rules = () => Array.from({ length: 1 + random(3) }, rule).join("\n");
    const paths = ["a/a/a", "a/a/b.k", "a/b", "a/B", "a/ab/b/a", "b/a", "b/é", "ab", "c.k"];
    const files = {};
    for (let i = 0; i < 150; i++) {
        for (const path of paths) files[`${i}/${path}`] = "";
        for (const path of [".gitignore", "a/.gitignore"]) files[`${i}/${path}`] = rules();
    }
    const directory = await writeAll(info.outputPath("rules"), files);
    git(directory, "init");
    const listed = git(directory, "ls-files", "-z", "--others", "--ignored", "--exclude-standard");
    await open("config", { tab: "compare" });
    const ignored = await page.evaluate(async (texts) => {
        const { readIgnoreRules } = await import(
            new URL("../views/config/compare/gitignore.js", document.querySelector("script[src$='shell/app.js']").src)
        );
        const all = Object.entries({ ...texts, ".git/HEAD": "", ".git/config": "[core]" });
        return Object.keys(texts).filter(
            await readIgnoreRules(new Map(all.map(([path, text]) => [path, new Blob([text])]))),
        );
    }, files);
    expect(ignored.sort()).toEqual(listed.split("\0").filter(Boolean).sort());
});

test("a damaged manifest gives well-formed entries, or an error that names it", async ({ page, open }) => {
    const random = seededRandom();
    const odd = [null, undefined, 1, true, "", "..", "a/b", "constructor", [], ["a"], {}, { a: null }, { a: {} }];
    const manifests = Array.from({ length: 300 }, () => {
        const entry = { group: "g", name: "n", file: "g/n.txt", type: "text", description: "", labels: { a: "b" } };
        entry[Object.keys(entry)[random(6)]] = odd[random(odd.length)];
        const json = JSON.stringify({ entries: random(4) ? [entry] : [entry, odd[random(odd.length)]] });
        return random(4) ? json : json.slice(0, random(json.length));
    });
    await open("config", { tab: "compare" });
    const outcomes = await page.evaluate(async (texts) => {
        const { readDirectory } = await import(
            new URL("../views/config/compare/directory.js", document.querySelector("script[src$='shell/app.js']").src)
        );
        const file = (path, content) =>
            Object.defineProperty(new File([content], path), "webkitRelativePath", { value: `d/${path}` });
        const read = (manifest) => readDirectory([file("manifest.json", manifest), file("g/n.txt", "a")]);
        return Promise.all(
            texts.map((manifest) =>
                read(manifest).then(
                    ({ entries }) => [...entries.values()].flatMap(({ draft, content }) => (content ? [draft] : [])),
                    ({ message }) => message,
                ),
            ),
        );
    }, manifests);
    const errors = outcomes.filter((outcome) => typeof outcome === "string");
    expect(errors.filter((message) => !message.startsWith("manifest.json: "))).toEqual([]);
    const items = outcomes.filter(Array.isArray).flat();
    const texts = items.flatMap(({ key, description = "", labels = {} }) => [
        key.group,
        key.name,
        description,
        ...Object.values(labels),
    ]);
    expect(new Set(texts.map((value) => typeof value))).toEqual(new Set(["string"]));
    expect(new Set(items.map(({ type }) => type))).toEqual(new Set(["CONFIG_TYPE_TEXT"]));
});
