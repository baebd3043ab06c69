import {
    base64,
    button,
    call,
    expect,
    expectAccessible,
    HOSTILE,
    link,
    spawnCli,
    test,
    tokenFor,
} from "./support/fixtures.js";

/** Returns a client of the namespace's locks, whose entries share one lease. */
async function client(namespace) {
    const { lease_id } = await call("lease/grant", { namespace, ttl_ms: "3600000" });
    return {
        lock: (name, owner, more = {}) =>
            call("locks/lock", { namespace, name, owner, lease_id, wait_ms: "100000", ...more }),
        unlock: (name, owner) => call("locks/unlock", { namespace, name, owner, lease_id }),
        holds: async (name, { token }) => (await call("locks/verify", { namespace, name, token })).held,
    };
}

const region = (page, name) => page.getByRole("region", { name, exact: true });
const row = (page, hasText) => page.getByRole("row").filter({ hasText });

test("locks of every type are listed live, and a forced release ends only the grant that it names", async ({
    page,
    open,
    namespace,
}) => {
    const locks = await client(namespace);
    await open("locks");
    await expect(page.getByText(`store lock jobs/nightly -n ${namespace}`)).toBeVisible();

    await locks.lock("imports", "worker-1", { mode: "LOCK_MODE_PERMIT", permits: 3 });
    await locks.lock("catalog", "reader-1", { mode: "LOCK_MODE_SHARED" });
    await locks.lock("catalog", "reader-2", { mode: "LOCK_MODE_SHARED" });
    const first = await locks.lock("scheduler", "node-a", { value: base64(HOSTILE) });
    const second = locks.lock("scheduler", "node-b", { value: "//4=" });
    await expect(row(page, "imports")).toContainText("1 of 3 permits");
    await expect(row(page, "catalog")).toContainText("reader-1 and 1 more");
    await expect(row(page, "scheduler").getByRole("cell")).toContainText([
        "Election",
        HOSTILE,
        "1 waiting",
        first.token,
    ]);
    await expectAccessible(page);

    await link(page, "scheduler").click();
    await expect(region(page, "Leader").getByRole("definition")).toContainText([first.token, /^\d+ min$/, HOSTILE]);
    await expect(region(page, "Candidates")).toContainText("node-b");
    await expectAccessible(page);

    const dialog = page.getByRole("dialog");
    await button(page, "Force release node-a").click();
    await expect(dialog.getByRole("definition")).toContainText(["node-a", first.token]);
    await expect(dialog).toContainText("node-b is first in the queue.");
    await button(dialog, "Force release").click();
    expect(await locks.holds("scheduler", await second)).toBe(true);
    await expect(region(page, "Leader")).toContainText("2 bytes of binary data");
    await expect(row(page, "Released")).toContainText("node-a");

    // The same owner gets a new grant under the same lease while the dialog is open.
    await button(page, "Force release node-b").click();
    await dialog.getByLabel("Also revoke the lease").check();
    await locks.unlock("scheduler", "node-b");
    await expect(page.getByText("No client holds this lock")).toBeVisible();
    const third = await locks.lock("scheduler", "node-b");
    await button(dialog, "Force release").click();
    await expect(dialog).toContainText("Nothing was released");
    expect(await locks.holds("scheduler", third)).toBe(true);

    await page.goBack();
    await expect(row(page, "scheduler")).toContainText("Exclusive");
    await page.getByRole("searchbox").fill(HOSTILE);
    await expect(page.getByText("No held lock has this prefix")).toBeVisible();
});

test("a running client notices a forced release that also revokes its lease", async ({ page, open, namespace }) => {
    const holder = spawnCli("lock", "nightly", "-n", namespace, "--ttl", "9s", "--timeout", "20s");
    try {
        await open("locks", { lock: "nightly" });
        await page.getByRole("button", { name: "Force release" }).click();
        await page.getByLabel("Also revoke the lease").check();
        await button(page.getByRole("dialog"), "Force release").click();
        await expect(page.getByText("Released token")).toBeVisible();
        await expect.poll(() => holder.exitCode ?? 0).toBeGreaterThan(0);
    } finally {
        holder.kill();
    }
});

test("a reader of one prefix pages through its locks, and cannot release them", async ({ page, open, namespace }) => {
    const locks = await client(namespace);
    await Promise.all(Array.from({ length: 51 }, (_, i) => locks.lock(`jobs/${100 + i}`, "worker")));
    const grant = {
        namespace,
        kind: "ACCESS_KIND_LOCKS",
        actions: ["ACCESS_ACTION_READ"],
        names: { prefix: base64("jobs/") },
    };
    await call("access/change-role", { name: namespace, create: true, add_grants: [grant] });

    await open("locks", {}, { token: await tokenFor(namespace) });
    await button(page, "Next").click();
    await link(page, "jobs/150").click();
    await expect(region(page, "Holder")).toContainText("worker");
    await expect(page.getByRole("button", { name: "Force release" })).toHaveCount(0);
    await locks.unlock("jobs/150", "worker");
    await expect(page.getByText("No client holds this lock")).toBeVisible();

    await page.goBack();
    await page.getByRole("searchbox").fill("other/");
    await link(page, "See why").click();
    await expect(region(page, "Decision")).toContainText("Denied");
    await expect(page.getByRole("table")).toContainText("starting with jobs/");
});

test("the activity tells a forced release from the holder's own", async ({ page, open, namespace }) => {
    const locks = await client(namespace);
    await locks.lock("nightly", "first");
    await locks.unlock("nightly", "first");
    await locks.lock("nightly", "second");
    await open("locks", { lock: "nightly" }, { token: await tokenFor("administrator") });
    await button(page, "Force release second").click();
    await button(page.getByRole("dialog"), "Force release").click();
    await expect(row(page, "Released")).toHaveText([/second.*by force/s, /first.*or stopped waiting/s]);
});
