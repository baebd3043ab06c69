import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
    button,
    call,
    cli,
    endpoint,
    expect,
    expectAccessible,
    heading,
    link,
    put,
    signInWithToken,
    test as base,
} from "./support/fixtures.js";

const guide = await readFile(new URL("../../docs/guides/console.md", import.meta.url), "utf8");

/** Restarts the node behind the proxy with the setting from the guide. */
async function allowHost(host) {
    const file = join(process.env.STORE_LOCAL_DIR, "node2", "store.yaml");
    const settings = await readFile(file, "utf8");
    await writeFile(file, settings + /```yaml\n(http:.*?)```/s.exec(guide)[1].replace("ops.example.com", host));
    await cli("cluster", "restart", "2").finally(() => writeFile(file, settings));
}

const test = base.extend({
    /**
     * The port of an nginx with the guide's `location` block. A copy at /small/ has nginx's default size limit. A copy at
     * /private/ has its own users, and redirects a browser with the cookie `expired`.
     */
    proxyPort: async ({ request }, use) => {
        const location = /```nginx\n(.*?)```/s.exec(guide)[1].replace("127.0.0.1:7400", endpoint(2));
        const port = Number(process.env.STORE_TEST_PORT) + 9;
        const directory = await mkdtemp(join(tmpdir(), "store-nginx-"));
        const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
            (name) => `${name}_temp_path ${name};`,
        );
        await writeFile(join(directory, "users"), "ops:{PLAIN}proxy-password\n");
        const login = "auth_basic ops; auth_basic_user_file users; if ($cookie_expired) { return 302 /login; }";
        await writeFile(
            join(directory, "nginx.conf"),
            `daemon off; master_process off; pid nginx.pid; events {}
            http {
                access_log off; ${temporary.join(" ")}
                server {
                    listen 127.0.0.1:${port};
                    ${location}
                    ${location.replace("/store/", "/small/").replace(/client_max_body_size.*/, "")}
                    ${location.replace("/store/ {", `/private/ { ${login}`)}
                }
            }`,
        );
        const env = { PATH: `${process.env.PATH}:/usr/sbin` };
        const nginx = spawn("nginx", ["-p", directory, "-c", "nginx.conf", "-e", "stderr"], { env, stdio: "inherit" });
        const exited = once(nginx, "exit");
        try {
            await expect(() => request.get(`http://127.0.0.1:${port}/store/ui/`)).toPass({ timeout: 20_000 });
            await use(port);
        } finally {
            nginx.kill();
            await exited;
            await rm(directory, { recursive: true });
        }
    },
});

const LARGEST_VALUE = `${"x".repeat(63)}\n`.repeat(16384);

async function editAndSave(page) {
    await expect(button(page, "Save")).toBeVisible();
    await page.locator("store-editor").getByRole("textbox").press("Delete");
    await button(page, "Save").click();
}

test("the console works behind nginx under a path prefix, with live streams and the largest value", async ({
    page,
    namespace,
    proxyPort,
}) => {
    await allowHost("ops.test");
    const root = `http://ops.test:${proxyPort}/store`;
    const outside = [];
    page.on("request", (request) => request.url().startsWith(root) || outside.push(request.url()));
    await page.goto(`${root}#/?ns=${namespace}`);
    await expect(page.getByText("This connection is not encrypted")).toBeVisible();
    await page.getByLabel("Allow insecure plaintext").check();
    await signInWithToken(page, process.env.STORE_TOKEN);
    await expect(heading(page, "Nothing has changed recently")).toBeVisible();

    await put(namespace, "large", LARGEST_VALUE);
    await link(page, "large").click();
    await link(page, "Edit").click();
    await editAndSave(page);
    await expect(page.getByRole("region", { name: "Metadata" })).toContainText(/Version\s*2/);
    await expectAccessible(page);
    expect(outside).toEqual([]);
});

test("a proxy with an unlisted name or a low size limit gets an error that says what to change", async ({
    page,
    namespace,
    proxyPort,
}) => {
    await page.goto(`http://unlisted.test:${proxyPort}/store/`);
    await expect(page.locator("body")).toContainText("http.allowed-hosts");

    await put(namespace, "large", LARGEST_VALUE);
    await page.goto(`http://127.0.0.1:${proxyPort}/small/ui/#/keys?ns=${namespace}&key=large&edit=true`);
    await signInWithToken(page, process.env.STORE_TOKEN);
    await editAndSave(page);
    await expect(page.getByRole("alert")).toContainText("A reverse proxy refused the request as too large");
});

test.describe(() => {
    test.use({ httpCredentials: { username: "ops", password: "proxy-password" } });

    test("a proxy with its own users passes the sign-in, and its expired login is reported", async ({
        page,
        context,
        namespace,
        proxyPort,
    }) => {
        await call("access/change-user", {
            name: namespace,
            create: true,
            password: "store-password",
            add_roles: ["reader"],
        });
        await put(namespace, "greeting", "hello");
        const url = `http://127.0.0.1:${proxyPort}/private/`;
        await page.goto(`${url}#/keys?ns=${namespace}`);
        await page.getByLabel("User").fill(namespace);
        await expect(page.getByText("Your login has expired")).toBeHidden();
        await page.getByLabel("Password").fill("store-password");
        await page.keyboard.press("Enter");
        await expect(link(page, "greeting")).toBeVisible();

        await page.evaluate(() => sessionStorage.setItem("store.token /private/api/v1/", "revoked"));
        await page.reload();
        await page.getByLabel("User").fill(namespace);
        await page.getByLabel("Password").fill("store-password");
        await page.keyboard.press("Enter");
        await expect(link(page, "greeting")).toBeVisible();

        await context.addCookies([{ name: "expired", value: "1", url: `${url}api/` }]);
        await link(page, "greeting").click();
        await expect(link(page, "Sign in to the proxy in a new tab")).toBeVisible();
        await context.clearCookies();
        await expect(page.locator("store-editor")).toContainText("hello");
        await expect(page.getByText("reverse proxy")).toBeHidden();
    });
});
