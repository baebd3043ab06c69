import { readFile } from "node:fs/promises";
import {
    base64,
    button,
    call,
    cli,
    endpoint,
    expect,
    expectAccessible,
    HOSTILE,
    link,
    setEditorText,
    spawnCli,
    startCli,
    test as base,
    text,
    tokenFor,
} from "./support/fixtures.js";

const key = { group: "shop", name: "limits.yaml" };
const entry = "shop/limits.yaml";

const test = base.extend({
    /** Publishes as another user would. */
    publish: ({ namespace }, use) =>
        use((content, comment = "", draft = {}) => {
            const drafts = [{ key, type: "CONFIG_TYPE_YAML", content: base64(content), ...draft }];
            return call("config/publish", { namespace, drafts, author: "other-team", comment });
        }),
    stored: ({ namespace }, use) => use(async () => text((await call("config/get", { namespace, key })).entry.content)),
});

async function confirm(page, name, reason) {
    await page.getByRole("dialog").getByLabel("Reason").fill(reason);
    await button(page.getByRole("dialog"), name).click();
}

test("an entry is created, checked against its schema, and published with a diff and a reason", async ({
    page,
    open,
    namespace,
    stored,
}) => {
    const schema = base64('{"properties": {"max": {"maximum": 100}}}');
    await call("config/set-schema", { namespace, group: "shop", schema });
    await open("config");
    await link(page, "New entry").click();
    await expect(page.locator("main:focus-within")).toBeVisible();
    await page.getByLabel("Group").fill("shop");
    await page.getByLabel("Name", { exact: true }).fill("limits.yaml");
    await button(page, "Continue").click();

    const editor = page.locator("store-editor");
    const problems = page.getByRole("list", { name: "Problems" });
    await setEditorText(editor, "a: 1\nb: [");
    await expect(problems).toContainText("well-formed yaml");
    await setEditorText(editor, "a: 1\nmax: 500\n");
    await expect(problems).toContainText(/Line 2, column 1\s*must have a maximum value of 100/);
    await expectAccessible(page);
    await page.reload();
    await expect(editor).toContainText("max: 500");
    await setEditorText(editor, "a: 1\nmax: 50\n");
    await expect(page.getByText("Valid", { exact: true })).toBeVisible();

    await button(page, "Review and publish").click();
    await expect(page.getByRole("dialog").locator(".added")).toHaveCount(2);
    await button(page, "Publish").click();
    await expect(page.getByLabel("Reason")).toBeFocused();
    await confirm(page, "Publish", "first limits");
    await expect(page.locator(".facts")).toContainText("first limits");
    expect(await stored()).toBe("a: 1\nmax: 50\n");
    await link(page, "Schema").click();
    await expect(page.locator("store-config-schema")).toContainText("Schema of the group shop");
});

test("a publishing conflict shows both changes and loses neither", async ({ page, open, publish, stored }) => {
    await publish("a: 1\nb: 1\nc: 1\n");
    await open("config", { entry, tab: "edit" });
    await setEditorText(page.locator("store-editor"), "a: 2\nb: 1\nc: 1\n");
    await link(page.getByRole("main"), "Configuration").click();
    await page.getByRole("note").getByRole("link", { name: entry }).click();
    await button(page, "Review and publish").click();
    const dialog = page.getByRole("dialog");
    await expect(dialog).toContainText("Changes to version 1");

    await publish("a: 1\nb: 1\nc: 3\n", "raise c", { description: "their description" });
    await confirm(page, "Publish", "raise a");
    await expect(dialog).toContainText("other-team published version 2");
    await expect(dialog.getByRole("group", { name: "Your change" })).toContainText("a: 2");
    await expect(dialog.getByRole("group", { name: "Their change" })).toContainText("c: 3");
    expect(await stored()).toBe("a: 1\nb: 1\nc: 3\n");

    await publish("a: 9\nb: 4\nc: 3\n", "raise a and b", { description: "their description" });
    await button(dialog, "Publish").click();
    const conflict = dialog.getByRole("group", { name: "Conflict at line 1" });
    await expect(conflict).toContainText(/Yours\s*a: 2.*Theirs\s*a: 9/s);
    await expectAccessible(page);
    await button(dialog, "Publish").click();
    await expect(dialog.getByRole("alert")).toContainText("Resolve the conflict at line 1");
    await button(dialog, "Cancel").click();
    await button(page, "Review and publish").click();
    await expect(dialog.getByLabel("Reason")).toHaveValue("raise a");
    await button(conflict, "Keep mine").click();
    await button(dialog, "Publish").click();
    await expect(page.getByText("Published version 4.")).toBeVisible();
    expect(await stored()).toBe("a: 2\nb: 4\nc: 3\n");
    await expect(page.locator(".config-facts")).toContainText("their description");
});

test("history compares any two versions, rolls back, and restores a deleted entry", async ({
    page,
    open,
    publish,
    stored,
}) => {
    for (const max of [1, 2]) await publish(`max: ${max}\n`, `reason ${max}`);
    await open("config", { entry, tab: "history" });
    await expect(page.getByRole("row", { name: /Version 2/ })).toContainText(/reason 2\s*other-team/);
    await publish("max: 3\n");
    await expect(page.locator("store-diff")).toContainText("From version 2 to version 3");
    await page.getByRole("combobox", { name: "From" }).selectOption("1");
    await expect(page.locator("store-diff .removed")).toContainText("max: 1");
    await expectAccessible(page);

    await button(page, "Roll back to version 1").click();
    await expect(page.getByRole("dialog").locator(".added")).toContainText("max: 1");
    await confirm(page, "Roll back", "too much");
    await expect(page.getByRole("row", { name: /Version 4/ })).toContainText("Rollback to 1");
    expect(await stored()).toBe("max: 1\n");

    await publish('a: "${shop/limits.yaml:max}"', "", { key: { group: "app", name: "uses.yaml" } });
    await publish('a: "$${shop/limits.yaml}"', "", { key: { group: "app", name: "escaped.yaml" } });
    await button(page, "Delete").click();
    await expect(page.getByRole("dialog")).toContainText("This entry is used by app/uses.yaml.");
    await page.getByRole("dialog").getByLabel("Reason").fill("unused");
    await page.getByLabel("Make this change anyway").check();
    await button(page.getByRole("dialog"), "Delete").click();
    await expect(page.getByRole("row", { name: /Version 5/ })).toContainText("Deletion");
    await expect(stored()).rejects.toThrow("CONFIG_NOT_FOUND");
    await button(page, "Restore version 2").click();
    await confirm(page, "Restore", "still used");
    await expect(page.getByRole("row", { name: /Version 6/ })).toContainText("Current");
    expect(await stored()).toBe("max: 2\n");
});

test("a rejection outlasts its subscriber, and stops the promotion", async ({ page, open, namespace, publish }) => {
    await publish("max: 1\n");
    const draft = { key, type: "CONFIG_TYPE_YAML", content: base64("max: many\n") };
    await call("config/start-gray", { namespace, draft, rule: { percent: 100 } });
    const subscriber = spawnCli("config", "watch", entry, "-n", namespace, "--timeout", "60s", "--as", "shop-1");
    try {
        await open("config", { entry, tab: "rollout" });
        await expect(page.getByRole("row", { name: /shop-1/ })).toContainText("Up to date");
        await call("config/acknowledge", {
            namespace,
            instance_id: "shop-1",
            ack: { key, version: "2", failure: "no" },
        });
    } finally {
        subscriber.kill();
    }

    await expect(page.getByText("No subscribers")).toBeVisible();
    await expect(page.getByText("Rejected by shop-1.")).toBeVisible();
    await button(page, "Promote").click();
    await page.getByRole("dialog").getByLabel("Reason").fill("ship it");
    await expect(page.getByRole("dialog")).toContainText("was rejected by shop-1");
    await button(page.getByRole("dialog"), "Promote").click();
    await expect(page.getByLabel("Make this change anyway")).toBeFocused();
    expect((await call("config/get", { namespace, key })).entry.version).toBe("1");
});

test("a canary release reaches a real subscriber, and is aborted or promoted", async ({
    page,
    open,
    namespace,
    publish,
    stored,
}) => {
    await publish("max: 1\n");
    const identity = ["--as", "shop-1", "--as-label", "zone=b"];
    const subscriber = spawnCli("config", "watch", entry, "-n", namespace, "--timeout", "60s", ...identity);
    const row = page.getByRole("row", { name: /shop-1/ });
    const start = async (content, labels) => {
        await link(page, "Edit").click();
        await setEditorText(page.locator("store-config-edit store-editor"), content);
        await button(page, "Review and publish").click();
        await page.getByLabel("Some subscribers first").check();
        await page.getByRole("dialog").getByLabel("Labels").fill(labels);
        await page.getByLabel("Abort automatically").fill("2");
        await page.getByLabel("Count only these principals").fill("token:admin");
        await confirm(page, "Start canary release", "try it");
    };
    try {
        await open("config", { entry });
        await start("max: 2\n", "zone=b");
        await expect(row).toContainText(/Version 2\s*Canary\s*Up to date/);
        await expect(page.locator(".facts")).toContainText("0 of 2 rejections");
        await expectAccessible(page);
        await button(page, "Abort").click();
        await confirm(page, "Abort release", "errors");
        await expect(row).toContainText(/Version 1\s*Up to date/);

        await start("max: 3\n", "zone=a");
        await expect(page.getByText("1 of 1 up to date, 0 on the canary version")).toBeVisible();
        await button(page, "Change rule").click();
        await page.getByLabel("Labels").fill("zone=c");
        await confirm(page, "Change rule", "another zone");
        await expect(page.locator(".facts")).toContainText("zone=c");
        await button(page, "Promote").click();
        await confirm(page, "Promote", "no errors");
        await expect(row).toContainText(/Version 3\s*Up to date/);
        expect(await stored()).toBe("max: 3\n");
        await link(page, "History").click();
        await expect(page.getByRole("table", { name: "Versions" })).toContainText(
            /try it.*Rule changed:\s+another zone.*Promoted:\s+no errors\s*token:admin.*Aborted:\s+errors/s,
        );
    } finally {
        subscriber.kill();
    }
});

test("a reader of one prefix finds hostile text as text, and is offered no change", async ({
    page,
    open,
    namespace,
    publish,
}) => {
    await publish("a: 1\n");
    await publish(`a: 1\nb: "${HOSTILE}"\n`, HOSTILE, { description: HOSTILE, labels: { tag: HOSTILE } });
    await publish(`b: "${HOSTILE}"`, "", { key: { group: "bank", name: "secret.yaml" } });
    const grant = {
        namespace,
        kind: "ACCESS_KIND_CONFIGURATION",
        actions: ["ACCESS_ACTION_READ"],
        names: { prefix: base64("shop/lim") },
    };
    await call("access/change-role", { name: namespace, create: true, add_grants: [grant] });
    await open("config", {}, { token: await tokenFor(namespace) });
    const main = page.getByRole("main");

    await expect(page.getByRole("navigation", { name: "Entries" }).getByRole("link")).toHaveText(["limits.yaml"]);
    await expect(link(page, "New entry")).toHaveCount(0);
    await page.getByLabel("Search in contents").fill("<IMG");
    await expect(main).toContainText("1 line in 1 entry");
    await page.getByRole("link", { name: /onerror/ }).click();
    await expect(page.locator("store-editor")).toContainText(HOSTILE);
    await expect(page.locator(".facts")).toContainText(`tag=${HOSTILE}`);
    await expectAccessible(page);
    await link(page, "History").click();
    await expect(page.getByRole("row", { name: /Version 2/ })).toContainText(HOSTILE);
    await expect(main.getByText(/^(Edit|Delete|Roll back)$/)).toHaveCount(0);

    await page.evaluate(
        (hash) => (location.hash = hash),
        `#/config?ns=${namespace}&entry=shop/${encodeURIComponent(HOSTILE)}`,
    );
    await expect(page.getByRole("heading", { level: 1 })).toHaveText(HOSTILE);
    await expect(main.getByRole("alert")).toContainText(
        "You may not do this. Ask an administrator for a role with read",
    );
});

test("the largest content keeps its byte order mark, CRLF and control characters through an edit", async ({
    page,
    open,
    publish,
    stored,
}) => {
    const content = `\ufeffé😀\u0001\rstray\r\n${`${"x".repeat(98)}\r\n`.repeat(9830)}`;
    await publish(content, "", { type: "CONFIG_TYPE_TEXT" });
    await open("config", { entry, tab: "edit" });
    await page.getByRole("textbox", { name: "Content" }).focus();
    await page.keyboard.press("ControlOrMeta+End");
    // On a busy machine, the DOM can report the cursor in front of a letter that was just typed.
    await page.evaluate(() =>
        addEventListener("input", () => getSelection().modify("move", "backward", "character"), {
            capture: true,
            once: true,
        }),
    );
    await page.keyboard.type("z\n");
    await page
        .locator("input[type=file]")
        .setInputFiles({ name: "logo.png", mimeType: "image/png", buffer: Buffer.from([0x89, 0xff]) });
    await expect(page.getByRole("alert")).toContainText("logo.png is not UTF-8 text");
    await button(page, "Review and publish").click();
    await confirm(page, "Publish", "one more line");

    const download = page.waitForEvent("download");
    await button(page, "Download").click();
    const expected = `${content}z\r\n`;
    expect((await stored()) === expected).toBe(true);
    expect((await readFile(await (await download).path())).equals(Buffer.from(expected))).toBe(true);
});

test("removing the protection of a service needs a confirmation", async ({ page, open, namespace, publish }) => {
    const policy = { group: "store.traffic", name: "ledger" };
    await publish("tls: {mode: mutual}\n", "", { key: policy });
    await open("config", { entry: "store.traffic/ledger", tab: "edit" });
    await setEditorText(page.locator("store-editor"), "timeout: 1s\n");
    await expect(page.getByRole("list", { name: "Problems" })).toContainText("tls is removed");
    await button(page, "Review and publish").click();
    await confirm(page, "Publish", "shorter timeout");

    await expect(page.getByRole("dialog")).toContainText(/tls is removed/i);
    await expect(page.getByLabel("Make this change anyway")).toBeFocused();
    expect((await call("config/get", { namespace, key: policy })).entry.version).toBe("1");

    await page.getByLabel("Make this change anyway").check();
    await button(page, "Publish").click();
    await expect(page.locator(".facts")).toContainText("shorter timeout");
});

test("a conflict keeps the chosen bytes, labels and reason", async ({ page, open, namespace, publish }) => {
    const details = (owner) => ({ type: "CONFIG_TYPE_TEXT", labels: { owner, note: " c=d " } });
    await publish("pw-one", "", details("nobody"));
    await open("config", { entry, tab: "edit" });
    await setEditorText(page.locator("store-editor"), "pw\u00a0two");
    await expect(page.getByRole("list", { name: "Problems" })).toContainText("Invisible character U+00A0");
    await expect(page.locator(".cm-specialChar")).toHaveText("U+00A0");
    const labels = page.getByLabel("Labels");
    await labels.fill((await labels.inputValue()).replace("nobody", "me"));
    await publish("pw-three\n", "", details("them"));
    await button(page, "Review and publish").click();

    const dialog = page.getByRole("dialog");
    await button(dialog.getByRole("group", { name: "Conflict at line 1" }), "Keep mine").click();
    await expect(dialog.getByRole("group", { name: "Changes to version 2" })).toContainText(
        "pwU+00A0two no line break",
    );
    await confirm(page, "Publish", "x".repeat(1025));
    await expect(dialog.getByRole("alert")).toContainText("Resolve the conflict in the label owner");
    await button(dialog, "Keep mine").click();
    await button(dialog, "Publish").click();
    await expect(dialog.getByRole("alert")).toContainText("comment");
    await confirm(page, "Publish", " é  <b> ");
    await expect(page.getByText("Published version 3.")).toBeVisible();
    const published = { ...details("me"), content: base64("pw\u00a0two"), comment: " é  <b> " };
    expect((await call("config/get", { namespace, key })).entry).toMatchObject(published);
});

test("a double click opens one dialog, and a deletion is confirmed again after a conflict", async ({
    page,
    open,
    publish,
    stored,
}) => {
    for (const max of [1, 2]) await publish(`max: ${max}\n`);
    await open("config", { entry, tab: "history" });
    await button(page, "Roll back to version 1").dblclick();
    await expect(page.getByRole("dialog").locator(".added")).toContainText("max: 1");
    await expect(page.locator("dialog")).toHaveCount(1);
    await button(page, "Cancel").click();

    await button(page, "Delete").click();
    const dialog = page.getByRole("dialog");
    await dialog.getByLabel("Reason").fill("unused");
    // The conflict arises after the last dry run, so only the write itself can notice it.
    await page.route("**/config/delete", (route) => publish("max: 3\n").then(() => route.continue()), { times: 1 });
    await button(dialog, "Delete").dblclick();
    await expect(dialog).toContainText(/at version 3.*Nothing was changed/s);
    expect(await stored()).toBe("max: 3\n");
    await button(dialog, "Delete").click();
    await expect(page.getByText(`Deleted ${entry}.`)).toBeVisible();
});

test("keeping both values of one setting gets a warning", async ({ page, open, publish }) => {
    for (const [name, type, prefix] of [
        ["app.properties", "CONFIG_TYPE_PROPERTIES", ""],
        ["app.env", "CONFIG_TYPE_DOTENV", "export "],
    ]) {
        const write = (content) => publish(content, "", { key: { ...key, name }, type });
        await write("A=1\n");
        await open("config", { entry: `shop/${name}`, tab: "edit" });
        await setEditorText(page.locator("store-editor"), `A=1\n${prefix}N=1\n`);
        await write("A=1\nN=2\n");
        await button(page, "Review and publish").click();
        await button(page, "Keep both").click();
        await expect(
            page
                .getByRole("dialog")
                .getByRole("note")
                .filter({ hasText: `shop/${name}:` }),
        ).toContainText("repeated");
    }
});

test("the rollout status has the subscribers of all three nodes, and names a node that is down", async ({
    page,
    open,
    namespace,
    publish,
}) => {
    await publish("max: 1\n");
    const subscribers = [1, 2, 3].map((node) =>
        startCli(["config", "watch", entry, "-n", namespace, "--as", `shop-${node}`], {
            STORE_ENDPOINTS: endpoint(node),
        }),
    );
    const rows = page.locator("store-config-rollout tbody tr");
    try {
        await open("config", { entry, tab: "rollout" });
        await expect(page.getByText("3 of 3 up to date")).toBeVisible({ timeout: 60_000 });
        const { receipts } = await call("config/receipts", { namespace, key });
        expect(new Set(receipts.map(({ member }) => member)).size).toBe(3);

        const draft = { key, type: "CONFIG_TYPE_YAML", content: base64("max: 2\n") };
        await call("config/start-gray", { namespace, draft, rule: { instances: ["shop-2"] } });
        await expect(rows).toHaveText([/shop-1.*Version 1/s, /shop-2.*Version 2\s*Canary/s, /shop-3.*Version 1/s]);
        await button(page, "Promote").click();
        await expect(page.getByRole("dialog")).toContainText("including 2 outside the canary release");
        await confirm(page, "Promote", "it works");
        await expect(rows).toHaveText(Array(3).fill(/Version 2\s*Up to date/));
        for (const subscriber of subscribers) await expect.poll(() => subscriber.stdout).toContain("max: 2");

        await cli("cluster", "kill", "3");
        try {
            await expect(page.getByText(`did not respond: ${receipts[2].member}.`)).toBeVisible();
            await expect(rows).toHaveText([/shop-1/, /shop-2/]);
        } finally {
            await cli("cluster", "start");
        }
    } finally {
        for (const subscriber of subscribers) subscriber.stop();
    }
});
