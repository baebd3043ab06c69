import {
    base64,
    button,
    call,
    endpoint,
    expect,
    expectAccessible,
    heading,
    link,
    setEditorText,
    signInWithToken,
    test,
    text,
    tokenFor,
} from "./support/fixtures.js";

const PASSWORD = "correct horse é";

const signInDialog = (page) => page.getByRole("dialog", { name: "Sign in to Store" });
const tabToken = (page) => page.evaluate(() => sessionStorage.getItem("store.token /api/v1/"));

async function enterPassword(page, password) {
    await signInDialog(page).getByLabel("Password").fill(password);
    await page.keyboard.press("Enter");
}

test("a user signs in by password, keeps an edit through an expired login, and signs out", async ({
    page,
    namespace,
}) => {
    const key = { group: "shop", name: "motd.txt" };
    await call("config/publish", { namespace, drafts: [{ key, content: base64("old") }] });
    await call("access/change-user", { name: namespace, create: true, password: PASSWORD, add_roles: ["writer"] });
    await page.goto(`http://${endpoint()}/#/config?ns=${namespace}&entry=shop/motd.txt&tab=edit`);
    const dialog = signInDialog(page);
    const editor = page.locator("store-config-edit store-editor");

    await dialog.getByLabel("User").fill(namespace);
    await enterPassword(page, "mistyped");
    await expect(dialog.getByRole("alert")).toContainText("password");
    await expectAccessible(page);
    await enterPassword(page, PASSWORD);
    await setEditorText(editor, "new");
    await button(page, "Review and publish").click();
    await page.getByLabel("Reason").fill("a greeting");

    // A login lasts at least a minute, so the test revokes it instead, just before the write reaches the node.
    const first = await tabToken(page);
    await page.route(
        "**/config/publish",
        (route) => call("access/logout", {}, { token: first }).then(() => route.continue()),
        { times: 1 },
    );
    await button(page, "Publish").click();
    await expect(dialog).toContainText("The token is unknown, or has been revoked. Sign in again");
    await enterPassword(page, PASSWORD);
    await expect(page.locator(".facts")).toContainText("a greeting");
    const { entry } = await call("config/get", { namespace, key });
    expect([entry.version, text(entry.content)]).toEqual(["2", "new"]);

    await link(page, "Edit").click();
    await setEditorText(editor, "a secret draft");
    await expect.poll(() => page.evaluate(() => JSON.stringify(sessionStorage))).toContain("a secret draft");
    const token = await tabToken(page);
    await button(page, "Sign out").click();
    await Promise.all([page.waitForEvent("load"), button(page, "Discard and sign out").click()]);
    await expect(dialog).toBeVisible();
    expect(await page.evaluate(() => Object.keys(sessionStorage))).toEqual([]);
    await expect(call("access/who-am-i", {}, { token })).rejects.toThrow(/token/);
});

test("a token that has expired leads to the sign-in", async ({ page, open }) => {
    await open("", {}, { token: process.env.STORE_TEST_EXPIRING_TOKEN });
    await expect(signInDialog(page)).toContainText("Your login has expired", { timeout: 90_000 });
    await signInWithToken(page, process.env.STORE_TOKEN);
    await expect(page.locator(".account")).toContainText("token:admin");
});

test("a reader signs in by token, starts in their namespace, and is offered only what they may read", async ({
    page,
    namespace,
}) => {
    const grant = { namespace, kind: "ACCESS_KIND_KEYS", actions: ["ACCESS_ACTION_READ"] };
    await call("access/change-role", { name: namespace, create: true, add_grants: [grant] });
    const denied = [];
    page.on("response", (response) => response.status() === 403 && denied.push(response.url()));
    await page.goto(`http://${endpoint()}/ui/`);
    await signInWithToken(page, "mistyped");
    await expect(signInDialog(page).getByRole("alert")).toContainText("token");
    await signInWithToken(page, ` ${await tokenFor(namespace)} `);

    const navigation = page.getByRole("navigation", { name: "Main" });
    await expect(navigation.getByRole("link")).toHaveText(["Overview", "Keys", "ZooKeeper", "Events", "Access"]);
    await expect(page.getByRole("combobox", { name: "Namespace" })).toHaveValue(namespace);
    await expect(page.getByRole("table", { name: "Members" })).toBeVisible();
    await expect(heading(page, "Nothing has changed recently")).toBeVisible();
    await expect(page.getByText(/Make leader|store put/)).toHaveCount(0);
    await expect(page.getByRole("alert")).toHaveCount(0);
    await expectAccessible(page);
    await link(navigation, "Events").click();
    await expect(page.getByRole("group", { name: "Kind of event" }).getByRole("button")).toHaveText(["All", "Keys"]);
    expect(denied).toEqual([]);
});

test("a renewed token with another name keeps the drafts, but repeats no write", async ({ page, open, namespace }) => {
    const { secret } = await call("access/create-token", { name: namespace, roles: ["writer"] });
    await open("config", { entry: "shop/motd.txt", tab: "edit" }, { token: secret });
    await setEditorText(page.locator("store-editor"), "my draft");
    await button(page, "Review and publish").click();
    await page.getByLabel("Reason").fill("a greeting");
    await page.route(
        "**/config/publish",
        (route) => call("access/revoke-token", { name: namespace }).then(() => route.continue()),
        { times: 1 },
    );
    await button(page, "Publish").click();
    await signInWithToken(page, process.env.STORE_TOKEN);
    await button(page.getByRole("dialog", { name: "Keep the drafts in this tab?" }), "Continue").click();
    await expect(page.locator(".account")).toContainText("token:admin");
    await expect(page.locator("store-editor")).toContainText("my draft");
    await expect(page.getByRole("dialog")).toHaveCount(0);
    expect((await call("config/list", { namespace })).entries).toEqual([]);
});
