import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { cli, expect, expectAccessible, test } from "./support/fixtures.js";

test("the overview shows the age of each copy, a failover, and a source that is down", async ({ page }) => {
    test.slow();
    const parent = await mkdtemp(join(tmpdir(), "store-regions-"));
    const directory = join(parent, "regions");
    const port = Number(process.env.STORE_TEST_PORT) + 200;
    const [eu, us] = [port, port + 100].map((own) => async (method, request) => {
        const options = { method: "POST", headers: { "content-type": "application/json" } };
        const response = await fetch(`http://127.0.0.1:${own}/api/v1/${method}`, {
            ...options,
            body: JSON.stringify(request),
        });
        expect(response.ok, await response.text()).toBe(true);
    });
    try {
        await cli("cluster", "start", "--regions", "eu,us", "--dir", directory, "--base-port", String(port));
        await us("discovery/register", { instance: { service: "pay", node: "a", id: "1", address: "10.2.0.1" } });
        await eu("regions/import", { region: "us", selection: { services: ["pay*"] } });
        await eu("discovery/set-policy", { service: "pay", policy: { failover: ["us"] } });

        await page.goto(`http://127.0.0.1:${port}/ui/`);
        const copy = page.getByRole("table", { name: "Copies" }).locator("tbody tr");
        await expect(copy).toContainText(/us.*Services: pay\*.*Fresh.*\d/s);
        await expect(page.getByRole("table", { name: "Failovers" })).toContainText("Sent to us");
        await expect(page.getByRole("list", { name: "Recent changes" })).toContainText("Callers moved: failover to us");
        await expectAccessible(page);

        await cli("cluster", "kill", "1", "--dir", join(directory, "us"));
        await expect(copy).toContainText("region us cannot be read");
    } finally {
        await cli("cluster", "destroy", "--yes", "--dir", directory);
        await rm(parent, { recursive: true });
    }
});
