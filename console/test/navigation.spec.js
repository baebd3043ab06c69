import { base64, button, call, expect, expectAccessible, heading, link, put, test } from "./support/fixtures.js";

/** Presses Tab until the element has the focus. */
async function tabTo(locator) {
    const element = await locator.elementHandle();
    for (let presses = 0; presses < 40; presses++) {
        if (await element.evaluate((target) => target.matches(":focus"))) break;
        await locator.page().keyboard.press("Tab");
    }
    await expect(locator).toBeFocused();
}

test("Back and Forward restore the view, its filter and the namespace, also on a phone", async ({
    page,
    open,
    namespace,
}) => {
    await put(namespace, "app/name");
    await open("keys");
    await page.getByRole("searchbox").pressSequentially("nam");
    await page.setViewportSize({ width: 360, height: 700 });
    await button(page, "Menu").click();
    await link(page, "Events").click();
    await expect(page.getByRole("navigation", { name: "Main" })).toBeHidden();
    await button(page, "Menu").click();
    await page.getByRole("combobox", { name: "Namespace" }).selectOption("Other…");
    await page.getByRole("dialog").getByLabel("Name").fill(`${namespace}-b`);
    await button(page, "Open").click();
    await expect(heading(page, "Nothing has changed recently")).toBeVisible();

    await page.goBack();
    await expect(page.getByRole("list", { name: "Events" })).toContainText("app/name");
    await page.goBack();
    await expect(page).toHaveTitle(`Keys · ${namespace} · local · Store`);
    await expect(page.getByRole("searchbox")).toHaveValue("nam");
    await page.goForward();
    await expect(page).toHaveTitle(`Events · ${namespace} · local · Store`);
    await page.evaluate(() => (location.hash = "#/mistyped?%"));
    await expect(heading(page, "Page not found")).toBeVisible();
    await expectAccessible(page);
});

test("a key is created and deleted with only the keyboard", async ({ page, open, namespace }) => {
    const activate = (locator) => tabTo(locator).then(() => page.keyboard.press("Enter"));
    await open("events");
    await expect(heading(page, "Events")).toBeVisible();
    await page.keyboard.press("Tab");
    await expect(link(page, "Skip to content")).toBeInViewport();
    await activate(link(page, "Keys"));
    await expect(page.getByRole("main")).toBeFocused();

    await activate(link(page, "New key"));
    await tabTo(page.getByLabel("Name", { exact: true }));
    await page.keyboard.type("k");
    await tabTo(page.locator("store-editor").getByRole("textbox"));
    await page.keyboard.type("v");
    await activate(button(page, "Create key"));
    await activate(button(page, "Delete"));
    await expect(button(page, "Cancel")).toBeFocused();
    await page.keyboard.press("Escape");
    await expect(button(page, "Delete")).toBeFocused();
    expect((await call("kv/get", { namespace, key: base64("k") })).entry.value).toBe(base64("v"));

    await page.keyboard.press("Enter");
    await activate(button(page, "Delete key"));
    await expect(heading(page, "This key does not exist")).toBeVisible();
});

test("the theme follows the system until the user chooses one, and the choice survives a reload", async ({
    page,
    open,
}) => {
    const [light, dark] = ["rgb(246, 247, 250)", "rgb(14, 16, 22)"];
    const expectBackground = (color) => expect(page.locator("body")).toHaveCSS("background-color", color);
    await open("events");
    await expectBackground(light);
    await page.emulateMedia({ colorScheme: "dark" });
    await expectBackground(dark);
    await button(page, "Light theme").click();
    await page.reload();
    await expectBackground(light);
    await button(page, "Dark theme").click();
    await expectBackground(dark);
});

test("the page preloads exactly the modules of the shell", async ({ page, open }) => {
    const loaded = [];
    page.on("response", (response) => response.ok() && response.url().endsWith(".js") && loaded.push(response.url()));
    await open("no-view");
    await expect(heading(page, "Page not found")).toBeVisible();
    const named = await page
        .locator("link[rel=modulepreload], script[src]")
        .evaluateAll((tags) => tags.map((tag) => tag.href ?? tag.src));
    expect(loaded.sort()).toEqual(named.sort());
});
