import { copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { button, cli, expect, expectAccessible, signInWithToken, startCli, test } from "./support/fixtures.js";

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
        await expect(page.getByRole("table", { name: "Links" })).toContainText(/us.*127.0.0.1.*No TLS/s);
        await expectAccessible(page);

        await cli("cluster", "kill", "1", "--dir", join(directory, "us"));
        await expect(copy).toContainText("region us cannot be read");
    } finally {
        await cli("cluster", "destroy", "--yes", "--dir", directory);
        await rm(parent, { recursive: true });
    }
});

/** Starts one node with TLS and access control. The result runs commands as its administrator. */
async function securedRegion(parent, region, port) {
    const directory = join(parent, region);
    const variables = {
        STORE_LOCAL_DIR: directory,
        STORE_CONTEXTS_FILE: join(parent, `${region}.yaml`),
        STORE_ENDPOINTS: undefined,
        STORE_TOKEN: undefined,
    };
    const run = async (line) => {
        const { code, stdout, stderr } = await startCli(line.split(" "), variables).exited;
        expect(code, `${line}: ${stderr}`).toBe(0);
        return stdout;
    };
    await run(`cluster start --secure --nodes 1 --base-port ${port}`);
    const file = join(directory, "node1", "store.yaml");
    const settings = `\ncluster:\n  region: ${region}\n  link-credentials: ${join(parent, "links")}\n`;
    await writeFile(file, (await readFile(file, "utf8")).replace("\ncluster:\n", settings));
    await run("cluster restart 1");
    return run;
}

test.describe("secured regions", () => {
    // Each region has a CA of its own, which the browser does not know.
    test.use({ ignoreHTTPSErrors: true });

    test("a link shows its TLS, and an evacuation does exactly what its dry run showed", async ({ page }) => {
        test.slow();
        const parent = await mkdtemp(join(tmpdir(), "store-regions-"));
        const port = Number(process.env.STORE_TEST_PORT) + 200;
        const credential = join(parent, "links", "us");
        await mkdir(credential, { recursive: true });
        try {
            const us = await securedRegion(parent, "us", port + 100);
            const eu = await securedRegion(parent, "eu", port);
            await us("service register pay 10.2.0.1:80");
            await writeFile(join(credential, "token"), await us("token create link --role administrator"), {
                mode: 0o600,
            });
            await copyFile(join(parent, "us", "certificates", "ca.pem"), join(credential, "ca.pem"));
            await eu(`region add us 127.0.0.1:${port + 100} --credential us`);

            await page.goto(`https://127.0.0.1:${port}/ui/`);
            await signInWithToken(page, (await readFile(join(parent, "eu", "administrator.token"), "utf8")).trim());
            const regions = page.getByRole("region", { name: "Regions" });
            await expect(regions.getByRole("table", { name: "Links" })).toContainText(
                /TLS, credential us.*Nothing is imported/s,
            );

            await eu("region import us --service pay");
            await eu("service register pay 10.1.0.1:80");
            await eu("service policy pay --failover us");
            await expect(regions.getByRole("table", { name: "Copies" })).toContainText("Fresh");
            await expect(regions.getByRole("table", { name: "Failovers" })).toContainText(/pay.*Local.*us/s);
            await button(regions, "Evacuate…").click();
            const dialog = page.getByRole("dialog");
            await expect(dialog).toContainText(/Callers get the instances of other regions.*Sent to us/s);

            await eu("service register cart 10.1.0.2:80");
            await button(dialog, "Evacuate").click();
            await expect(dialog).toContainText("Without a failover policy: default/cart");
            await expect(dialog).toContainText("Nothing was changed");
            expect(await eu("service resolve pay")).toContain("10.1.0.1");

            await button(dialog, "Evacuate").click();
            await expect(dialog).toBeHidden();
            await expect(regions).toContainText(/Without a failover policy: default\/cart.*Sent to us/s);
            await expect(page.getByRole("region", { name: "Cluster health" })).toContainText(
                /still get calls here.*store region status.*store region status/s,
            );
            expect((await eu("service resolve pay")).match(/10\.\d\.0\.1/g)).toEqual(["10.2.0.1"]);
            await expectAccessible(page);

            await button(regions, "End evacuation…").click();
            await expect(dialog.getByRole("table", { name: "Failovers" })).toContainText("Local");
            await button(dialog, "End evacuation").click();
            await expect(regions.getByRole("table", { name: "Failovers" })).toContainText("Local");
        } finally {
            for (const region of ["eu", "us"]) {
                await startCli(["cluster", "destroy", "--yes", "--dir", join(parent, region)]).exited;
            }
            await rm(parent, { recursive: true });
        }
    });
});
