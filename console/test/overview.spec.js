import {
    base64,
    button,
    call,
    cli,
    endpoint,
    expect,
    expectAccessible,
    heading,
    HOSTILE,
    link,
    put,
    test,
} from "./support/fixtures.js";

const health = (page) => page.getByRole("region", { name: "Cluster health" });
const members = (page) => page.getByRole("table", { name: "Members" }).locator("tbody tr");

/** Requests that failed in an earlier test count against the cluster's health for 30 s. */
const expectHealthy = (page) => expect(health(page)).toContainText("The cluster is healthy", { timeout: 60_000 });

test("the overview shows a healthy cluster live, and transfers the leadership", async ({ page, open, namespace }) => {
    await open("");
    await expectHealthy(page);
    await expect(members(page)).toHaveText(Array(3).fill(/free.*used.*TLS is off/s));
    await expect(page.locator("store-chart canvas")).toHaveCount(3);

    const drafts = [{ key: { group: "shop", name: "motd.txt" }, content: base64("hello") }];
    await call("config/publish", { namespace, drafts, comment: HOSTILE });
    await expect(page.getByRole("list", { name: "Recent changes" })).toContainText(HOSTILE);
    await expectAccessible(page);
    await expect(page.getByRole("link", { name: "Configuration entries" })).toContainText("1 group");
    await expect(page.getByRole("img", { name: /^Requests in the last.*between \S+ and [0.]*[1-9]/ })).toBeVisible();

    await button(page, "2 min").click();
    await expect(page.getByRole("img", { name: "in the last 2 minutes" })).toHaveCount(3);

    const name = await members(page).filter({ hasText: "Follower" }).first().locator("strong").innerText();
    const row = members(page).filter({ hasText: name });
    await row.getByRole("button", { name: "Make leader" }).click();
    await button(page, "Transfer leadership").click();
    await expect(row.locator(".badge")).toHaveText("Leader");
});

test("killed nodes are reported, the last one shows its own data, and consoles catch up after the restart", async ({
    page,
    open,
    context,
    namespace,
}) => {
    await put(namespace, "before");
    await open("", {}, { node: 3 });
    await expect(link(page, "before")).toBeVisible();
    await expect(page.locator("store-chart canvas")).toHaveCount(3);
    const survivor = await context.newPage();
    await survivor.addInitScript(
        (token) => sessionStorage.setItem("store.token /api/v1/", token),
        process.env.STORE_TOKEN,
    );

    await cli("cluster", "kill", "3");
    try {
        await survivor.goto(`http://${endpoint(1)}/ui/`);
        await expect(health(survivor).getByRole("heading", { level: 2 })).toHaveText(/3 is not responding/);
        await expect(health(survivor)).toContainText(/one more failure stops writes.*store cluster start/s);
        await expect(members(survivor).filter({ hasText: endpoint(3) })).toContainText("Unreachable");
        await expectAccessible(survivor);

        await expect(page.getByText("The node is not responding")).toBeVisible();
        await expect(heading(page, "The state of the cluster is unknown")).toBeVisible();
        await expectAccessible(page);
        await put(namespace, "during", "last value");
        const drafts = [{ key: { group: "shop", name: "motd.txt" }, content: base64("last content") }];
        await call("config/publish", { namespace: `${namespace}-b`, drafts });
        await call("config/list", { namespace });

        await cli("cluster", "kill", "2");
        await survivor.goto(`http://${endpoint(1)}/ui/#/keys?ns=${namespace}&key=during`);
        await expect(survivor.getByText("This node has no leader")).toBeVisible();
        await expect(survivor.locator("store-editor")).toContainText("last value");
        await survivor.goto(`http://${endpoint(1)}/ui/#/config?ns=${namespace}-b&entry=shop/motd.txt`);
        await expect(survivor.locator("store-editor")).toContainText("last content");
    } finally {
        await cli("cluster", "start");
    }

    await expect(link(page, "during")).toBeVisible();
    await put(namespace, "after");
    await expect(page.getByRole("list", { name: "Recent changes" }).getByRole("link")).toHaveText([
        "after",
        "during",
        "before",
    ]);
    await expect(page.getByText(/not responding|is unknown|Unreachable/)).toHaveCount(0);
    await expect(survivor.getByText("This node has no leader")).toBeHidden();
});

test("the overview names the fault of a member", async ({ page, open }) => {
    await page.route("**/maintenance/cluster-status", async (route) => {
        const json = await call("maintenance/cluster-status", {});
        json.members[0].status?.problems.push("disk: a sync has not completed for 9 s");
        json.members[1].status?.problems.push("network: cannot call the client port of the leader node3");
        await route.fulfill({ json });
    });
    await open("");
    await expect(health(page)).toContainText("The disk hangs on node1");
    await expect(health(page)).toContainText("The network has a fault on node2");
    await page.unrouteAll({ behavior: "ignoreErrors" });
});
