// Photographs every view with the demo's data: wide, dark and narrow in target/screenshots for review, and a few of them
// in docs/images. SHOTS, a regular expression, selects pictures by name.
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { base64, button, call, expect, link, spawnCli, test, text, setEditorText } from "../test/support/fixtures.js";

const FEES = "payments/fees.yaml";
const PROCESSOR = "payments/processor.json";

/** `docs` names the variant that the manual shows. The overview comes last, so that its charts have the most data. */
const SHOTS = [
    { name: "services", view: "services" },
    { name: "hosts", view: "services", params: { tab: "hosts" } },
    { name: "service", view: "services", params: { service: "payments" } },
    { name: "traffic", view: "services", params: { service: "payments", tab: "traffic" }, docs: "wide" },
    {
        name: "instance",
        view: "services",
        params: { service: "inventory" },
        prepare: (page) => link(page, "inventory-2").click(),
    },
    { name: "explain", view: "services", params: { service: "payments", tab: "explain" } },
    { name: "authorization", view: "services", params: { service: "payments", tab: "authorization" } },
    { name: "gateway", view: "services", params: { gateway: "edge" } },
    { name: "gateways", view: "services", params: { tab: "gateways" } },
    { name: "proxies", view: "services", params: { tab: "proxies" } },
    { name: "config", view: "config" },
    { name: "config-search", view: "config", params: { find: "timeout" } },
    { name: "config-entry", view: "config", params: { entry: FEES } },
    { name: "config-history", view: "config", params: { entry: FEES, tab: "history" } },
    { name: "config-rollout", view: "config", params: { entry: PROCESSOR, tab: "rollout" } },
    { name: "config-edit", view: "config", params: { entry: FEES, tab: "edit" } },
    { name: "publish", view: "config", params: { entry: FEES, tab: "edit" }, prepare: reviewEdit, docs: "wide" },
    { name: "keys", view: "keys", prepare: expandTree, docs: "dark" },
    { name: "key", view: "keys", params: { key: "catalog/products/sku-1001" } },
    { name: "key-history", view: "keys", params: { key: "inventory/stock/north/sku-1001", tab: "history" } },
    { name: "leases", view: "keys", params: { tab: "leases" } },
    { name: "locks", view: "locks" },
    { name: "lock", view: "locks", params: { lock: "payments/settlement" } },
    { name: "events", view: "events" },
    ...["users", "roles", "tokens", "quotas", "check", "me"].map((tab) => ({
        name: `access-${tab}`,
        view: "access",
        params: { tab },
    })),
    { name: "empty", view: "config", params: { ns: "unused" } },
    { name: "sign-in", view: "", token: "" },
    { name: "overview", view: "", params: { minutes: 2 }, prepare: awaitCharts, docs: "wide" },
];

const VARIANTS = {
    wide: { width: 1360, height: 884, colorScheme: "light" },
    dark: { width: 1360, height: 884, colorScheme: "dark" },
    narrow: { width: 390, height: 800, colorScheme: "light" },
};

/** The period of the charts, and half a minute for the nodes to warm up. */
const CHART_DATA_MS = 150_000;

const file = (path) => fileURLToPath(new URL(path, import.meta.url));

async function reviewEdit(page) {
    const [group, name] = FEES.split("/");
    const content = text((await call("config/get", { key: { group, name } })).entry.content);
    await setEditorText(
        page.locator("store-editor"),
        content.replace("percent: 2.5", "percent: 1.9").replace("500000", "750000"),
    );
    await button(page, "Review and publish").click();
    await page.getByLabel("Reason").fill("Apply the new wallet contract");
}

async function expandTree(page) {
    for (const name of ["cart/", "sessions/", "catalog/", "products/", "payments/"])
        await button(page, `Contents of ${name}`).click();
}

async function awaitCharts(page) {
    await sleep(Math.max(0, CHART_DATA_MS - performance.now()));
    await expect(page.locator("store-chart canvas")).toHaveCount(3);
}

/** Reads a key from a node at a varying rate, so that the charts have something to show. */
async function sendReads(node, signal) {
    while (!signal.aborted) {
        await call("kv/get", { key: base64("storefront/maintenance") }, { node });
        await sleep(1000 / (2 + 2 * node + 2 * Math.sin(Date.now() / 12_000 + node)));
    }
}

async function photograph(page, { name, docs }) {
    await page.mouse.move(0, 0);
    const fullPage = (await page.locator("dialog").count()) === 0;
    for (const [variant, { colorScheme, ...size }] of Object.entries(VARIANTS)) {
        await page.setViewportSize(size);
        await page.emulateMedia({ colorScheme });
        await expect(page.locator("html")).toHaveCSS("color-scheme", colorScheme);
        await expect(page.locator("[aria-busy=true], store-editor:not(:defined)")).toHaveCount(0);
        await page.screenshot({ path: file(`../target/screenshots/${name}-${variant}.png`), fullPage });
        if (variant === docs) await page.screenshot({ path: file(`../../docs/images/console-${name}.png`) });
    }
}

test("screenshots", async ({ page, open }) => {
    const demo = spawnCli("demo", "fill", "--stay", "--timeout", "60s");
    const done = new AbortController();
    const readers = [1, 2, 3].map((node) => sendReads(node, done.signal));
    try {
        const [output] = await Promise.race([once(demo.stdout, "data"), once(demo, "exit")]);
        expect(String(output)).toContain("Filled");
        for (const shot of SHOTS.filter(({ name }) => name.match(process.env.SHOTS))) {
            await page.setViewportSize(VARIANTS.wide);
            await open(shot.view, { ns: "default", ...shot.params }, { token: shot.token });
            await page.locator("h1, dialog").first().waitFor();
            await shot.prepare?.(page);
            await photograph(page, shot);
        }
    } finally {
        done.abort();
        demo.kill();
        await Promise.all(readers);
    }
});
