import {
    base64,
    button,
    call,
    expect,
    expectAccessible,
    heading,
    HOSTILE,
    link,
    setEditorText,
    test as base,
    text,
} from "./support/fixtures.js";

const key = { group: "shop", name: "limits.yaml" };
const entry = "shop/limits.yaml";
const draft = (content, fields = {}) => ({ key, type: "CONFIG_TYPE_YAML", content: base64(content), ...fields });

const test = base.extend({
    /** Returns the login token of a new user. A service token would count as the administrator who created it. */
    user: ({ namespace }, use) =>
        use(async (prefix, ...actions) => {
            const name = `${prefix}-${namespace}`;
            const password = "a long enough password";
            const grant = {
                kind: "ACCESS_KIND_CONFIGURATION",
                namespace,
                actions: ["read", ...actions].map((action) => `ACCESS_ACTION_${action.toUpperCase()}`),
                names: { prefix: base64("shop/") },
            };
            await call("access/change-role", { name, create: true, add_grants: [grant] });
            await call("access/change-user", { name, create: true, password, add_roles: [name] });
            return (await call("access/login", { user: name, password }, { token: "" })).token;
        }),
    stored: ({ namespace }, use) => use(async () => text((await call("config/get", { namespace, key })).entry.content)),
});

const dialog = (page, name) => page.getByRole("dialog", { name });

test("an edit becomes a request, which another user approves after seeing its diff", async ({
    page,
    open,
    namespace,
    user,
    stored,
}, info) => {
    const [alice, bob] = [await user("alice", "write"), await user("bob", "write", "approve")];
    const urls = draft("shop: a", { key: { group: "shared", name: "urls" } });
    await call("config/publish", { namespace, drafts: [draft("min: 1\nmax: 100\n"), urls] });
    await open("approvals", { tab: "rules" });
    await button(page, "Require approval").click();
    await page.getByRole("textbox", { name: "Group" }).fill("shop");
    await button(dialog(page, "Require approval"), "Require approval").click();
    await expect(button(page, "Remove the rule of group shop")).toBeVisible();
    await page.screenshot({ path: info.outputPath("rules.png") });

    await open("config", { entry, tab: "edit" }, { token: alice });
    await setEditorText(page.locator("store-editor"), "min: 1\nmax: 250\nurl: ${shared/urls:shop}\n");
    await page.getByRole("button", { name: /^Review/ }).click();
    await page.getByRole("dialog").getByLabel("Reason").fill(HOSTILE);
    await expect(page.getByRole("dialog")).toContainText("Approval is required");
    await expect(page.getByRole("dialog")).toContainText("a new reference was not checked");
    await page.getByLabel("Make this change anyway").check();
    await expect(page.getByLabel("This is an emergency")).toBeHidden();
    await page.screenshot({ path: info.outputPath("required.png") });
    await button(page, "Request approval").click();
    await expect(page.getByText("Submitted request 1 for approval.")).toBeVisible();
    expect(await stored()).toContain("max: 100");
    await link(page, "Approvals").click();
    await link(page, "Request 1").click();
    await expect(button(page, "Withdraw")).toBeVisible();
    await expect(button(page, "Approve")).toBeHidden();

    await open("approvals", {}, { token: bob });
    await expect(page.getByRole("row", { name: /Request 1/ })).toContainText(HOSTILE);
    await page.screenshot({ path: info.outputPath("list.png") });
    await link(page, "Request 1").click();
    await expect(page.locator("store-diff .removed")).toHaveText(/2\s*−\s*max: 100/);
    await expect(page.locator("store-diff .added").first()).toHaveText(/2\s*\+\s*max: 250/);
    await expect(page.getByText("starts to use shared/urls")).toBeVisible();
    await page.screenshot({ path: info.outputPath("request.png") });
    await expectAccessible(page);
    await button(page, "Approve").click();
    await button(dialog(page, "Approve request 1?"), "Approve").click();
    await link(page, entry).click();

    await expect(page.getByRole("row", { name: /Version 2/ })).toContainText(`Approved by bob-${namespace}`);
    await page.screenshot({ path: info.outputPath("history.png") });
    expect(await stored()).toContain("max: 250");

    await open("events", { kind: "config" }, { token: bob });
    await expect(page.getByText("Change request 1 submitted")).toBeVisible();
    await expect(page.getByText("Change request 1 approved")).toBeVisible();
    await expect(page.getByText(`, approved by bob-${namespace}`)).toBeVisible();

    const drafts = ["a", "b"].map((name) => draft("pin: hunter2", { key: { ...key, name }, secret: true }));
    await call("review/submit", { namespace, change: { publish: { drafts } } }, { token: alice });
    await open("approvals", { request: 2 }, { token: await user("carol", "approve", "reveal") });
    await expect(page.getByRole("button", { name: /Reveal/ })).toHaveText(["Reveal all 2 secrets"]);
    await button(page, "Reveal all 2 secrets").click();
    await expect(page.locator("store-diff .added")).toHaveText([/hunter2/, /hunter2/]);
    await page.screenshot({ path: info.outputPath("secrets.png") });
    await button(page, "Hide").click();
    await expect(page.locator("body")).not.toContainText("hunter2");
});

test("the steps of an approved canary release take effect at once, and say so", async ({
    page,
    open,
    namespace,
    user,
}) => {
    await call("review/set-rule", { namespace, group: "shop" });
    const change = { start_gray: { draft: draft("max: 1\n"), rule: { percent: 10 } } };
    await call("review/submit", { namespace, change }, { token: await user("alice", "write") });
    await call("review/approve", { namespace, id: "1" });

    await open("config", { entry, tab: "rollout" });
    for (const step of ["Change rule", "Promote"]) {
        await button(page, step).click();
        await expect(page.getByRole("dialog")).toContainText("This takes effect at once");
        await button(page, "Cancel").click();
    }
    await button(page, "Promote").click();
    await page.getByLabel("Reason").fill("it works");
    await button(page.getByRole("dialog"), "Promote").click();
    await expect(page.getByText("Promoted version 1.")).toBeVisible();
});

test("an override shows in the history, and makes an open request stale", async ({
    page,
    open,
    namespace,
    user,
    stored,
}, info) => {
    const alice = await user("alice", "write");
    for (const max of [1, 2]) await call("config/publish", { namespace, drafts: [draft(`max: ${max}\n`)] });
    await call("review/set-rule", { namespace, group: "shop" });
    await call("review/submit", { namespace, change: { delete: { deletions: [{ key }] } } }, { token: alice });

    await open("config", { entry, tab: "history" });
    await button(page, "Delete").click();
    await expect(page.getByRole("dialog")).toContainText("Approval is required");
    await button(page, "Cancel").click();
    await button(page, "Roll back to version 1").click();
    await page.getByRole("dialog").getByLabel("Reason").fill("2 was wrong");
    await expect(page.getByRole("dialog")).toContainText("Approval is required");

    await page.getByLabel("This is an emergency").check();
    await page.getByLabel("Reason for the override").fill("checkout is down");
    await button(page, "Override approval").click();
    await expect(page.getByRole("row", { name: /Version 3/ })).toContainText("Approval overridden: checkout is down");
    expect(await stored()).toBe("max: 1\n");

    await open("approvals", { request: 1 });
    await expect(page.getByText("is stale, because shop/limits.yaml has changed")).toBeVisible();
    await expect(button(page, "Approve")).toBeHidden();
    await page.screenshot({ path: info.outputPath("stale.png") });
    await button(page, "Reject").click();
    await button(dialog(page, "Reject request 1?"), "Reject").click();
    await expect(page.getByText("Rejected request 1.")).toBeVisible();
    await link(page.getByRole("main"), "Approvals").click();
    await expect(heading(page, "No open requests")).toBeVisible();
    await open("approvals", { request: "abc" });
    await expect(heading(page, "Request not found")).toBeVisible();
});

test("a request of a plan tells an entry from its schema", async ({ page, open, namespace, user, stored }) => {
    const [alice, bob] = [await user("alice", "write", "manage"), await user("bob", "write", "manage", "approve")];
    const old = { group: "shop", name: "old.yaml" };
    await call("config/publish", { namespace, drafts: [draft("a: 1", { key: old })] });
    const schemas = [key, { group: "shop" }].map((target) => ({ ...target, schema: base64('{"type": "object"}') }));
    const apply = { drafts: [draft("max: 5")], deletions: [{ key: old }], schemas };
    await call("review/submit", { namespace, change: { apply } }, { token: alice });

    await open("approvals", {}, { token: bob });
    await expect(page.getByRole("row", { name: /Request 1/ })).toContainText(
        `Change ${entry}, shop/old.yaml, schema of ${entry} and 1 more`,
    );
    await link(page, "Request 1").click();
    const targets = page.locator(".approvals-target");
    await expect(targets.locator("h2")).toHaveText([entry, "shop/old.yaml", `schema of ${entry}`, "schema of shop"]);
    await expect(targets).toContainText(["max: 5", "a: 1", "object", "object"]);
    await button(page, "Approve").click();
    await button(dialog(page, "Approve request 1?"), "Approve").click();
    await expect(link(page, `schema of ${entry}`)).toHaveAttribute("href", /tab=schema/);
    expect(await stored()).toBe("max: 5");
});

test("a retry files one request, the entry shows it, and its author reopens it after a rejection", async ({
    page,
    open,
    namespace,
    user,
}) => {
    await call("config/publish", { namespace, drafts: [draft("max: 1\n")] });
    await call("review/set-rule", { namespace, group: "shop" });
    await open("config", { entry, tab: "edit" }, { token: await user("alice", "write") });
    await setEditorText(page.locator("store-editor"), "max: 250\n");
    await button(page, "Review and publish").click();
    await page.getByLabel("Reason").fill("more");
    await page.route("**/review/submit", (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await button(page, "Request approval").click();
    await expect(page.getByRole("dialog").getByRole("alert")).toContainText("check whether it took effect");
    await button(page, "Request approval").click();
    await expect(page.getByText("Submitted request 1 for approval.")).toBeVisible();
    expect((await call("review/list", { namespace })).requests).toHaveLength(1);

    await page.evaluate((hash) => (location.hash = hash), `#/config?ns=${namespace}&entry=${entry}`);
    await expect(page.getByRole("note")).toContainText(/Request 1\s+by\s+alice.*awaits approval/s);
    await link(page, "Request 1").click();
    await call("review/reject", { namespace, id: "1", comment: "too much" });
    await page.reload();
    await button(page, "Reopen the edit").click();
    await expect(page.locator("store-editor")).toContainText("max: 250");
});

test("a rule that appears while a dialog is open turns its write into a request", async ({
    page,
    open,
    namespace,
    stored,
}) => {
    await call("config/publish", { namespace, drafts: [draft("max: 1\n")] });
    await open("config", { entry });
    await button(page, "Delete").click();
    await page.getByLabel("Reason").fill("unused");
    await call("review/set-rule", { namespace, group: "shop" });
    await button(page.getByRole("dialog"), "Delete").click();
    await expect(page.getByRole("dialog")).toContainText(/Approval is required.*confirm again/s);
    expect((await call("review/list", { namespace })).requests).toEqual([]);
    await button(page, "Request approval").click();
    await expect(page.getByText("Submitted request 1 for approval.")).toBeVisible();
    expect(await stored()).toBe("max: 1\n");
});

test("a rule for a group without entries gets a warning", async ({ page, open }) => {
    await open("approvals", { tab: "rules" });
    await button(page, "Require approval").click();
    await page.getByRole("textbox", { name: "Group" }).fill("shpo");
    await button(dialog(page, "Require approval"), "Require approval").click();
    await expect(page.getByText("shpo has no entries")).toBeVisible();
});
