import { base64, button, call, expect, expectAccessible, link, test } from "./support/fixtures.js";

/** @param {string} path GROUP/NAME */
function draft(path, content) {
    const [group, name] = path.split("/");
    return { key: { group, name }, type: "CONFIG_TYPE_YAML", content: base64(content) };
}

test("an entry shows its users, a rollback asks before it breaks them, and a rule covers them", async ({
    page,
    open,
    namespace,
}, info) => {
    await call("config/publish", { namespace, drafts: [draft("shared/db", "user: a")] });
    const drafts = [
        draft("shared/db", "host: b"),
        draft("pay/app", "host: ${shared/db:host}"),
        draft("spring/shop.yml", "spring.config.import: store:pay/app, optional:store:later/x"),
    ];
    await call("config/publish", { namespace, drafts });

    await open("config", { entry: "shared/db" });
    await link(page, "References").click();
    const users = page.getByRole("table", { name: "Used by" });
    await expect(users.getByRole("row", { name: /pay\/app/ })).toContainText("Direct");
    await expect(users.getByRole("row", { name: /shop.yml/ })).toContainText("Through another entry");
    await expectAccessible(page);
    await users.getByRole("link", { name: "spring/shop.yml" }).click();
    await expect(page.getByRole("row", { name: /later\/x/ })).toContainText(/Missing\s*Optional Spring import/);
    await page.screenshot({ path: info.outputPath("references.png") });

    await open("config", { entry: "shared/db" });
    await button(page, "Delete").click();
    await expect(page.getByRole("dialog")).toContainText("This entry is used by pay/app, spring/shop.yml.");
    await button(page.getByRole("dialog"), "Cancel").click();
    await link(page, "History").click();
    await button(page, "Roll back to version 1").click();
    await page.getByRole("dialog").getByLabel("Reason").fill("back");
    await expect(page.getByRole("dialog")).toContainText("pay/app cannot be resolved");
    await page.getByLabel("Make this change anyway").check();
    await button(page.getByRole("dialog"), "Roll back").click();
    await expect(page.getByText("Published version 1 again")).toBeVisible();

    await open("approvals", { tab: "rules" });
    await button(page, "Require approval").click();
    await page.getByRole("textbox", { name: "Group" }).fill("pay");
    await button(page.getByRole("dialog"), "Require approval").click();
    await expect(page.getByRole("cell", { name: "Covered", exact: true })).toBeVisible();
    await open("config", { entry: "shared/db" });
    await button(page, "Delete").click();
    await expect(page.getByRole("dialog")).toContainText("Approval is required");
});
