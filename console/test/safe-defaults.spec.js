import {
    base64,
    button,
    call,
    endpoint,
    expect,
    expectAccessible,
    link,
    setEditorText,
    signInWithToken,
    test,
    text,
} from "./support/fixtures.js";

const key = { group: "shop", name: "db.yaml" };
const entry = "shop/db.yaml";
const PASSWORD = "correct horse";

test("over plain HTTP, no credential is sent until the user allows it", async ({ page }) => {
    const sent = [];
    // The browser takes this name for another machine. The node accepts only its own.
    await page.route("http://console.test/**", async (route) => {
        const request = route.request();
        sent.push(JSON.stringify([request.headers(), request.postData()]));
        const headers = { ...request.headers(), origin: `http://${endpoint()}`, referer: `http://${endpoint()}/ui/` };
        if (headers.accept === "text/event-stream") return route.abort();
        const url = request.url().replace("console.test", endpoint());
        return route.fulfill({ response: await route.fetch({ url, headers }) });
    });
    await page.goto("http://console.test/ui/");
    await page.getByLabel("User").fill("alice");
    await page.getByLabel("Password").fill(PASSWORD);
    await page.keyboard.press("Enter");
    await expect(page.getByRole("dialog").getByRole("alert")).toContainText("Nothing was sent");
    await signInWithToken(page, process.env.STORE_TOKEN);
    await expectAccessible(page);
    expect(sent.filter((request) => request.includes(PASSWORD) || request.includes(process.env.STORE_TOKEN))).toEqual(
        [],
    );

    await page.getByLabel("Allow insecure plaintext").check();
    await button(page.getByRole("dialog"), "Sign in").click();
    await expect(page.locator(".account")).toContainText("token:admin");
    await page.unrouteAll({ behavior: "ignoreErrors" });
});

test("a sign-out that cannot revoke the login says so", async ({ page, open, namespace }) => {
    await call("access/change-user", { name: namespace, create: true, password: PASSWORD, add_roles: ["reader"] });
    const { token } = await call("access/login", { user: namespace, password: PASSWORD }, { token: "" });
    await open("keys", {}, { token });
    await page.route("**/access/logout", (route) => route.abort());
    await button(page, "Sign out").click();
    await expect(page.getByRole("dialog")).toContainText("the login was not revoked");
});

test("an entry that is created as a secret is one, despite an earlier plain draft", async ({
    page,
    open,
    namespace,
}) => {
    const create = async (secret) => {
        await link(page, "New entry").first().click();
        await page.getByLabel("Group").fill(key.group);
        await page.getByRole("combobox", { name: /^Name\b/ }).fill(key.name);
        await page.getByRole("checkbox", { name: "Secret" }).setChecked(secret);
        await button(page, "Continue").click();
    };
    await open("config");
    await create(false);
    await setEditorText(page.locator("store-editor"), "user: shop\n");
    await button(page, "Review and publish").click();
    await expect(page.getByRole("dialog")).toContainText("stored in plain text");
    await button(page.getByRole("dialog"), "Cancel").click();
    await link(page.getByRole("navigation", { name: "Main" }), "Configuration").click();

    await create(true);
    await setEditorText(page.locator("store-editor"), "password: hunter2\n");
    await button(page, "Review and publish").click();
    await expect(page.getByRole("dialog")).toContainText("stored as a secret");
    await page.getByRole("dialog").getByLabel("Reason").fill("first");
    await button(page.getByRole("dialog"), "Publish").click();
    await expect(page.locator("store-config-content store-secret")).toBeVisible();
    expect((await call("config/get", { namespace, key })).entry.secret).toBe(true);
});

test("every review of a secret names the version that it replaces", async ({ page, open, namespace }) => {
    const publish = (password) =>
        call("config/publish", {
            namespace,
            drafts: [{ key, type: "CONFIG_TYPE_YAML", content: base64(`password: ${password}\n`), secret: true }],
        });
    const dialog = page.getByRole("dialog");
    await publish("first");
    await open("config", { entry, tab: "edit" });
    await setEditorText(page.locator("store-editor"), "password: mine\n");
    await publish("rotated");

    await button(page, "Review and publish").click();
    await expect(dialog).toContainText("yours replaces theirs");
    await button(dialog, "Cancel").click();
    await button(page, "Review and publish").click();
    await expect(dialog).toContainText("yours replaces theirs");
    await dialog.getByLabel("Reason").fill("on purpose");
    await button(dialog, "Publish").click();
    await expect(page.locator(".facts")).toContainText("on purpose");
    expect(text((await call("config/get", { namespace, key })).entry.content)).toBe("password: mine\n");
});

test("a service that fails over shows it, and is not deleted", async ({ page, open, namespace }) => {
    const instance = { service: "basic", node: "a", id: "1", address: "127.0.0.1", ports: [{ number: 1 }] };
    await call("discovery/register", { namespace, instance });
    await call("discovery/set-policy", { namespace, service: "basic", policy: { standby_for: ["pay"] } });
    await call("discovery/set-policy", { namespace, service: "pay", policy: { failover: ["service:basic"] } });
    await open("services", { service: "pay" });
    await expect(page.locator("main")).toContainText("Calls go to service:basic");

    await button(page, "Delete service").click();
    await expect(page.getByRole("dialog").getByRole("alert")).toContainText("--unset failover");
    expect((await call("discovery/resolve", { namespace, service: "pay" })).instances).toHaveLength(1);
});
