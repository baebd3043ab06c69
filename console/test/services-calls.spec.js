// The Services screens show the node's description of the calls, and its dry runs.
import { proxyAddresses, startEnvoy } from "./support/envoy.js";
import { button, call, expect, expectAccessible, link, startCli, test } from "./support/fixtures.js";
import { row, store } from "./support/services.js";

test("a gateway counts neither a critical nor a drained instance", async ({ page, open, namespace }) => {
    const services = store(namespace);
    await services.register("shop", "shop-1", { checks: [{ name: "disk", reported: {} }] });
    await services.register("shop", "shop-2", { draining: true });
    const gateway = 'listeners: [{port: 8080}]\nhosts: [{names: ["*"], routes: [{target: {service: shop}}]}]';
    await services.publish(gateway, { group: "store.gateway", name: "edge" });
    await open("services", { gateway: "edge" });
    await expect(page.locator(".flow-target")).toContainText("no available instance");
    await services.register("shop", "shop-2");
    await expect(page.locator(".flow-target")).toContainText("1 available instance");
});

test("shares follow the balancing and the default version, also in the Weight dialog", async ({
    page,
    open,
    namespace,
}) => {
    const services = store(namespace);
    const dialog = page.getByRole("dialog");
    const shares = page.locator("td.instance-share");
    await services.register("shop", "shop-1", { weight: 300 });
    await services.register("shop", "shop-2");
    await services.register("shop", "shop-3", { version: "2" });
    await services.publish("timeout: 2s");
    await open("services", { service: "shop", tab: "traffic" });
    await expect(page.locator(".facts")).toContainText("Weighted round robin");
    await link(page, "Instances").click();
    await expect(shares).toHaveText(["60%", "20%", "20%"]);

    const policy = { balancing: "BALANCING_ROUND_ROBIN", default_version: "1" };
    await call("discovery/set-policy", { namespace, service: "shop", policy });
    await expect(shares).toHaveText(["50%", "50%", /0%\s*the default version is 1/]);
    await button(page, "Weight shop-2").click();
    await dialog.getByRole("spinbutton").fill("900");
    await expect(dialog).toContainText(/weight 900.*50% now, and 50% afterwards.*ignores weights/s);
    await expectAccessible(page);
    await button(dialog, "Cancel").click();
    await button(page, "Weight shop-3").click();
    await expect(dialog).toContainText("0% afterwards (the default version is 1)");
});

test("a drain asks again when it would now fail the calls to a subset", async ({ page, open, namespace }) => {
    const services = store(namespace);
    const dialog = page.getByRole("dialog");
    await services.register("shop", "shop-1", { tags: ["blue"] });
    await services.register("shop", "shop-2", { tags: ["blue"] });
    await services.register("shop", "shop-3");
    await services.publish("subsets: {blue: {tags: [blue]}}\nroutes: [{target: {subset: blue}}]");
    await open("services", { service: "shop" });
    await button(page, "Drain shop-1").click();
    await expect(dialog).toContainText("then go to 1 instance (now 2)");

    // Another operator is faster, at the last moment: after the dialog has repeated its dry run.
    await page.route("**/traffic/change-service", async (route) => {
        const ref = { service: "shop", node: "host", id: "shop-2" };
        if (route.request().postDataJSON().if_effect)
            await call("discovery/update-instance", { namespace, ref, draining: true });
        await route.continue();
    });
    await button(dialog, "Drain").click();
    await expect(dialog).toContainText("Nothing was changed");
    await expect(dialog).toContainText("all calls fail, because shop subset blue has no available instance");
    expect(await services.instances()).toMatchObject([{ draining: false }, { draining: true }, { draining: false }]);
    await button(dialog, "Drain").click();
    await expect(page.getByText("Calls fail", { exact: true })).toBeVisible();
});

test("a service's page has its callers and the versions that its instances run", async ({ page, open, namespace }) => {
    const services = store(namespace);
    await services.register("shop", "shop-1");
    await services.publish("fee: 1", { group: "shop", name: "fees.yaml" });
    const [listen] = proxyAddresses(1);
    const stop = await startEnvoy({ namespace, node: `envoy-${namespace}`, listen, services: ["shop"] }, () => {});
    const subscriber = startCli(["config", "watch", "shop/fees.yaml", "-n", namespace, "--as", "shop/host/shop-1"]);
    try {
        await expect.poll(() => subscriber.stdout, { timeout: 90_000 }).toContain("fee: 1");
        await open("services", { service: "shop" });
        await expect(page.getByRole("table", { name: "Callers" })).toContainText(`envoy-${namespace}`);
        await expect(row(page, "shop/fees.yaml")).toContainText(/Version 1.*Up to date.*host\/shop-1/s);
        await expectAccessible(page);
        await link(page, "shop-1").click();
        await services.publish("fee: 2", { group: "shop", name: "fees.yaml" });
        await expect(row(page, "shop/fees.yaml")).toContainText("Version 2");
    } finally {
        subscriber.stop();
        await stop();
    }
});
