import { base64, button, call, expect, expectAccessible, HOSTILE, link, test } from "./support/fixtures.js";

const textbox = (scope, name) => scope.getByRole("textbox", { name, exact: true });
const select = (scope, name) => scope.getByRole("combobox", { name, exact: true });
const region = (page, name) => page.getByRole("region", { name, exact: true });
const dialog = (page) => page.getByRole("dialog");
const checkbox = (page, name) => dialog(page).getByRole("checkbox", { name: new RegExp(`^${name} `) });

const login = (user, password) => call("access/login", { user, password }, { token: "" });
const stored = async (list, name) => (await call(`access/list-${list}`))[list].find((item) => item.name === name);

/** Submits the dialog, and waits until it has closed. */
async function confirm(page, label) {
    await button(dialog(page), label).click();
    await expect(dialog(page)).toHaveCount(0);
}

/** Submits the dialog, and expects an error. */
async function expectRefusal(page, label, error) {
    await button(dialog(page), label).click();
    await expect(dialog(page).getByRole("alert")).toContainText(error);
}

async function typePassword(page, password, repeated = password) {
    await page.getByLabel("New password").fill(password);
    await page.getByLabel("Repeat password").fill(repeated);
}

test("a user is created, changed without losing a concurrent change, and deleted", async ({
    page,
    open,
    namespace: name,
}) => {
    await open("access");
    await button(page, "New user").click();
    await textbox(page, "Name").fill("anonymous");
    await expect(dialog(page)).toContainText("Every request without a credential");
    await textbox(page, "Name").fill(HOSTILE);
    await typePassword(page, "first password", "first passwrod");
    await checkbox(page, "reader").check();
    await expectRefusal(page, "Create user", "The passwords differ");
    await typePassword(page, "first password");
    await expectRefusal(page, "Create user", HOSTILE);
    await textbox(page, "Name").fill(name);
    await confirm(page, "Create user");
    await expect(region(page, "Permissions")).toContainText("reader");
    const { token } = await login(name, "first password");

    await button(page, "Edit roles").click();
    await call("access/change-user", { name, add_roles: ["operator"] });
    await checkbox(page, "writer").check();
    await checkbox(page, "reader").uncheck();
    await expect(dialog(page)).toContainText(`${name} loses reader`);
    await confirm(page, "Save roles");
    await expect(region(page, "Details").getByRole("link")).toHaveText(["operator", "writer"]);
    await expectAccessible(page);

    await button(page, "Remove password").click();
    await confirm(page, "Remove password");
    await expect(call("access/who-am-i", {}, { token })).rejects.toThrow();
    await button(page, "Set password").click();
    await typePassword(page, "second password");
    await confirm(page, "Set password");
    await login(name, "second password");

    await button(page, "Delete").click();
    await expect(dialog(page)).toContainText("operator, writer");
    await confirm(page, "Delete user");
    await expect(region(page, "Users")).toBeVisible();
    await page.goBack();
    await expect(page.getByText("This user does not exist")).toBeVisible();
});

test("a role's grants are edited, and a conflict loses neither grant", async ({ page, open, namespace: name }) => {
    await open("access", { tab: "roles" });
    await button(page, "New role").click();
    await textbox(page, "Name").fill(name);
    await confirm(page, "Create role");
    await call("access/change-user", { name: `${name}-user`, create: true, add_roles: [name] });
    await expect(region(page, "Assigned to")).toContainText(`${name}-user`);

    await button(page, "Add grant").click();
    await select(page, "Applies to").selectOption("prefix");
    await textbox(page, "Prefix").fill(`${HOSTILE}\\xff`);
    await expectAccessible(page);
    await confirm(page, "Save grant");
    await expect(region(page, "Grants")).toContainText(HOSTILE);
    const [grant] = (await stored("roles", name)).grants;
    expect(grant).toMatchObject({
        namespace: name,
        actions: ["ACCESS_ACTION_READ"],
        names: { prefix: btoa(`${HOSTILE}\xff`) },
    });

    await page.getByRole("button", { name: "Edit the grant" }).click();
    await checkbox(page, "Write").check();
    const theirs = { ...grant, kind: "ACCESS_KIND_LOCKS" };
    const ours = { ...grant, actions: ["ACCESS_ACTION_READ", "ACCESS_ACTION_WRITE"] };
    await call("access/change-role", { name, remove_grants: [grant], add_grants: [theirs] });
    await expectRefusal(page, "Save grant", "Nothing was saved");
    await confirm(page, "Save grant");
    expect((await stored("roles", name)).grants).toEqual([theirs, ours]);

    await page.getByRole("button", { name: "Remove the grant to read locks" }).click();
    await confirm(page, "Remove grant");
    await page.getByRole("button", { name: "Edit the grant to read and write" }).click();
    await textbox(dialog(page), "Namespace").fill("eu-*");
    await confirm(page, "Save grant");
    expect((await stored("roles", name)).grants).toEqual([{ ...ours, namespace: "eu-*" }]);

    await button(page, "Delete").click();
    await expect(dialog(page)).toContainText(`This affects ${name}-user`);
    await call("access/create-token", { name: `${name}-late`, roles: [name] });
    await expectRefusal(page, "Delete role", "confirm again");
    await expect(dialog(page)).toContainText(`token:${name}-late`);
    await confirm(page, "Delete role");
    expect(await stored("roles", name)).toBeUndefined();
});

test("a token shows its secret once, has its access explained, and is revoked", async ({
    page,
    open,
    namespace: name,
}) => {
    await open("access", { tab: "tokens", q: name });
    await button(page, "New token").click();
    await textbox(page, "Name").fill(name);
    await checkbox(page, "reader").check();
    await button(page, "Create token").click();
    const token = await textbox(page, "Secret").inputValue();
    expect(await call("access/who-am-i", {}, { token })).toMatchObject({
        principal: `token:${name}`,
        roles: ["reader"],
    });
    await confirm(page, "Close");
    await link(page, name).click();
    await expect(region(page, "Details")).toContainText("in 90 days");
    expect(await page.content()).not.toContain(token);

    await link(page, "Check an action").click();
    await select(page, "Applies to").selectOption("key");
    await textbox(page, "Name").fill(HOSTILE);
    await button(page, "Check").click();
    await expect(region(page, "Grants that allow it")).toContainText("reader");
    await select(page, "Action").selectOption("write");
    await button(page, "Check").click();
    await expect(region(page, "Decision")).toContainText(`has no role that may write keys named “${HOSTILE}”`);
    await expectAccessible(page);
    await page.goBack();
    await expect(region(page, "Decision")).toContainText("Allowed");
    await expect(select(page, "Action")).toHaveValue("read");

    await page.goBack();
    await page.goBack();
    await button(page, "Revoke").click();
    await confirm(page, "Revoke token");
    await expect(call("access/who-am-i", {}, { token })).rejects.toThrow();
});

test("a quota shows its usage, and concurrent edits are combined", async ({ page, open, namespace }) => {
    const quota = async () => (await call("quotas/list-quotas", { namespace })).namespaces[0]?.quota;
    await call("kv/put", { namespace, put: { key: base64("a") } });
    await open("access", { tab: "quotas", q: namespace });
    await button(page, "New quota").click();
    await textbox(page, "Keys").fill("1");
    await textbox(page, "Size").fill("2");
    await confirm(page, "Save quota");
    await expect(page.getByRole("cell")).toContainText(["Limit reached", "of 2.0 GiB", "1 of 1"]);
    await expectAccessible(page);

    await button(page, `Edit the quota of ${namespace}`).click();
    await textbox(page, "Keys").fill("500");
    await call("quotas/set-quota", { namespace, quota: { keys: "1", bytes: "1025", leases: "7" } });
    await expectRefusal(page, "Save quota", "leases 7");
    expect(await quota()).toMatchObject({ keys: "1" });
    await confirm(page, "Save quota");
    expect(await quota()).toMatchObject({ keys: "500", bytes: "1025", leases: "7" });

    await expect(page.getByRole("table")).toContainText("of 500");
    await button(page, `Remove the quota of ${namespace}`).click();
    await confirm(page, "Remove quota");
    expect(await quota()).toBeUndefined();
});

test("a change of the access mode says what it allows and denies", async ({ page, open }) => {
    await open("access");
    try {
        await button(page, "Change mode").click();
        await page.getByRole("radio", { name: "Observe" }).check();
        await expect(dialog(page)).toContainText("read, change and delete everything");
        await confirm(page, "Change mode");
        await expect(region(page, "Access mode")).toContainText("only observes");
        expect((await call("access/access-status")).mode).toBe("ACCESS_MODE_OBSERVE");

        await open("access", {}, { token: "" });
        await button(page, "Change mode").click();
        await page.getByRole("radio", { name: "Enforce" }).check();
        await expect(dialog(page)).toContainText("You will have to sign in");
        await button(dialog(page), "Change mode").click();
        await expect(page.getByRole("dialog", { name: "Sign in to Store" })).toBeVisible();
    } finally {
        await call("access/set-access-mode", { mode: "ACCESS_MODE_ENFORCE" });
    }
});

test("a reader changes only their own password, and an auditor changes nothing", async ({
    page,
    open,
    namespace: name,
}) => {
    await call("access/change-user", { name, create: true, password: "first password", add_roles: ["reader"] });
    await open("access", {}, await login(name, "first password"));
    const main = page.getByRole("main");
    await expect(main.getByRole("navigation").getByRole("link")).toHaveText(["Quotas", "Check access", "My access"]);
    await expect(main.getByRole("button")).toHaveText(["Change password"]);

    const grant = { kind: "ACCESS_KIND_ACCESS", actions: ["ACCESS_ACTION_READ"] };
    await button(page, "Change password").click();
    await call("access/change-role", { name, create: true, add_grants: [grant] });
    await call("access/change-user", { name, add_roles: [name] });
    await page.getByLabel("Current password").fill("first password");
    await typePassword(page, "second password");
    await confirm(page, "Change password");
    await login(name, "second password");

    await page.getByRole("searchbox").fill(name);
    await link(main, name).first().click();
    await expect(region(page, "Permissions")).toContainText("Access control");
    await expect(main.getByRole("button")).toHaveCount(0);
    await link(region(page, "Details"), name).click();
    await expect(region(page, "Grants")).toBeVisible();
    await expect(main.getByRole("button")).toHaveCount(0);
});
