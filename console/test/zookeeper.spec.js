import {
    base64,
    button,
    call,
    expect,
    expectAccessible,
    heading,
    HOSTILE,
    link,
    test,
    tokenFor,
} from "./support/fixtures.js";
import { zooKeeperSession } from "./support/zookeeper.js";

test("a narrow role finds its subtree of ZooKeeper's tree, and browses it", async ({ page, open, namespace }) => {
    await open("zookeeper");
    await link(page, "Open default").click();
    await expect(heading(page, "No nodes yet")).toBeVisible();

    const app = `/${namespace}`;
    const grant = { kind: "ACCESS_KIND_KEYS", actions: ["ACCESS_ACTION_READ"], names: { prefix: base64(`${app}/`) } };
    await call("access/change-role", { name: namespace, create: true, add_grants: [grant] });
    const session = await zooKeeperSession();
    await session.create(app, null);
    await session.create(`${app}/${HOSTILE}`, HOSTILE);
    await session.create(`${app}/binary`, Buffer.from([0xff, 0x00]));
    await session.create(`${app}/closed`, "hidden", { scheme: "digest", identity: "ann:hash" });
    for (let i = 10; i < 60; i++) await session.create(`${app}/item-${i}`, "");
    await session.close();

    await open("zookeeper", { ns: "default" }, { token: await tokenFor(namespace) });
    await link(page, app).click();
    const data = page.getByRole("region", { name: "Data" });
    await expect(data).toContainText("null");
    await expect(heading(page, "53 children")).toBeVisible();
    await button(page, "Next").click();
    await link(page, "item-59").click();
    await expect(data).toContainText("empty");
    await link(page, namespace).click();
    await link(page, HOSTILE).click();
    await expect(data).toContainText(HOSTILE);
    await page.goBack();
    await link(page, "binary").click();
    await expect(data).toContainText("ff 00");
    await page.goBack();
    await link(page, "closed").click();
    await expect(heading(page, "The ACL of this node hides it")).toBeVisible();

    await page.getByLabel("Path", { exact: true }).fill(`${app}/binary/worker/`);
    await button(page, "Go").click();
    await expect(heading(page, "This node does not exist")).toBeVisible();
    const owner = await zooKeeperSession();
    await owner.create(`${app}/binary/worker`, "up", { ephemeral: true });
    await expect(link(page, `0x${owner.id.toString(16)}`)).toHaveAttribute("href", `#/keys?lease=${owner.id}`);
    await owner.close();
    await link(page, "binary").click();
    await expect(data).toContainText("ff 00");
    await expectAccessible(page);
});
