// Sign-in of the console and of `store login` at a real OpenID provider. These tests have a node of their own, because
// the shared cluster would report the provider's absence as a problem.
import { once } from "node:events";
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { createServer, request as forward } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { button, expect, expectAccessible, heading, link, setEditorText, startCli, test } from "./support/fixtures.js";
import { startProvider } from "./support/identity-provider.js";

const [NODE_PORT, PROVIDER_PORT, PROXY_PORT, CALLBACK_PORT] = [60, 66, 67, 68].map(
    (offset) => Number(process.env.STORE_TEST_PORT) + offset,
);
const NODE = `127.0.0.1:${NODE_PORT}`;
const CONSOLE = `http://${NODE}/ui/`;
const PROXIED = `http://ops.test:${PROXY_PORT}/store/ui/`;
const ENTRY = "#/config?ns=shop&entry=web/motd.txt";

let directory, provider, proxy, node, administrator;

/** Starts `store` with the given contexts file, and without the shared cluster's token. */
function store(contexts, ...args) {
    return startCli(args, {
        STORE_CONTEXTS_FILE: join(directory, contexts, "contexts.yaml"),
        STORE_ENDPOINTS: NODE,
        STORE_TOKEN: contexts === "admin" ? administrator : undefined,
        BROWSER: "",
    });
}

async function admin(...args) {
    const result = await store("admin", ...args).exited;
    expect(result.code, result.stderr).toBe(0);
    return result.stdout.trim();
}

async function writeProviders() {
    await writeFile(join(directory, "secret"), "s3cret/+\r\n");
    await writeFile(join(directory, "old-secret"), "outdated\n");
    const common = { issuer: provider.issuer, rules: [{ group: "alice", roles: ["shop"] }] };
    const providers = [
        { name: "corp", "client-id": "public", ...common },
        { name: "web", "client-id": "confidential", "client-secret-file": join(directory, "secret"), ...common },
        {
            name: "outdated",
            "client-id": "confidential",
            "client-secret-file": join(directory, "old-secret"),
            ...common,
        },
    ];
    await writeFile(join(directory, "providers.yaml"), JSON.stringify({ providers }));
}

test.beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), "store-oidc-"));
    provider = await startProvider(PROVIDER_PORT, [
        {
            client_id: "public",
            application_type: "native",
            token_endpoint_auth_method: "none",
            redirect_uris: [CONSOLE, "http://127.0.0.1/callback"],
        },
        {
            client_id: "confidential",
            client_secret: "s3cret/+",
            redirect_uris: [CONSOLE, PROXIED, `http://127.0.0.1:${CALLBACK_PORT}/callback`],
        },
    ]);
    proxy = createServer((request, response) => {
        const { method, headers } = request;
        const upstream = forward(`http://${NODE}${request.url.replace("/store", "")}`, { method, headers }, (reply) =>
            reply.pipe(response.writeHead(reply.statusCode, reply.headers)),
        );
        request.pipe(upstream.on("error", () => response.destroy()));
    });
    await once(proxy.listen(PROXY_PORT, "127.0.0.1"), "listening");
    await writeProviders();
    node = startCli(["server"], {
        STORE_NODE_DATA: join(directory, "data"),
        STORE_CLIENT_LISTEN: NODE,
        STORE_RAFT_LISTEN: `127.0.0.1:${NODE_PORT + 1}`,
        STORE_ACCESS_PROVIDERS: join(directory, "providers.yaml"),
        STORE_HTTP_ALLOWED_HOSTS: "ops.test",
        STORE_AUDIT_FILE: join(directory, "audit.log"),
    });
    const ready = () =>
        fetch(`http://${NODE}/readyz`).then(
            ({ status }) => status,
            () => node.stdout + node.stderr,
        );
    await expect.poll(ready, { timeout: 90_000 }).toBe(200);
    await admin("role", "add", "shop");
    await admin("role", "grant", "shop", "read,write", "--kind", "configuration", "-n", "shop");
    await admin("config", "publish", "web/motd.txt", "hello", "-n", "shop");
    administrator = await admin("token", "create", "admin", "--role", "administrator");
    await admin("access", "mode", "enforce");
});

test.beforeEach(() => void Object.assign(provider, { ttlSeconds: 300, refreshTokens: true, down: false }));

test.afterAll(async () => {
    provider?.stop();
    proxy?.close().closeAllConnections();
    node?.stop();
    await node?.exited;
    await rm(directory, { recursive: true });
});

const dialog = (page) => page.getByRole("dialog", { name: "Sign in to Store" });
const tabToken = (page) => page.evaluate(() => sessionStorage.getItem("store.token /api/v1/"));
const shot = (page, name) => page.screenshot({ path: test.info().outputPath(`${name}.png`) });

async function allow(page, user) {
    await page.getByLabel("Account").fill(user);
    await button(page, "Allow").click();
}

/** Runs `store login`, and completes it in the browser. */
async function login(page, contexts, args, complete = () => allow(page, "alice")) {
    const command = store(contexts, "login", "--oidc", ...args);
    await expect.poll(() => command.stderr).toMatch(/http:\S+\n/);
    await page.context().clearCookies();
    await page.goto(/http:\S+/.exec(command.stderr)[0]);
    await complete();
    await expect(page.getByText("You can close this tab")).toBeVisible();
    return command.exited;
}

test("behind a proxy with a path prefix, sign-in returns to the page, and leaves no code or token behind", async ({
    page,
}) => {
    await page.goto(PROXIED + ENTRY);
    await expect(button(page, "Sign in with web")).toBeVisible();
    await shot(page, "sign-in");
    await expectAccessible(page);
    await button(page, "Sign in with web").click();
    await expect(dialog(page).getByRole("alert")).toContainText("Nothing was sent");
    await page.getByLabel("Allow insecure plaintext").check();
    await button(page, "Sign in with web").click();
    await allow(page, "alice");

    await expect(page.locator("store-editor")).toContainText("hello");
    await expect(page.locator(".account")).toContainText("idp:web:alice");
    await shot(page, "signed-in");
    expect(page.url()).toBe(PROXIED + ENTRY);
    const { entries } = await (await page.context().newCDPSession(page)).send("Page.getNavigationHistory");
    expect(entries.filter(({ url }) => /[?&]code=/.test(url))).toEqual([]);

    await button(page, "Sign out").click();
    await expect(dialog(page)).toBeVisible();
    expect(provider.revoked).toContain(provider.grants.at(-1));
    expect(await page.evaluate(() => Object.keys(sessionStorage))).toEqual(["store.insecure-plaintext /store/api/v1/"]);

    const logs = async () => node.stdout + node.stderr + (await readFile(join(directory, "audit.log"), "utf8"));
    await expect.poll(logs).toContain('"event":"login","principal":"idp:web:alice"');
    const written = await logs();
    expect(provider.issued.filter((secret) => written.includes(secret))).toEqual([]);
});

test("two tabs renew one login, and an edit survives its end", async ({ page, context }) => {
    provider.ttlSeconds = 3;
    await page.goto(`${CONSOLE}${ENTRY}&tab=edit`);
    await button(page, "Sign in with corp").click();
    await allow(page, "alice");
    const editor = page.locator("store-config-edit store-editor");
    await setEditorText(editor, "an edit");
    // The first tab renews the login while the second is still checking the token that it was given.
    await context.route("**/access/who-am-i", async (route) => {
        const given = route.request().headers()["x-store-token"];
        if (given && route.request().frame().page() !== page) await expect.poll(() => tabToken(page)).not.toBe(given);
        await route.continue();
    });
    const [other] = await Promise.all([
        context.waitForEvent("page"),
        link(page, "Configuration").first().click({ button: "middle" }),
    ]);
    await expect(other.locator(".account")).toContainText("idp:corp:alice");
    await context.unrouteAll({ behavior: "wait" });
    for (const tab of [page, other, other]) {
        const before = await tabToken(tab);
        await expect.poll(() => tabToken(tab)).not.toBe(before);
    }
    expect(provider.revoked).not.toContain(provider.grants.at(-1));
    await other.close();

    // The node accepts a token for 30 s after its expiry, so the test spoils the token instead of waiting.
    await provider.endLogin();
    provider.ttlSeconds = 300;
    const old = new Set(provider.issued);
    await page.route("**/api/v1/**", (route) => {
        const headers = route.request().headers();
        return route.continue(
            old.has(headers["x-store-token"]) ? { headers: { ...headers, "x-store-token": "spoiled" } } : {},
        );
    });
    await button(page, "Review and publish").click();
    await expect(dialog(page)).toContainText("login has expired or was revoked");
    await expect(button(page, "Sign in with corp")).toBeVisible();
    await shot(page, "expired");
    const [popup] = await Promise.all([context.waitForEvent("page"), button(page, "Sign in with corp").click()]);
    await allow(popup, "alice");
    await expect(dialog(page)).toBeHidden();
    await expect(editor).toContainText("an edit");
    await expect(button(page, "Publish")).toBeEnabled();
});

test("the console says why a sign-in failed", async ({ page }) => {
    const alert = dialog(page).getByRole("alert");
    await page.goto(`${CONSOLE}?code=foreign&state=foreign`);
    await expect(alert).toContainText("not started in this tab");

    provider.down = true;
    await button(page, "Sign in with corp").click();
    await expect(alert).toContainText("Identity provider corp is not available");
    provider.down = false;

    await button(page, "Sign in with corp").click();
    await button(page, "Deny").click();
    await expect(alert).toContainText("Identity provider corp denied access");
    await shot(page, "denied");

    await button(page, "Sign in with outdated").click();
    await allow(page, "mallory");
    await expect(alert).toContainText("check client-id and client-secret-file");

    await button(page, "Sign in with corp").click();
    await allow(page, "mallory");
    await expect(heading(page, "No access")).toBeVisible();
    await expect(page.getByRole("main")).toContainText("idp:corp:mallory");
    await shot(page, "no-role");

    provider.down = true;
    await button(page, "Sign out").click();
    await expect(dialog(page)).toContainText("the refresh token was not revoked");
    await shot(page, "not-revoked");
});

test("store login signs in, concurrent and long-running commands renew, and logout revokes", async ({ page }) => {
    provider.ttlSeconds = 2;
    expect(await login(page, "alice", ["corp"])).toMatchObject({
        code: 0,
        stdout: "logged in as idp:corp:alice, context default\n",
    });
    expect(page.url()).not.toContain("code=");
    await shot(page, "command-line");
    const saved = (await readdir(join(directory, "alice"))).find((name) => name.startsWith("oidc-login-"));
    expect((await stat(join(directory, "alice", saved))).mode & 0o77).toBe(0);
    const savedToken = () => readFile(join(directory, "alice", saved, "token"), "utf8");

    const watch = store("alice", "config", "watch", "web/motd.txt", "-n", "shop");
    try {
        await expect.poll(() => watch.stdout + watch.stderr).toContain("hello");
        const before = await savedToken();
        await expect.poll(savedToken).not.toBe(before);
        const results = await Promise.all(
            [1, 2, 3].map(() => store("alice", "config", "get", "web/motd.txt", "-n", "shop").exited),
        );
        expect(results).toMatchObject([{ code: 0 }, { code: 0 }, { code: 0 }]);
    } finally {
        watch.stop();
        await watch.exited;
    }
    expect(provider.revoked).not.toContain(provider.grants.at(-1));

    const whoami = async () => (await store("alice", "whoami").exited).stderr;
    provider.down = true;
    await expect.poll(whoami).toContain("identity provider corp is not available");
    provider.down = false;
    expect(await whoami()).toBe("");

    expect(await store("alice", "logout").exited).toMatchObject({ code: 0, stderr: "" });
    expect(provider.revoked).toContain(provider.grants.at(-1));
    expect(await readdir(join(directory, "alice"))).toEqual(["contexts.yaml"]);
});

test("store login says why it failed, and when a login has no role or has expired", async ({ page }) => {
    const failure = (code, text) => ({ code, stderr: expect.stringContaining(text) });
    expect(await store("bob", "login", "--oidc").exited).toMatchObject(failure(2, "one of corp, web, outdated"));
    expect(await login(page, "bob", ["corp"], () => button(page, "Deny").click())).toMatchObject(
        failure(7, "denied access"),
    );

    Object.assign(provider, { ttlSeconds: 2, refreshTokens: false });
    const fixedPort = ["web", "--redirect-port", String(CALLBACK_PORT)];
    expect(await login(page, "bob", fixedPort, () => allow(page, "bob"))).toMatchObject(
        failure(0, "idp:web:bob has no role"),
    );
    await expect.poll(() => store("bob", "whoami").exited).toMatchObject(failure(7, "your login with web has expired"));
});
