// These tests provoke the browser's refusals, so they do not use the `page` fixture that fails on them.
import { once } from "node:events";
import { createServer, request as httpRequest } from "node:http";
import { expect, test as base } from "@playwright/test";
import { base64, call, endpoint, heading, link, put, text } from "./support/fixtures.js";

const KEY = "other-sites";
const WRITE = JSON.stringify({ put: { key: base64(KEY), value: base64("changed") } });
const READ = JSON.stringify({ key: base64(KEY) });
const stored = async () => text((await call("kv/get", { key: base64(KEY) }, { token: "" })).entry.value);

/** The client port and the HTTP port of node 1. */
const nodePorts = () => [0, 2].map((offset) => Number(process.env.STORE_TEST_PORT) + offset);

/** Reads and writes through the JSON API, and through the etcd and Consul APIs, which share its ports. */
const REQUESTS = [
    ["/api/v1/kv/get", { method: "POST", body: READ, headers: { "content-type": "application/json" } }],
    ["/api/v1/kv/put", { method: "POST", body: WRITE, headers: { "content-type": "application/json" } }],
    ["/api/v1/kv/put", { method: "POST", body: WRITE }],
    ["/v3/kv/put", { method: "POST", body: JSON.stringify(JSON.parse(WRITE).put) }],
    [`/v1/kv/${KEY}?raw`, { method: "GET" }],
    [`/v1/kv/${KEY}`, { method: "PUT", body: "changed" }],
];

/** Sends the requests from the page, and returns each status, or "blocked" if the browser hides the response. */
function sendAll(page, origin) {
    return page.evaluate(
        (requests) =>
            Promise.all(
                requests.map(([url, init]) =>
                    fetch(url, init).then(
                        (response) => response.status,
                        () => "blocked",
                    ),
                ),
            ),
        REQUESTS.map(([path, init]) => [origin + path, init]),
    );
}

const test = base.extend({
    /**
     * Another site on loopback. After `reboundTo` is set, its requests reach that port of the node unchanged, as they
     * would if the site's name had begun to resolve to the node.
     */
    // eslint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern
    site: async ({}, use) => {
        const site = { port: 0, reboundTo: 0, paths: [] };
        const server = createServer((request, response) => {
            const { method, url: path, headers } = request;
            site.paths.push(path);
            if (!site.reboundTo) return response.setHeader("content-type", "text/html").end("<h1>Another site</h1>");
            const options = { host: "127.0.0.1", port: site.reboundTo, method, path, headers, agent: false };
            const forwarded = httpRequest(options, (reply) =>
                reply.pipe(response.writeHead(reply.statusCode, reply.headers)),
            );
            request.pipe(forwarded.on("error", () => response.destroy()));
        });
        await once(server.listen(0, "127.0.0.1"), "listening");
        site.port = server.address().port;
        await use(site);
        server.close().closeAllConnections();
    },
});

test.beforeAll(() => call("access/set-access-mode", { mode: "ACCESS_MODE_OFF" }));
test.afterAll(() => call("access/set-access-mode", { mode: "ACCESS_MODE_ENFORCE", keep_unchecked_routes: true }));
test.beforeEach(() => put("default", KEY, "private"));

test("a page of another site or port cannot read, change or frame an open cluster, but can link to it", async ({
    page,
    site,
}) => {
    for (const host of ["127.0.0.1", "other.test"]) {
        await page.goto(`http://${host}:${site.port}/`);
        for (const port of nodePorts()) {
            expect(await sendAll(page, `http://127.0.0.1:${port}`)).toEqual(REQUESTS.map(() => "blocked"));
        }
    }
    const node = `http://${endpoint()}`;
    await page.setContent(`<iframe src="${node}/ui/"></iframe>
        <form method="post" enctype="text/plain" action="${node}/api/v1/kv/put"><button>Send</button></form>`);
    expect(page.frames()[1].url()).toMatch(/^chrome-error:/);
    await page.getByRole("button").click();
    await expect(page.locator("body")).toContainText("PERMISSION_DENIED");
    expect(await stored()).toBe("private");

    await page.goto(`http://other.test:${site.port}/`);
    await page.setContent(`<a href="${node}/ui/#/keys?q=${KEY}">Console</a>`);
    await link(page, "Console").click();
    await expect(page.getByRole("row", { name: KEY })).toContainText("private");
});

test("a page whose host name is rebound to an open cluster cannot read or change it", async ({ page, site }) => {
    await page.goto(`http://rebound.test:${site.port}/`);
    for (const port of nodePorts()) {
        site.reboundTo = port;
        expect(await sendAll(page, "")).toEqual(REQUESTS.map(() => 403));
    }
    expect(await stored()).toBe("private");

    // The same requests succeed under an address that the node accepts.
    await page.goto(`http://127.0.0.1:${site.port}/ui/#/no-view`);
    expect((await sendAll(page, "")).slice(0, 2)).toEqual([200, 200]);
    expect(await stored()).toBe("changed");
});

test("the content security policy blocks markup, inline styles and everything from outside", async ({ page, site }) => {
    const response = await page.goto(`http://${endpoint()}/ui/#/events`);
    expect(response.headers()["content-security-policy"]).toMatch(
        /^default-src 'none'; script-src 'self' 'sha256-\S+';/,
    );
    await expect(heading(page, "Events")).toBeVisible();

    await page.evaluate((url) => {
        window.violated = [];
        addEventListener("securitypolicyviolation", (event) => window.violated.push(event.effectiveDirective));
        const add = (tag, properties) => document.body.append(Object.assign(document.createElement(tag), properties));
        const attempts = [
            () => add("div", { innerHTML: "<b>markup</b>" }),
            () => add("img", { src: url }),
            () => add("link", { rel: "stylesheet", href: url }),
            () => document.body.setAttribute("style", "color: red"),
            () => fetch(url),
            () => import(url),
        ];
        return Promise.allSettled(attempts.map(async (attempt) => attempt())).then(() => {});
    }, `http://other.test:${site.port}/file`);
    await expect
        .poll(() => page.evaluate(() => [...new Set(window.violated)].sort()))
        .toEqual([
            "connect-src",
            "img-src",
            "require-trusted-types-for",
            "script-src-elem",
            "style-src-attr",
            "style-src-elem",
        ]);
    expect(site.paths).toEqual([]);
});
