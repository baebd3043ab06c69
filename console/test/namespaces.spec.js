import { base64, button, call, expect, expectAccessible, link, put, test, tokenFor } from "./support/fixtures.js";

const picker = (page) => page.getByRole("combobox", { name: "Namespace" });
const exists = async (namespace) => (await call("namespaces/list")).namespaces.includes(namespace);

test("a namespace is deleted with exactly the contents that the dialog shows", async ({ page, open, namespace }) => {
    await put(namespace, "first");
    await open("");
    await button(page, "Delete namespace").click();
    const dialog = page.getByRole("dialog");
    await expect(dialog.getByRole("listitem")).toHaveText(["keys: 1"]);
    await expectAccessible(page);
    await dialog.getByLabel("Name of the namespace").fill("another");
    await button(dialog, "Delete namespace").click();
    await expect(dialog.getByLabel("Name of the namespace")).toBeFocused();

    await dialog.getByLabel("Name of the namespace").fill(namespace);
    await put(namespace, "second");
    await button(dialog, "Delete namespace").click();
    await expect(dialog).toContainText(/keys: 2.*confirm again/s);
    expect(await exists(namespace)).toBe(true);
    await button(dialog, "Delete namespace").click();
    await expect(picker(page)).toHaveValue("default");
    await expect(button(page, "Delete namespace")).toBeHidden();
    expect(await exists(namespace)).toBe(false);
});

test("a namespace with an approval rule is deleted only by an override", async ({ page, open, namespace }) => {
    await call("config/publish", { namespace, drafts: [{ key: { group: "shop", name: "a" }, content: base64("a") }] });
    await call("review/set-rule", { namespace, group: "shop" });
    await open("", {}, { token: await tokenFor("writer") });
    await expect(page.getByRole("table", { name: "Members" })).toBeVisible();
    await expect(button(page, "Delete namespace")).toBeHidden();

    await open("");
    await button(page, "Delete namespace").click();
    const dialog = page.getByRole("dialog");
    await expect(dialog.getByRole("alert")).toContainText("has approval rules");
    await dialog.getByLabel("Reason to override").fill("the preview has ended");
    await dialog.getByLabel("Name of the namespace").fill(namespace);
    await button(dialog, "Delete namespace").click();
    await expect(page.getByText(`Deleted the namespace ${namespace}.`)).toBeVisible();
    expect(await exists(namespace)).toBe(false);
});

test("a role for a pattern of namespaces starts in one of them, on any view", async ({ page, open, namespace }) => {
    await put(`${namespace}-prod`, "ours");
    const add_grants = [{ namespace: `${namespace}-*`, kind: "ACCESS_KIND_KEYS", actions: ["ACCESS_ACTION_READ"] }];
    await call("access/change-role", { name: namespace, create: true, add_grants });
    const token = await tokenFor(namespace);
    const denied = [];
    page.on("response", (response) => response.status() === 403 && denied.push(response.url()));
    for (const view of ["", "keys"]) {
        await open(view, { ns: "" }, { token });
        await expect(picker(page)).toHaveValue(`${namespace}-prod`);
        await expect(link(page, "ours")).toBeVisible();
    }
    expect(denied).toEqual([]);
});
