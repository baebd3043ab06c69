import {
    base64,
    button,
    call,
    expect,
    expectAccessible,
    heading,
    HOSTILE,
    link,
    put,
    test,
} from "./support/fixtures.js";

const names = (page) => page.getByRole("list", { name: "Events" }).getByRole("link");

test("events arrive live, and are filtered, paused and paged", async ({ page, open, namespace }) => {
    await open("events");
    await expect(heading(page, "Nothing has changed recently")).toBeVisible();
    await put(namespace, HOSTILE);
    const instance = { service: "cart", node: "host-1", id: "cart-1", address: "192.0.2.1" };
    await call("discovery/register", { namespace, instance });
    await call("config/publish", {
        namespace,
        drafts: [{ key: { group: "cart", name: "a.txt" }, content: base64("a") }],
    });
    await expect(names(page)).toHaveText(["cart/a.txt", "cart", HOSTILE]);
    await expect(page.getByRole("listitem").nth(1)).toContainText(
        /cart-1 on host-1 registered at 192.0.2.1.*token:admin/s,
    );
    await expectAccessible(page);

    await page.getByRole("searchbox", { name: "Filter by name" }).fill("cart");
    await expect(names(page)).toHaveText(["cart/a.txt", "cart"]);
    await button(page, "Keys").click();
    await expect(heading(page, "No recent event matches")).toBeVisible();
    await put(namespace, "other");
    await put(`${namespace}-b`, "cart/elsewhere");
    await put(namespace, "cart/first");
    await expect(names(page)).toHaveText(["cart/first"]);

    await button(page, "Pause").click();
    const then = Array.from({ length: 100 }, (_, i) => ({ put: { key: base64(`cart/${i}`) } }));
    await call("kv/txn", { namespace, txn: { then } });
    await expect(page.getByText("Paused · 100 new events")).toBeVisible();
    await expect(names(page)).toHaveCount(1);
    await button(page, "Resume").click();
    await expect(names(page)).toHaveCount(100);
    await link(page, "Older events").click();
    await expect(names(page)).toHaveText(["cart/first"]);

    await page.getByLabel("All namespaces").check();
    await page.getByRole("searchbox", { name: "Filter by name" }).fill("cart/elsewhere");
    await link(page, "cart/elsewhere").first().click();
    await expect(heading(page, "cart/elsewhere")).toBeVisible();
    await expect(page.getByRole("combobox", { name: "Namespace" })).toHaveValue(`${namespace}-b`);
});

test("a stream without heartbeats is replaced", async ({ page, open, namespace }) => {
    await page.clock.install();
    await open("events");
    await expect(heading(page, "Nothing has changed recently")).toBeVisible();
    await Promise.all([page.waitForRequest("**/events/watch"), page.clock.fastForward(60_000)]);
    await put(namespace, "later");
    await expect(names(page)).toHaveText(["later"]);
});

test("a stream and a read recover from one denial, as a restarting node can send", async ({
    page,
    open,
    namespace,
}) => {
    const error = { code: "PERMISSION_DENIED", reason: "PERMISSION_DENIED", message: "an anonymous caller" };
    for (const method of ["watch", "list"]) {
        await page.route(`**/api/v1/events/${method}`, (route) => route.fulfill({ status: 403, json: { error } }), {
            times: 1,
        });
    }
    await put(namespace, "earlier");
    await open("events");
    await expect(names(page)).toHaveText(["earlier"]);
});

const publish = (namespace, entries, content, more = {}) =>
    call("config/publish", {
        namespace,
        drafts: entries.map((name) => ({ key: { group: "g", name }, content: base64(content) })),
        ...more,
    });

test("a revision with more events than a page is listed whole", async ({ page, open, namespace }) => {
    const then = Array.from({ length: 120 }, (_, i) => ({ put: { key: base64(`k${100 + i}`) } }));
    await call("kv/txn", { namespace, txn: { then } });
    await open("events");
    await expect(names(page)).toHaveCount(100);
    await link(page, "Older events").click();
    await expect(names(page)).toHaveText(Array.from({ length: 20 }, (_, i) => `k${200 + i}`));
    await expect(link(page, "Older events")).toHaveCount(0);
});

test("operators' changes are found by user, and lead to their own version", async ({ page, open, namespace }) => {
    await publish(namespace, ["a.txt"], "first\n");
    await publish(namespace, ["a.txt"], "second\n", { author: "night shift", comment: "more workers" });
    await publish(namespace, ["a.txt"], "third\n");
    await put(namespace, "noise");
    await open("events");
    await page.getByLabel("Only operators' changes").check();
    await expect(names(page)).toHaveText(["g/a.txt", "g/a.txt", "g/a.txt"]);
    await page.getByRole("searchbox", { name: "Filter by user" }).fill("night");
    await expect(page.getByRole("list", { name: "Events" }).getByRole("listitem")).toHaveText([
        /as version 2.*more workers/s,
    ]);

    await names(page).click();
    await expect(page.getByRole("main")).toContainText(/first.*second/s);
    await expect(page.getByRole("main")).not.toContainText("third");
});
