import { choose, keyOf, publish, review, row, selectAll, stored, summary, writeAll } from "./support/compare.js";
import {
    base64,
    button,
    call,
    expect,
    expectAccessible,
    HOSTILE,
    link,
    test,
    text,
    tokenWith,
} from "./support/fixtures.js";

test("two namespaces are compared, and the selected differences are promoted", async ({
    page,
    open,
    namespace,
}, info) => {
    const from = `${namespace}-staging`;
    await publish(namespace, {
        "shop/limits": "max: 10\n",
        "shop/same": "a: 1",
        "web/labels": "a: 1",
        "web/old": "a: 1",
    });
    await publish(from, {
        "shop/limits": "max: 500\n",
        "shop/same": "a: 1",
        "web/labels": { content: "a: 1", labels: { team: HOSTILE }, description: "Front page" },
        "web/new": "a: ${shop/same:a}",
    });
    // Each side's schema rejects the other side's content.
    const schema = (rule) => ({
        ...keyOf("shop/limits"),
        schema: base64(JSON.stringify({ properties: { max: rule } })),
    });
    await call("config/set-schema", { namespace, ...schema({ maximum: 100 }) });
    await call("config/set-schema", { namespace: from, ...schema({ minimum: 200 }) });

    await open("config");
    await link(page, "Compare").click();
    await page.getByLabel("From namespace").fill("stagng");
    await button(page, "Compare").click();
    await expect(page.getByText("stagng has no entries.")).toBeVisible();
    await page.getByLabel("From namespace").fill(from);
    await page.getByLabel("Group").fill("shop");
    await button(page, "Compare").click();
    await expect(summary(page)).toContainText("2 differences, 1 equal");
    await page.getByLabel("Group").fill("");
    await button(page, "Compare").click();
    await expect(summary(page)).toContainText("5 differences, 1 equal");
    await button(page, "Diff of shop/limits").click();
    await expect(row(page, "shop/limits").locator(".added")).toContainText("max: 500");
    await button(page, "Diff of web/labels").click();
    await expect(row(page, "web/labels")).toContainText(`Label: team=${HOSTILE}`);
    await selectAll(page);
    await expect(row(page, "web/old").getByRole("checkbox")).not.toBeChecked();
    await row(page, "web/old").getByRole("checkbox").check();
    await page.screenshot({ path: info.outputPath("comparison.png"), fullPage: true });
    await expectAccessible(page);

    const dialog = await review(page);
    await expect(dialog.getByRole("heading")).toHaveText(`Promote 5 changes to ${namespace}?`);
    await expect(dialog).toContainText("Deletes 1: web/old");
    await page.screenshot({ path: info.outputPath("confirmation.png") });
    await button(dialog, `Promote to ${namespace}`).click();
    await expect(summary(page)).toContainText("0 differences, 5 equal");
    expect(await stored(namespace, "web/labels")).toMatchObject({
        labels: { team: HOSTILE },
        comment: `Promoted from ${from}`,
    });
    expect(text((await stored(namespace, "web/new")).content)).toBe("a: ${shop/same:a}");
});

test("a promotion does not overwrite a change that was made after the comparison", async ({
    page,
    open,
    namespace,
}) => {
    const from = `${namespace}-staging`;
    await publish(from, { "shop/a": "v: new", "shop/b": "v: new" });
    await open("config", { tab: "compare", from });
    await selectAll(page);
    await publish(namespace, { "shop/b": "v: hotfix" });
    const dialog = await review(page);
    await expect(dialog.getByRole("alert")).toContainText("shop/b has changed");
    await button(dialog, "Close").click();
    await expect(row(page, "shop/b")).toContainText("Differs");

    // This change comes after the plan, so only the expected version can catch it.
    await page.route("**/config/apply", async (route) => {
        await publish(namespace, { "shop/b": "v: later" });
        await route.continue();
    });
    await selectAll(page);
    await button(await review(page), `Promote to ${namespace}`).click();
    await expect(dialog.getByRole("alert")).toContainText("shop/b");
    expect(text((await stored(namespace, "shop/b")).content)).toBe("v: later");
    await expect(stored(namespace, "shop/a")).rejects.toThrow("CONFIG_NOT_FOUND");
});

test("a promotion into a group that requires approval submits a change request", async ({
    page,
    open,
    namespace,
}, info) => {
    const from = `${namespace}-staging`;
    await publish(from, { "shop/a": "v: 1", "web/b": "v: 1" });
    await call("config/set-schema", { namespace: from, group: "shop", schema: base64("{}") });
    await call("review/set-rule", { namespace, group: "shop" });
    await open("config", { tab: "compare", from });
    await selectAll(page);
    const dialog = await review(page);
    await expect(dialog).toContainText("Approval is required for 2 changes. The others take effect at once.");
    await page.screenshot({ path: info.outputPath("approval.png") });
    await button(dialog, `Promote to ${namespace}`).click();
    await expect(link(page, "Show requests")).toHaveAttribute("href", `#/approvals?ns=${namespace}`);
    await expect(summary(page)).toContainText("2 differences, 1 equal");
    const { requests } = await call("review/list", { namespace });
    expect(requests).toMatchObject([
        {
            kind: "apply",
            targets: [
                { group: "shop", name: "a", base_version: "0" },
                { name: "", schema: true },
            ],
        },
    ]);
    await selectAll(page);
    await expect(await review(page)).toContainText("already has 1 open request: Request 1.");
    await dialog.getByLabel("This is an emergency").check();
    await dialog.getByLabel("Reason for the override").fill("outage");
    await button(dialog, `Promote to ${namespace}`).click();
    await expect(summary(page)).toContainText("0 differences, 3 equal");
});

test("a narrow role compares what it may read, in pages, and is never denied", async ({ page, open, namespace }) => {
    const from = `${namespace}-staging`;
    for (const part of ["a", "b"])
        await publish(
            from,
            Object.fromEntries(Array.from({ length: 40 }, (_, i) => [`shop/app-${part}${i}`, `n: ${i}`])),
        );
    await publish(from, { "shop/hidden": "a: 1", "web/one": { content: "a: 1", labels: { a: "b" } } });
    await publish(namespace, { "web/one": "a: 1", "web/two": "a: 1" });
    const token = await tokenWith(
        { namespace: from, actions: ["read"], prefix: "shop/" },
        { namespace: from, actions: ["read"], key: "web/one" },
        { namespace, actions: ["read", "write"], prefix: "shop/app-" },
        { namespace, actions: ["read"], prefix: "web/" },
    );
    const denied = [];
    page.on("response", (response) => response.status() === 403 && denied.push(response.url()));
    await open("config", { tab: "compare", from }, { token });
    await expect(summary(page)).toContainText(/81 differences.*Left out: 2 entries/s);
    await expect(page.locator("store-config-difference")).toHaveCount(50);
    await button(page, "Next").click();
    await expect(row(page, "web/one")).toContainText("labels · Your role may not change it");
    await selectAll(page);
    await button(await review(page), `Promote to ${namespace}`).click();
    await expect(summary(page)).toContainText("1 difference, 80 equal");
    expect(text((await stored(namespace, "shop/app-b39")).content)).toBe("n: 39");
    expect(denied).toEqual([]);
});

test("an invalid entry with a new schema writes nothing", async ({ page, open, namespace }) => {
    const from = `${namespace}-staging`;
    const schema = (maximum) => base64(JSON.stringify({ properties: { max: { maximum } } }));
    await publish(namespace, { "shop/limits": "max: 500" });
    await publish(from, { "shop/limits": "max: 200" });
    await call("config/set-schema", { namespace: from, group: "shop", schema: schema(100), force: true });
    await open("config", { tab: "compare", from });
    await selectAll(page);
    const dialog = await review(page);
    await expect(dialog.getByRole("alert")).toContainText("shop/limits");
    await expect(dialog.getByRole("button")).toHaveText(["Close"]);
    await expect(dialog.getByRole("checkbox")).toHaveCount(0);
    expect((await call("config/list-schemas", { namespace })).schemas).toEqual([]);
    expect(text((await stored(namespace, "shop/limits")).content)).toBe("max: 500");
});

test("breaking a placeholder needs force, and a deletion leaves the rest alone", async ({
    page,
    open,
    namespace,
}, info) => {
    const from = `${namespace}-staging`;
    await publish(namespace, { "db/old": "url: a", "db/other": "a: 1", "shop/app": 'db: "${db/old:url}"' });
    await call("config/set-schema", { namespace, group: "db", schema: base64("{}") });
    await publish(from, { "db/new": "url: a" });
    await open("config", { tab: "compare", from });
    await row(page, "db/old").getByRole("checkbox").check();
    const dialog = await review(page);
    await expect(dialog.getByRole("alert")).toContainText(/would break references.*shop\/app/);
    await expect(button(dialog, `Promote to ${namespace}`)).toBeHidden();
    await dialog.getByLabel("Force the promotion").check();
    await expect(dialog).toContainText(/Deletes 1: db\/old.*shop\/app/s);
    await page.screenshot({ path: info.outputPath("forced.png") });
    await button(dialog, `Promote to ${namespace}`).click();
    await expect(summary(page)).toContainText("4 differences");
    await expect(stored(namespace, "db/old")).rejects.toThrow("CONFIG_NOT_FOUND");
});

test("a large plan goes in parts, and says which steps failed or wait", async ({ page, open, namespace }, info) => {
    const filler = `# ${"x".repeat(70)}\n`.repeat(10_000);
    const files = { "a/one.yaml": `v: 1\n${filler}`, "a/two.yaml": `v: "\${a/one.yaml:v}"\n${filler}` };
    await open("config", { tab: "compare" });
    await choose(page, await writeAll(info.outputPath("large"), files));
    await call("review/set-rule", { namespace, group: "a" });
    await selectAll(page);
    await button(await review(page), `Promote to ${namespace}`).click();
    const dialog = page.getByRole("dialog");
    await expect(dialog).toContainText("Submitted 1 change for approval. 1 change must wait");
    await button(dialog, "Close").click();

    await call("review/delete-rule", { namespace, group: "a" });
    let steps = 0;
    await page.route("**/config/apply", async (route) => {
        if (++steps === 2) await publish(namespace, { "a/two.yaml": "v: hotfix" });
        await route.continue();
    });
    await selectAll(page);
    await button(await review(page), `Promote to ${namespace}`).click();
    await expect(dialog.getByRole("alert")).toContainText("Only a part of the plan was made. Promoted 1 change");
    expect(text((await stored(namespace, "a/one.yaml")).content)).toBe(files["a/one.yaml"]);
});
