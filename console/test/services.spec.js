import { proxyAddresses, startEnvoy } from "./support/envoy.js";
import { base64, button, call, cli, expect, expectAccessible, HOSTILE, test, tokenFor } from "./support/fixtures.js";
import { row, store } from "./support/services.js";

const POLICY = `service: shop
timeout: 2s
tls: {mode: mutual}
authorization:
  mode: enforce
  allow:
    - {from: [orders], methods: [POST], paths: [/pay*]}
subsets:
  stable: {version: 1}
  canary: {version: 2}
routes:
  - name: testers
    match: {headers: {x-canary: "${HOSTILE}"}}
    target: {subset: canary}
  # Raise the canary slowly.
  - name: all
    targets:
      - {subset: stable, weight: 95} # the old version
      - {subset: canary, weight: 5}
`;

const link = (page, name) => page.getByRole("main").getByRole("link", { name, exact: true });

test("a failing instance is found, drained, weighted and deregistered", async ({ page, open, namespace }) => {
    const services = store(namespace);
    const dialog = page.getByRole("dialog");
    await open("services");
    await expect(page.getByText("store service register")).toBeVisible();
    await services.register("cart", "cart-1");
    await services.register("shop", "shop-1");
    await services.register("shop", "shop-2", { tags: [HOSTILE], checks: [{ name: "disk", reported: {} }] });
    await page.getByRole("searchbox").fill("CAR");
    await expect(page.locator("tbody tr")).toHaveText([/cart/]);
    await button(page, "Critical 0").click();
    await link(page, "Clear filters").click();
    await button(page, "Critical 1").click();
    await expect(page.locator("tbody tr")).toHaveText([/shop.*1 passing, 1 critical/s]);
    await expectAccessible(page);

    await link(page, "shop").click();
    await button(page, "Drain shop-1").click();
    await expect(dialog).toContainText("Afterwards, all calls fail, because shop has no available instance.");
    await button(dialog, "Drain").click();
    await expect(row(page, "shop-1")).toContainText("Draining");
    await expect(row(page, "shop-2")).toContainText(HOSTILE);
    await expectAccessible(page);
    await button(page, "Undrain shop-1").click();
    await button(dialog, "Undrain").click();
    await expect(button(page, "Drain shop-1")).toBeVisible();

    await page.getByRole("searchbox").fill("onerror");
    await expect(link(page, "shop-1")).toBeHidden();
    await link(page, "shop-2").click();
    const ref = { service: "shop", node: "host", id: "shop-2" };
    await call("discovery/update-check", {
        namespace,
        ref,
        check: "disk",
        status: "HEALTH_STATUS_WARNING",
        output: HOSTILE,
    });
    await expect(page.getByRole("listitem").filter({ hasText: "Warning" })).toContainText(HOSTILE);
    await expectAccessible(page);
    await button(page, "Weight shop-2").click();
    await dialog.getByRole("spinbutton").fill("300");
    await expect(dialog).toContainText("50% now, and 75% afterwards");
    await button(dialog, "Set weight").click();
    await expect.poll(services.instances).toMatchObject([{ draining: false }, { weight: 300 }]);
    await expect(page.getByText("300, set by an operator")).toBeVisible();
    await button(page, "Weight shop-2").click();
    await dialog.getByRole("spinbutton").clear();
    await dialog.getByRole("checkbox").check();
    await expect(dialog).toContainText("gets the weight 100");
    await button(dialog, "Set weight").click();
    await expect(page.locator(".facts")).toContainText(/Weight\s*100\s/);

    await button(page, "Deregister shop-2").click();
    await expect(dialog).toContainText("then go to 1 instance (now 2)");
    await button(dialog, "Deregister").click();
    await expect(page.locator("tbody tr")).toHaveText([/shop-1/]);
    await call("discovery/deregister", { namespace, ref: { ...ref, id: "shop-1" } });
    await button(page, "Delete service").click();
    await button(dialog, "Delete").click();
    await expect(page.locator("tbody tr")).toHaveText([/cart/]);
});

test("the slider shifts a canary, and keeps comments and a concurrent change", async ({ page, open, namespace }) => {
    const services = store(namespace);
    const dialog = page.getByRole("dialog");
    await services.register("shop", "shop-1");
    await open("services", { service: "shop", tab: "traffic" });
    await expect(link(page, "Create a policy")).toBeVisible();
    const example = await page.locator(".policy-example").textContent();
    const explained = await call("traffic/explain", { namespace, service: "shop", path: "/", policy: example });
    expect(explained.destinations).toMatchObject([{ weight: 95 }, { weight: 5 }]);
    await services.publish(POLICY);
    await expect(page.getByText('5% of the calls of route "all" fail')).toBeVisible();
    await page.getByRole("slider").fill("50");
    await expect(page.getByText("its share of the requests would fail")).toBeVisible();
    await services.register("shop", "shop-2", { version: "2" });
    await expect(page.getByText("its share of the requests would fail")).toBeHidden();
    await expect(page.getByText('5% of the calls of route "all" fail')).toBeHidden();

    await page.getByRole("slider").fill("24");
    await page.getByRole("slider").press("ArrowRight");
    await expect(page.locator(".flow-share")).toHaveText(["100%", "75%", "25%"]);
    await expectAccessible(page);
    await button(page, "Review change").click();
    await expect(dialog.locator(".added")).toHaveText([/weight: 75/, /weight: 25/]);
    const theirs = POLICY.replace("2s", "3s");
    await services.publish(theirs);
    await dialog.getByLabel("Reason").fill("No errors so far");
    await button(dialog, "Publish").click();
    await expect(dialog).toContainText("Nothing was changed");
    expect(await services.content()).toBe(theirs);
    await button(dialog, "Publish").click();
    await expect(page.getByText("Version 3 · No errors so far")).toBeVisible();
    expect(await services.content()).toBe(
        theirs.replace("weight: 95", "weight: 75").replace("weight: 5", "weight: 25"),
    );

    const draft = { key: { group: "store.traffic", name: "shop" }, type: "CONFIG_TYPE_YAML", content: base64(POLICY) };
    await call("config/start-gray", { namespace, draft, rule: { percent: 10 } });
    await expect(link(page, "Open the canary release")).toBeVisible();
    await expect(page.getByRole("slider")).toBeHidden();
});

test("a reader sees the rules and explains requests, and is offered no change", async ({ page, open, namespace }) => {
    const services = store(namespace);
    await services.register("shop", "shop-1");
    await services.register("shop", "shop-2", { version: "2" });
    await services.publish(POLICY);
    const add_grants = ["ACCESS_KIND_SERVICES", "ACCESS_KIND_CONFIGURATION"].map((kind) => ({
        namespace,
        kind,
        actions: ["ACCESS_ACTION_READ"],
    }));
    await call("access/change-role", { name: namespace, create: true, add_grants });
    await open("services", {}, { token: await tokenFor(namespace) });
    await expect(row(page, "shop")).toContainText("split 95/5");
    await expect(link(page, "Proxies")).toBeHidden();
    await link(page, "shop").click();
    await expect(link(page, "shop-1")).toBeVisible();
    await expect(page.getByRole("table").getByRole("button")).toHaveCount(0);
    await link(page, "Traffic").click();
    await expect(page.getByText("No connected proxy uses it")).toBeVisible();
    await expect(page.getByRole("slider").or(link(page, "Edit policy"))).toHaveCount(0);
    await link(page, "Authorization").click();
    await expect(row(page, "orders")).toContainText(/POST\s+\/pay\*/);

    await link(page, "Check a caller").click();
    const result = page.getByRole("region", { name: "Result" });
    await page.getByLabel("Path").fill("/pay/1");
    await page.getByLabel("Caller").fill("orders");
    await page.getByLabel("Headers").fill("not a header");
    await expect(result).toContainText("Write it as name: value");
    await page.getByLabel("Headers").fill(`X-Canary: ${HOSTILE}`);
    await expect(result.locator(".flow")).toContainText(/testers.*canary.*shop-2.*100%/s);
    await expectAccessible(page);
    await expect(result).toContainText("Denied by shop");
    await page.getByLabel("Method").selectOption("POST");
    await page.reload();
    await expect(page.getByLabel("Method")).toHaveValue("POST");
    await expect(result).toContainText("Allowed by shop");
    await services.publish(POLICY.replace("enforce", "observe"), undefined, ["lost-protection"]);
    await page.getByLabel("Caller").fill("cart");
    await expect(result).toContainText("passes in observe mode");
    await page.goBack();
    await expect(page.getByText("Observe mode", { exact: true })).toBeVisible();
});

test("the demo's gateway is shown and explained, and a split in it is shifted", async ({ page, open, namespace }) => {
    const services = store(namespace);
    await open("services", { tab: "gateways" });
    await expect(page.getByText("store gateway apply")).toBeVisible();
    await cli("demo", "fill", "--namespace", namespace);
    await link(page, "edge").click();
    await expect(page.getByRole("listitem").filter({ hasText: "/charges*" })).toContainText(
        /10\/min per x-customer.*payments/s,
    );
    await expectAccessible(page);

    const key = { group: "store.gateway", name: "edge" };
    const original = await services.content(key);
    const split = (a, b, c) =>
        original.replace(
            "target: {service: storefront}",
            `targets: [{service: storefront, weight: ${a}}, {service: cart, weight: ${b}}, {service: catalog, weight: ${c}}]`,
        );
    // The other routes to cart require a JWT.
    await services.publish(split(60, 30, 10), key, ["lost-protection"]);
    await page.getByRole("spinbutton", { name: "catalog" }).fill("40");
    await button(page, "Review change").click();
    await page.getByLabel("Reason").fill("Move more pages");
    await button(page, "Publish").click();
    await expect.poll(() => services.content(key)).toBe(split(40, 20, 40));

    await link(page, "Listeners and security").click();
    await expect(row(page, "127.0.0.1:8080")).toContainText("Redirects to HTTPS");
    await expect(row(page, "customers")).toContainText("shop-api");
    await link(page, "Explain").click();
    const result = page.getByRole("region", { name: "Result" });
    await expect(result).toContainText("Response 404");
    await page.getByLabel("Path").fill("/charges");
    await expect(result).toContainText(/payments \/ stable.*90%.*JWT\s*customers/s);
    await expect(result).toContainText("Denied by payments");
    await page.getByLabel("Identity").fill("orders");
    await expect(result).toContainText("Allowed by payments");
    await link(page, "History").click();
    await expect(page.getByText("Slow down repeated charges").first()).toBeVisible();
    await cli("demo", "clear", "--namespace", namespace);
    expect((await call("gateway/get", { namespace })).gateways).toEqual([]);
});

test("a real Envoy is shown with its warning, and with the versions that it accepts and rejects", async ({
    page,
    open,
    namespace,
}) => {
    const services = store(namespace);
    await services.register("shop", "shop-1");
    await services.publish(POLICY);
    await open("services", { tab: "proxies" });
    await expect(page.getByText("store xds bootstrap")).toBeVisible();
    const [listen, inbound, app] = proxyAddresses(3);
    const node = `envoy-${namespace}`;
    const stop = await startEnvoy(
        { namespace, node, listen, serves: "shop", inbound: [inbound], apps: [app] },
        (bootstrap) => {
            // With Envoy's default limit, it rejects a long regular expression.
            bootstrap.layered_runtime.layers[0].static_layer["re2.max_program_size.error_level"] = 100;
        },
    );
    try {
        await expect(row(page, node)).toContainText("has no certificate");
        await link(page, "Sidecar of shop").click();
        await link(page, "Traffic").click();
        await expect(page.getByText("Accepted by 1 of 1 proxy")).toBeVisible();
        await services.publish(POLICY.replace(/match: .*/, 'match: {pathRegex: "/[0-9a-f]{200}"}'));
        await expect(page.getByText("Rejected by 1 of 1 proxy")).toBeVisible();
        await link(page, node).click();
        await expect(page.getByRole("alert")).toContainText(/Rejected: .*shop, version 2.*RE2 program size/s);
        await expectAccessible(page);
    } finally {
        await stop();
    }
    await expect(page.getByText("This proxy is not connected")).toBeVisible();
});

test("the list of gateways marks the one that a real Envoy has rejected", async ({ page, open, namespace }) => {
    const services = store(namespace);
    const [address, other] = proxyAddresses(2);
    const publish = (name, listen, match = "") => {
        const [host, port] = listen.split(":");
        const hosts = `[{names: ["*"], routes: [{${match}response: {status: 404}}]}]`;
        return services.publish(`listeners: [{address: ${host}, port: ${port}}]\nhosts: ${hosts}`, {
            group: "store.gateway",
            name,
        });
    };
    await publish("edge", address);
    await publish("idle", other);
    const stop = await startEnvoy({ namespace, node: `envoy-${namespace}`, gateway: "edge" }, (bootstrap) => {
        bootstrap.layered_runtime.layers[0].static_layer["re2.max_program_size.error_level"] = 100;
    });
    try {
        await open("services", { gateway: "edge" });
        await expect(page.getByText("Accepted by 1 of 1 proxy")).toBeVisible();
        await link(page, "Gateways").click();
        await publish("edge", address, 'match: {pathRegex: "/[0-9a-f]{200}"}, ');
        await expect(row(page, "Rejected by a proxy")).toHaveText([/edge/]);
    } finally {
        await stop();
    }
});

test("the search finds ids, tags and versions and stays, and the tile's link keeps warnings", async ({
    page,
    open,
    namespace,
}) => {
    const services = store(namespace);
    const checks = (initial) => [{ name: "disk", reported: {}, initial }];
    await services.register("shop", "first", { tags: ["blue"], checks: checks("HEALTH_STATUS_WARNING") });
    await services.register("shop", "second", { version: "7.1.4" });
    await services.register("cart", "third", { checks: checks("HEALTH_STATUS_CRITICAL") });
    await services.register("bank", "fourth");
    await open("");
    await page.locator(".tile").filter({ hasText: "2" }).filter({ hasText: "1 critical, 1 warning" }).click();
    await expect(page.locator("tbody tr")).toHaveText([/cart/, /shop/]);
    await button(page, "All 3").click();
    for (const [word, service] of Object.entries({ blue: /shop/, third: /cart/, "7.1.4": /shop/ })) {
        await page.getByRole("searchbox").fill(word);
        await expect(page.locator("tbody tr")).toHaveText([service]);
    }
    await link(page, "shop").click();
    await expect(page.locator("tbody tr")).toHaveText([/second/]);
});

test("windows opened from a link are signed in, and three of them do not block requests", async ({
    page,
    open,
    context,
    namespace,
}) => {
    await store(namespace).register("shop", "shop-1");
    await open("services", { service: "shop" });
    const windows = [page];
    while (windows.length < 3) {
        const [opened] = await Promise.all([
            context.waitForEvent("page"),
            link(page, "Instances").click({ modifiers: ["ControlOrMeta"] }),
        ]);
        await expect(link(opened, "shop-1")).toBeVisible();
        windows.push(opened);
    }
    await button(page, "Drain shop-1").click();
    await expect(page.getByRole("dialog")).toContainText(`Namespace ${namespace} · Cluster local`);
    await button(page, "Drain").click();
    for (const each of windows) await expect(row(each, "shop-1")).toContainText("Draining");
});

test("a service is found by its address, and its draining host is explained and undrained", async ({
    page,
    open,
    namespace,
}) => {
    const services = store(namespace);
    await services.register("shop", "8080", { node: "Rack-1", address: "127.0.0.7" });
    await services.register("cart", "8080", { node: "Rack-1", address: "127.0.0.8" });
    const maintenance = { ports: [], draining: true, metadata: { "consul-maintenance-reason": HOSTILE } };
    await services.register("/nodes", "node", { node: "rack-1", ...maintenance });
    await services.register("/nodes", "node", { node: "spare", ports: [] });
    await open("services");
    await page.getByRole("searchbox").fill("127.0.0.7:8080");
    await expect(page.locator("tbody tr")).toHaveText([/shop/]);
    await link(page, "Hosts").click();
    await expect(page.locator("tbody tr")).toHaveText([/rack-1.*Draining.*onerror.*cart\s+shop/s, /spare/]);
    await link(page, "rack-1").click();
    await expect(row(page, "Node draining")).toHaveCount(2);
    await expectAccessible(page);
    await button(page, "Undrain node").click();
    await button(page, "Undrain").click();
    await expect(page.getByText("The node is draining")).toBeHidden();
    expect(await services.instances()).toMatchObject([{ draining: false }]);
    await button(row(page, "shop"), "Drain 8080").click();
    await expect(page.getByRole("dialog")).toContainText(
        "Afterwards, all calls fail, because shop has no available instance.",
    );
});

test("a role with prefix grants sees its own counts, services and hosts, without a denial", async ({
    page,
    open,
    namespace,
}) => {
    const services = store(namespace);
    await services.register("shop", "shop-1", { checks: [{ name: "disk", reported: {} }] });
    await services.register("bank", "bank-1", { node: "vault" });
    await call("discovery/update-instance", {
        namespace,
        ref: { service: "shop", node: "host", id: "shop-1" },
        weight: 5,
    });
    for (const [name, port] of Object.entries({ shop: 8080, bank: 8081 })) {
        await services.publish(
            `gateway: ${name}\nlisteners: [{port: ${port}}]\nhosts: [{names: ["*"], routes: [{response: {status: 404}}]}]`,
            { group: "store.gateway", name },
        );
    }
    const add_grants = [
        ["SERVICES", "prefix", "shop"],
        ["CONFIGURATION", "prefix", "store.gateway/shop"],
        ["LOCKS", "prefix", "shop/"],
        ["LOCKS", "key", "job"],
    ].map(([kind, match, name]) => ({
        namespace,
        kind: `ACCESS_KIND_${kind}`,
        actions: ["ACCESS_ACTION_READ"],
        names: { [match]: base64(name) },
    }));
    await call("access/change-role", { name: namespace, create: true, add_grants });
    const denied = [];
    page.on("response", (response) => response.status() === 403 && denied.push(response.url()));
    await open("", {}, { token: await tokenFor(namespace) });
    await expect(page.locator(".tile .figure")).toHaveText(["1", "1", "1", "0"]);
    await expect(page.getByText("weight 100 to 5")).toBeVisible();
    await page.locator(".tile").first().click();
    await expect(page.locator("tbody tr")).toHaveText([/shop/]);
    await link(page, "shop").click();
    await expect(row(page, "shop-1")).toContainText("it is critical");
    await page.goBack();
    await link(page, "Hosts").click();
    await expect(page.locator("tbody tr")).toHaveText([/host.*Critical/s]);
    await link(page, "Gateways").click();
    await expect(page.locator("tbody tr")).toHaveText([/shop.*8080/s]);
    expect(denied).toEqual([]);
});
