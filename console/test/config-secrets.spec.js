import {
    base64,
    button,
    call,
    expect,
    expectAccessible,
    link,
    setEditorText,
    signInWithToken,
    test as base,
    text,
    tokenWith,
} from "./support/fixtures.js";

const key = { group: "shop", name: "db.yaml" };
const entry = "shop/db.yaml";
const MARKER = "hunter2-marker";

const test = base.extend({
    publish: ({ namespace }, use) =>
        use((password, fields = {}, to = namespace) => {
            const content = base64(`password: ${password}\n`);
            const drafts = [{ key, type: "CONFIG_TYPE_YAML", content, secret: true, ...fields }];
            return call("config/publish", { namespace: to, drafts });
        }),
    stored: ({ namespace }, use) => use(async () => (await call("config/get", { namespace, key })).entry),

    /** The page's requests that would reveal the entry, and those that were denied. */
    reveals: async ({ page }, use) => {
        const requests = [];
        page.on("request", (request) => {
            const body = request.postDataJSON();
            const get = request.url().endsWith("/config/get") && body.key.name === key.name && !body.metadata_only;
            if (get || body?.reveal || body?.resolve) requests.push(body);
        });
        page.on("response", (response) => response.status() === 403 && requests.push(response.url()));
        await use(requests);
    },
});

/** Everything that the browser keeps beyond the page's memory. */
const kept = (page) => page.evaluate(() => JSON.stringify([{ ...sessionStorage }, { ...localStorage }, location.href]));

async function confirm(page) {
    await page.getByRole("dialog").getByLabel("Reason").fill("rotation");
    await button(page.getByRole("dialog"), "Publish").click();
}

test("a secret is read only after a click on Reveal", async ({ page, open, publish, reveals }, info) => {
    await publish(`${MARKER}-1`);
    await publish(`${MARKER}-2`);
    await open("config");
    await expect(page.getByRole("navigation", { name: "Entries" })).toContainText("Secret");
    await page.getByLabel("Search in contents").fill("password");
    await expect(page.getByText("No content matches")).toBeVisible();
    await open("events");
    await expect(page.locator("main")).toContainText("published as version 2");
    await open("config", { entry, tab: "edit" });
    await expect(button(page, "Reveal")).toBeVisible();
    await open("config", { entry, tab: "history" });
    await button(page, "Roll back to version 1").click();
    await expect(button(page.getByRole("dialog"), "Reveal")).toBeVisible();
    await button(page, "Cancel").click();
    await link(page, "Content").click();
    await expect(page.locator("store-config-content store-secret")).toContainText("Hidden");
    await page.screenshot({ path: info.outputPath("hidden.png") });
    await expectAccessible(page);
    expect(reveals).toEqual([]);

    await button(page, "Reveal").click();
    await expect(page.locator("store-editor")).toContainText(`${MARKER}-2`);
    await page.screenshot({ path: info.outputPath("revealed.png") });
    // The click applies to one version.
    await publish(`${MARKER}-3`);
    await expect(button(page, "Reveal")).toBeVisible();
    await expect(page.locator("body")).not.toContainText(MARKER);
    expect(reveals).toHaveLength(1);

    await link(page, "History").click();
    await button(page.locator("store-config-history"), "Reveal").click();
    await expect(page.locator(".added")).toContainText(`${MARKER}-3`);
    await button(page, "Hide").click();
    await expect(page.locator("body")).not.toContainText(MARKER);
    expect(await kept(page)).not.toContain(MARKER);
});

test("a secret is created and edited without a draft in the browser's storage", async ({
    page,
    open,
    namespace,
    stored,
}, info) => {
    await open("config", { tab: "new", ...key });
    await page.getByLabel("Secret").check();
    await button(page, "Continue").click();
    const editor = page.locator("store-editor");
    await setEditorText(editor, `password: ${MARKER}\n`);
    await expect(page.getByText("Draft kept until you reload")).toBeVisible();
    expect(await kept(page)).not.toContain(MARKER);
    await button(page, "Review and publish").click();
    await confirm(page);
    await expect(page.locator("store-config-content store-secret")).toContainText("Hidden");

    await link(page, "Edit").click();
    await button(page.locator("store-config-edit"), "Reveal").click();
    await expect(editor).toContainText(MARKER);
    await expect(page.getByLabel("Secret")).toBeDisabled();
    await page.getByLabel("Labels").fill("team=shop");
    await page.screenshot({ path: info.outputPath("editor.png"), fullPage: true });
    expect(await kept(page)).not.toContain(MARKER);
    await button(page, "Review and publish").click();
    await confirm(page);
    await expect(page.locator(".facts")).toContainText("team=shop");
    expect(await stored()).toMatchObject({ secret: true, content: base64(`password: ${MARKER}\n`) });

    await call("config/delete", { namespace, deletions: [{ key }] });
    await open("config", { entry, tab: "edit" });
    await expect(page.getByLabel("Secret")).toBeChecked();
});

test("a revealed secret and its draft do not pass to the next user of the tab", async ({
    page,
    open,
    namespace,
    publish,
}) => {
    await publish(MARKER);
    const { secret } = await call("access/create-token", { name: namespace, roles: ["administrator"] });
    const next = await tokenWith({ namespace, actions: ["read", "write"], prefix: "shop/" });
    const editor = page.locator("store-config-edit store-editor");
    const edit = (path) =>
        page.evaluate((hash) => (location.hash = hash), `#/config?ns=${namespace}&entry=${path}&tab=edit`);
    await open("config", { entry: "shop/motd.txt", tab: "edit" }, { token: secret });
    await setEditorText(editor, "a plain draft");
    await edit(entry);
    await button(page, "Reveal").click();
    await expect(editor).toContainText(MARKER);
    await setEditorText(editor, `password: ${MARKER}-2`);
    await expect(page.getByText("Draft kept until you reload")).toBeVisible();

    await call("access/revoke-token", { name: namespace });
    await signInWithToken(page, next);
    await button(page.getByRole("dialog", { name: "Keep the drafts in this tab?" }), "Continue").click();
    await expect(page.getByText("The current content is secret and hidden")).toBeVisible();
    await expect(button(page, "Discard draft")).toHaveCount(0);
    await expect(page.locator("body")).not.toContainText(MARKER);
    await edit("shop/motd.txt");
    await expect(editor).toContainText("a plain draft");
});

test("making an entry secret removes its stored draft, and warns of the lost history", async ({
    page,
    open,
    publish,
    stored,
}) => {
    await publish("plain", { secret: false });
    await open("config", { entry, tab: "edit" });
    await setEditorText(page.locator("store-editor"), `password: ${MARKER}\n`);
    await expect.poll(() => kept(page)).toContain(MARKER);
    await page.getByLabel("Secret").check();
    expect(await kept(page)).not.toContain(MARKER);
    await button(page, "Review and publish").click();
    await expect(page.getByRole("dialog")).toContainText("its earlier versions are deleted");
    await expect(page.getByRole("dialog")).toContainText("roles that may read it but not reveal it");
    await expect(page.getByLabel("Some subscribers first")).toHaveCount(0);
    await page.getByLabel("Make this change anyway").check();
    await confirm(page);
    await expect(page.locator("store-config-content store-secret")).toBeVisible();
    expect((await stored()).secret).toBe(true);
});

test("a writer who may not reveal a secret replaces it", async ({
    page,
    open,
    namespace,
    publish,
    stored,
    reveals,
}, info) => {
    await publish(MARKER);
    await open(
        "config",
        { entry },
        { token: await tokenWith({ namespace, actions: ["read", "write"], prefix: "shop/" }) },
    );
    await expect(page.locator("store-secret")).toContainText("Your role may not reveal it");
    await link(page, "Edit").click();
    // A change of the labels alone would publish the empty editor.
    await page.getByLabel("Labels").fill("team=shop");
    await expect(button(page, "Review and publish")).toBeDisabled();
    await expect(button(page, "Reveal")).toHaveCount(0);
    await setEditorText(page.locator("store-editor"), "password: new\n");
    await publish(`${MARKER}-2`);
    await button(page, "Review and publish").click();
    await expect(page.getByRole("dialog")).toContainText("yours replaces theirs");
    await page.screenshot({ path: info.outputPath("replacement.png") });
    await confirm(page);
    await expect(page.locator(".facts")).toContainText("team=shop");
    expect(text((await stored()).content)).toBe("password: new\n");
    expect(reveals).toEqual([]);
});

test("a promotion reads a secret only if it is selected, and keeps it secret", async ({
    page,
    open,
    namespace,
    publish,
    stored,
    reveals,
}) => {
    const from = `${namespace}-staging`;
    await publish(MARKER, {}, from);
    await publish("none", { key: { group: "shop", name: "plain.yaml" }, secret: false }, from);
    const promote = async () => {
        await button(page, "Promote 1 selected…").click();
        await button(page, `Promote to ${namespace}`).click();
    };
    await open("config", { tab: "compare", from });
    await button(page, `Diff of ${entry}`).click();
    await expect(button(page, "Reveal")).toBeVisible();
    await page.getByRole("checkbox", { name: "Select all" }).check();
    await promote();
    await expect(page.getByText("1 difference, 1 equal")).toBeVisible();
    expect(reveals).toEqual([]);

    await page.getByRole("checkbox", { name: entry }).check();
    await promote();
    await expect(page.getByText("1 secret not compared")).toBeVisible();
    expect(reveals).toHaveLength(1);
    expect(await stored()).toMatchObject({ secret: true, content: base64(`password: ${MARKER}\n`) });
});

test("a writer who may not reveal a secret edits its description", async ({
    page,
    open,
    namespace,
    publish,
    stored,
    reveals,
}) => {
    await publish(MARKER);
    const before = await stored();
    await open(
        "config",
        { entry },
        { token: await tokenWith({ namespace, actions: ["read", "write"], prefix: "shop/" }) },
    );
    await button(page, "Description and labels").click();
    await page.getByRole("dialog").getByRole("textbox", { name: "Description" }).fill("rotated monthly");
    await confirm(page);
    await expect(page.getByText("Published version 2.")).toBeVisible();
    expect(await stored()).toMatchObject({
        content: before.content,
        secret: true,
        description: "rotated monthly",
        cause: "CONFIG_CAUSE_PUBLISH",
    });
    expect(reveals).toEqual([]);
});
