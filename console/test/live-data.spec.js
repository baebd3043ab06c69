// Every screen says when its live data has stopped, and takes that back when the data returns.
import { base64, call, expect, heading, put, test } from "./support/fixtures.js";

const STREAMS = /\/(events\/watch|discovery\/watch-services)$/;

const STREAMING_SCREENS = {
    overview: [""],
    services: ["services"],
    service: ["services", { service: "shop" }],
    configuration: ["config"],
    entry: ["config", { entry: "shop/motd.txt" }],
    keys: ["keys"],
    key: ["keys", { key: "motd" }],
    locks: ["locks"],
    lock: ["locks", { lock: "job" }],
    events: ["events"],
    access: ["access"],
};

/** The screens without a stream, with the method that they poll. */
const POLLING_SCREENS = {
    approvals: ["review/list", "approvals"],
    leases: ["lease/list", "keys", { tab: "leases" }],
    zookeeper: ["znodes/get", "zookeeper"],
};

const stopped = (page) => page.locator(".connection").getByText("may be out of date");
const OVERLOADED = { error: { code: "RESOURCE_EXHAUSTED", reason: "OVERLOADED", message: "the queue is full" } };

async function fill(namespace) {
    await put(namespace, "motd", "first");
    const drafts = [{ key: { group: "shop", name: "motd.txt" }, content: base64("first") }];
    await call("config/publish", { namespace, drafts });
    const instance = { service: "shop", node: "a", id: "shop-1", address: "127.0.0.1", ports: [{ number: 1 }] };
    await call("discovery/register", { namespace, instance });
}

for (const [name, [view, params]] of Object.entries(STREAMING_SCREENS)) {
    test(`the screen ${name} reports a refused and a broken stream`, async ({ page, open, namespace }) => {
        await fill(namespace);
        await page.clock.install();
        const error = { code: "RESOURCE_EXHAUSTED", reason: "QUOTA_EXCEEDED", message: "too many watches" };
        await page.route(STREAMS, (route) => route.fulfill({ status: 429, json: { error } }));
        await open(view, params);
        await expect(stopped(page)).toContainText("Too many watches.");

        // A proxy that closes each stream before its first event.
        await page.route(STREAMS, (route) => route.fulfill({ contentType: "text/event-stream", body: "" }));
        await open(view, params);
        await page.waitForResponse(STREAMS);
        await page.clock.fastForward(5000);
        await expect(stopped(page)).toContainText("Live updates have stopped");

        await page.unrouteAll();
        await expect(stopped(page)).toBeHidden();
    });
}

for (const [name, [method, view, params]] of Object.entries(POLLING_SCREENS)) {
    test(`the screen ${name} reports a refused poll`, async ({ page, open }) => {
        await Promise.all([page.waitForResponse(`**/${method}`), open(view, params)]);
        await expect(page.locator("main .loading")).toHaveCount(0);
        await page.route(`**/${method}`, (route) => route.fulfill({ status: 429, json: OVERLOADED }));
        await expect(stopped(page)).toContainText("The queue is full.");
        await page.unrouteAll();
        await expect(stopped(page)).toBeHidden();
    });
}

test("with its quota of watches used up, a page names the quota and polls", async ({ page, open, namespace }) => {
    await put(namespace, "motd", "first");
    await call("quotas/set-quota", { namespace, quota: { watches: "1" } });
    await Promise.all([page.waitForResponse(STREAMS), open("keys", { key: "motd" })]);
    const second = await page.context().newPage();
    await second.addInitScript(
        (token) => sessionStorage.setItem("store.token /api/v1/", token),
        process.env.STORE_TOKEN,
    );
    await second.goto(page.url());
    await expect(stopped(second)).toContainText(`the quota of watches in the namespace ${namespace}`);
    await put(namespace, "motd", "second");
    await expect(second.locator("store-editor")).toContainText("second", { timeout: 10_000 });
    await page.goto("about:blank");
    await expect(stopped(second)).toBeHidden();
});

test("a stream that misses its heartbeat counts as frozen", async ({ page, open, namespace }) => {
    await fill(namespace);
    await page.clock.install();
    await open("services");
    await expect(page.getByRole("link", { name: "shop", exact: true })).toBeVisible();
    await page.route(STREAMS, () => {});
    await page.clock.fastForward(20_000);
    await expect(stopped(page)).toContainText("Live updates have stopped", { timeout: 4000 });
});

test("the overview doubts the cluster's health after a missed poll", async ({ page, open }) => {
    await open("");
    await expect(heading(page, "The cluster is healthy")).toBeVisible();
    const held = [];
    await page.route("**/api/v1/**", (route) => held.push(route));
    await expect(heading(page, "The state of the cluster is unknown")).toBeVisible({ timeout: 12_000 });
    await expect(stopped(page)).toBeVisible();
    await page.route("**/api/v1/**", (route) => route.continue());
    await Promise.all(held.map((route) => route.continue()));
    await expect(heading(page, "The cluster is healthy")).toBeVisible();
    await expect(stopped(page)).toBeHidden();
});
