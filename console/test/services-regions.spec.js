// The Services screens in two linked regions. What a page says about the calls must agree with `store service resolve`.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { base64, button, cli, expect, expectAccessible, heading, link, startCli, test } from "./support/fixtures.js";
import { row } from "./support/services.js";

const PORT = Number(process.env.STORE_TEST_PORT) + 600;
let parent;

/** The API of a region, in a test's namespace. */
function region(port, namespace) {
    const call = async (method, request) => {
        const response = await fetch(`http://127.0.0.1:${port}/api/v1/${method}`, {
            method: "POST",
            headers: { "content-type": "application/json" },
            body: JSON.stringify(request),
        });
        expect(response.ok, await response.text()).toBe(true);
    };
    return {
        register: (service, id, address) =>
            call("discovery/register", {
                namespace,
                instance: { service, node: "host", id, address, version: "1", ports: [{ number: 80 }] },
            }),
        policy: (service, policy) => call("discovery/set-policy", { namespace, service, policy }),
        publish: (key, yaml) =>
            call("config/publish", { namespace, drafts: [{ key, type: "CONFIG_TYPE_YAML", content: base64(yaml) }] }),
        import: (...services) => call("regions/import", { namespace, region: "us", selection: { services } }),
        evacuate: (evacuated) => call("regions/evacuate", { evacuated }),
    };
}

const regions = (namespace) => [PORT, PORT + 100].map((port) => region(port, namespace));
const open = (page, ns, params = {}) =>
    page.goto(`http://127.0.0.1:${PORT}/ui/#/services?${new URLSearchParams({ ns, ...params })}`);

/** Checks that the page gives a share to exactly these addresses, and that the command returns the same. */
async function expectCalled(page, namespace, service, addresses) {
    const shown = () =>
        page
            .getByRole("row")
            .filter({ has: page.locator('[data-label="Share"]', { hasText: /^\s*[1-9]/ }) })
            .locator('[data-label="Instance"] small')
            .allTextContents();
    await expect.poll(async () => (await shown()).sort()).toEqual(addresses.map((address) => `${address}:80`));
    const variables = { STORE_ENDPOINTS: `127.0.0.1:${PORT}`, STORE_TOKEN: undefined };
    const { stdout } = await startCli(["service", "resolve", service, "-n", namespace, "-o", "json"], variables).exited;
    const resolved = JSON.parse(stdout);
    expect(resolved.instances.map(({ address }) => address).sort()).toEqual(addresses);
    if (resolved.failover) await expect(page.getByText(resolved.failover_reason)).toBeVisible();
    else await expect(page.getByText("calls go to")).toBeHidden();
}

test.describe.configure({ mode: "default" });

test.beforeAll(async () => {
    test.setTimeout(300_000);
    parent = await mkdtemp(join(tmpdir(), "store-regions-"));
    await cli("cluster", "start", "--regions", "eu,us", "--dir", join(parent, "regions"), "--base-port", String(PORT));
});

test.afterAll(async () => {
    await cli("cluster", "destroy", "--yes", "--dir", join(parent, "regions"));
    await rm(parent, { recursive: true });
});

test("a failover is shown before, while and after the last local instance goes", async ({ page, namespace }) => {
    const [eu, us] = regions(namespace);
    const dialog = page.getByRole("dialog");
    await eu.register("pay", "eu-1", "10.1.0.1");
    await us.register("pay", "us-1", "10.2.0.1");
    await us.register("pay", "us-2", "10.2.0.2");
    await eu.policy("pay", { failover: ["us"], failover_return_ms: 100 });
    await open(page, namespace);
    await expect(row(page, "pay")).toContainText(/Passing.*failover: us/s);
    await link(page, "pay").click();
    await expect(row(page, "Failover target, idle")).toContainText("pay is not imported from us");
    await eu.import("pay");
    await expect(row(page, "Failover target, idle")).toContainText(/2 instances\s+–/);
    await expectCalled(page, namespace, "pay", ["10.1.0.1"]);

    await button(page, "Deregister eu-1").click();
    await expect(dialog).toContainText("Afterwards, calls go to us because no local instance is healthy.");
    await expect(dialog).not.toContainText("fail,");
    await button(dialog, "Deregister").click();
    await expect(dialog).toBeHidden();
    await expectCalled(page, namespace, "pay", ["10.2.0.1", "10.2.0.2"]);
    await expect(page.getByText("Failing over to us")).toBeVisible();
    await expect(heading(page, "No local instances")).toBeVisible();
    await expectAccessible(page);

    await button(page, "Delete service").click();
    await expect(dialog).toContainText("fails over to us, which its callers would lose");
    await expect(button(dialog, "Delete")).toBeHidden();
    await button(dialog, "Cancel").click();

    const key = { group: "store.traffic", name: "pay" };
    await eu.publish(
        key,
        "subsets: {any: {version: 1}}\nroutes: [{targets: [{weight: 50}, {subset: any, weight: 50}]}]",
    );
    await link(page, "Traffic").click();
    await expect(page.locator(".flow-target")).toHaveText([/2 available instances/, /2 available instances/]);
    await expect(page.getByText("no available instance")).toBeHidden();
    await open(page, namespace);
    await expect(row(page, "pay")).toContainText("Failing over to us");

    await link(page, "pay").click();
    await eu.register("pay", "eu-1", "10.1.0.1");
    await expectCalled(page, namespace, "pay", ["10.1.0.1"]);
});

test("a standby is shown on both services, and its drain names the service that needs it", async ({
    page,
    namespace,
}) => {
    const [eu] = regions(namespace);
    const dialog = page.getByRole("dialog");
    await eu.register("pay", "pay-1", "10.1.0.1");
    await eu.register("spare", "spare-1", "10.1.0.9");
    await eu.policy("spare", { standby_for: ["pay"] });
    await eu.policy("pay", { failover: ["service:spare"] });
    await open(page, namespace, { service: "pay" });
    await button(page, "Drain pay-1").click();
    await expect(dialog).toContainText("Afterwards, calls go to service:spare");
    await button(dialog, "Drain").click();
    await expect(dialog).toBeHidden();
    await expectCalled(page, namespace, "pay", ["10.1.0.9"]);
    await expect(page.getByText("Failing over to standby spare")).toBeVisible();

    await link(page, "standby spare").click();
    await expect(heading(page, "spare")).toBeVisible();
    await expectCalled(page, namespace, "spare", ["10.1.0.9"]);
    await button(page, "Drain spare-1").click();
    await expect(dialog).toContainText("Afterwards, it is the standby of pay, and has no available instance.");
    await open(page, namespace);
    await expect(page.locator("tbody tr")).toHaveText([/pay.*Failing over/s, /spare.*Passing.*standby of pay/s]);
});

test("an evacuated service is not shown as passing, and one that stays says why", async ({ page, namespace }) => {
    const [eu, us] = regions(namespace);
    await eu.register("pay", "eu-1", "10.1.0.1");
    await eu.register("cart", "cart-1", "10.1.0.2");
    await us.register("pay", "us-1", "10.2.0.1");
    await eu.import("pay");
    await eu.policy("pay", { failover: ["us"], failover_return_ms: 100 });
    await eu.evacuate(true);
    try {
        await open(page, namespace);
        await expect(row(page, "pay")).toContainText("Evacuated to us");
        await link(page, "pay").click();
        await expectCalled(page, namespace, "pay", ["10.2.0.1"]);
        await expect(row(page, "eu-1")).toContainText(/0%\s*this region is evacuated/);
        await button(page, "Drain eu-1").click();
        await expect(page.getByRole("dialog")).toContainText("0% now, and 0% afterwards");

        await open(page, namespace, { service: "cart" });
        await expect(page.getByText("calls stay here, because the service has no failover policy")).toBeVisible();
        await expectCalled(page, namespace, "cart", ["10.1.0.2"]);
    } finally {
        await eu.evacuate(false);
    }
    await open(page, namespace, { service: "pay" });
    await expectCalled(page, namespace, "pay", ["10.1.0.1"]);
});

test("a service that is only copied is listed and opened, and cannot be changed", async ({ page, namespace }) => {
    const [eu, us] = regions(namespace);
    await us.register("tax", "tax-1", "10.2.0.1");
    await eu.import("tax");
    await open(page, namespace);
    await expect(row(page, "tax")).toContainText(/Copy only.*Copy from us\s+1 instance/s);
    await expectAccessible(page);
    await link(page, "tax").click();
    await expect(heading(page, "No local instances")).toBeVisible();
    await link(page, "us").click();
    await expect(heading(page, "tax in us")).toBeVisible();
    await us.register("tax", "tax-2", "10.2.0.2");
    await expect(page.locator("tbody tr")).toHaveText([/tax-1.*Passing/s, /tax-2.*10\.2\.0\.2/s]);
    await expect(page.getByRole("table").getByRole("button")).toHaveCount(0);
    await us.evacuate(true);
    try {
        await expect(page.getByText("it is evacuated")).toBeVisible();
    } finally {
        await us.evacuate(false);
    }
    await expectAccessible(page);
});
