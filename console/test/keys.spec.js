import {
    base64,
    button,
    call,
    consulPut,
    expect,
    expectAccessible,
    HOSTILE,
    link,
    setEditorText,
    test,
    text,
    tokenFor,
} from "./support/fixtures.js";
import { seededRandom } from "./support/random.js";
import { zooKeeperSession } from "./support/zookeeper.js";

/** Reads and writes the keys of a namespace behind the page's back. */
function store(namespace) {
    return {
        put: (key, value = "", more = {}) =>
            call("kv/put", { namespace, put: { key: base64(key), value: base64(value), ...more } }),
        putAll: (keys) =>
            call("kv/txn", { namespace, txn: { then: keys.map((key) => ({ put: { key: base64(key) } })) } }),
        get: async (key) => (await call("kv/get", { namespace, key: base64(key) })).entry,
        grant: async () => (await call("lease/grant", { namespace, ttl_ms: "3600000" })).lease_id,
    };
}

const editor = (page) => page.locator("store-editor");

test("keys are browsed, searched and deleted by prefix, and the list stays live", async ({ page, open, namespace }) => {
    const kv = store(namespace);
    await open("keys");
    await expect(page.getByRole("heading", { name: "No keys yet" })).toBeVisible();
    await kv.putAll(["app/db/Primary-host", "app/name", ...Array.from({ length: 60 }, (_, i) => `jobs/${100 + i}`)]);

    await button(page, "Contents of app/").click();
    await button(page, "Contents of db/").click();
    await expect(link(page, "Primary-host")).toBeVisible();
    await expectAccessible(page);

    await button(page, "Flat").click();
    await button(page, "Next").click();
    await expect(link(page, "jobs/159")).toBeVisible();
    await button(page, "Previous").click();
    await expect(link(page, "app/name")).toBeVisible();
    await page.getByRole("searchbox").fill("b/prim");
    await expect(page.getByText("1 match in 62 keys")).toBeVisible();
    await link(page, "app/db/Primary-host").click();
    await link(page, "app/").click();

    await button(page, "Delete prefix").click();
    const dialog = page.getByRole("dialog");
    await expect(dialog).toContainText("2 keys");
    await kv.put("app/late");
    await button(dialog, "Delete keys").click();
    await expect(dialog).toContainText("Nothing was changed");
    await expect(dialog).toContainText("3 keys");
    await button(dialog, "Delete keys").click();
    await expect(page.getByText("60 keys")).toBeVisible();
    expect(await kv.get("app/name")).toBeUndefined();
});

test("an edit that conflicts loses neither value, and the history restores a deleted key", async ({
    page,
    open,
    namespace,
}) => {
    const kv = store(namespace);
    await open("keys", { create: true });
    await page.getByLabel("Name", { exact: true }).fill(HOSTILE);
    await setEditorText(editor(page), HOSTILE);
    await button(page, "Create key").click();
    await expect(page.getByRole("heading", { name: HOSTILE })).toBeVisible();

    await link(page, "Edit").click();
    await expect(button(page, "Save")).toBeVisible();
    await setEditorText(editor(page), "mine");
    const lease = await kv.grant();
    const theirs = (await kv.put(HOSTILE, "theirs", { lease_id: lease })).header.revision;
    await button(page, "Save").click();
    await expect(page.getByRole("group", { name: "Their change" })).toContainText("theirs");
    await expect(editor(page).getByRole("textbox")).toHaveText("mine");
    expect(text((await kv.get(HOSTILE)).value)).toBe("theirs");
    await expectAccessible(page);
    await button(page, "Overwrite with my value").click();
    await expect(page.getByRole("region", { name: "Value" })).toContainText("mine");
    await button(page, "Delete").click();
    expect(await kv.get(HOSTILE)).toMatchObject({ value: base64("mine"), lease_id: lease });
    await button(page, "Delete key").click();
    await expect(page.getByRole("heading", { name: "This key does not exist" })).toBeVisible();

    await link(page, "History").click();
    const changes = page.getByRole("navigation", { name: "Changes" }).getByRole("link");
    await expect(changes).toHaveText([/deleted\s+token:admin/, /token:admin/, /token:admin/, /created/]);
    await changes.nth(2).click();
    await expect(page.getByRole("group", { name: new RegExp(`to ${theirs}$`) })).toContainText(HOSTILE);
    await expectAccessible(page);
    await button(page, "Restore").click();
    await button(page, "Restore value").click();
    await expect(changes.first()).toContainText("current");
    expect(await kv.get(HOSTILE)).toMatchObject({ value: base64("theirs"), lease_id: "0" });
});

test("any bytes work as a key, also in the URL, and values keep their bytes", async ({ page, open, namespace }) => {
    const kv = store(namespace);
    const names = ["/", "/a//../%2F#?&+ ", "a\0\n\\x41\xc3\xa9\xed\xa0\x80", "\xff".repeat(4096)];
    const keys = names.map((name) => Buffer.from(name, "latin1"));
    for (const [i, key] of keys.entries()) await kv.put(key, `value ${i}`);
    await open("keys", { mode: "flat" });
    for (const i of keys.keys()) {
        await page.getByRole("table").getByRole("link").nth(i).click();
        await expect(editor(page)).toContainText(`value ${i}`);
        if (i < keys.length - 1) await page.goBack();
    }
    await page.reload();
    await expect(editor(page)).toContainText("value 3");

    await kv.put(keys[3], '{"id":12345678901234567890}');
    await expect(editor(page)).toContainText('"id": 12345678901234567890');
    await kv.put(keys[3], Buffer.alloc(1024 * 1024, 0xfe));
    await expect(editor(page)).toContainText("000000  fe fe");
    await link(page, "Edit").click();
    await expect(button(page, "Save")).toBeVisible();
    await editor(page).getByRole("textbox").press("Delete");
    await button(page, "Save").click();
    await expect(page.getByRole("alert")).toContainText("odd");
    await editor(page).getByRole("textbox").press("0");
    await button(page, "Save").click();
    await expect(editor(page)).toContainText("000000  0e fe");
    const saved = Buffer.from((await kv.get(keys[3])).value, "base64");
    expect(saved.equals(Buffer.alloc(1024 * 1024, 0xfe).fill(0x0e, 0, 1))).toBe(true);
});

test("a lease is granted, gets keys, and is revoked with them", async ({ page, open, namespace }) => {
    const kv = store(namespace);
    await kv.putAll(["a", "b"]);
    await open("keys", { tab: "leases" });
    await button(page, "Grant lease").click();
    await button(page, "Grant").click();
    await button(page, "Attach key").click();
    await page.getByLabel("Key", { exact: true }).fill("a");
    await button(page, "Attach").click();
    await link(page, "a").click();
    const lease = (await kv.get("a")).lease_id;

    await button(page, "Change lease").click();
    await page.getByLabel("No lease").check();
    await button(page, "Apply").click();
    await button(page, "Attach lease").click();
    await page.getByLabel("An existing lease").check();
    await page.getByLabel("Lease ID").fill(lease);
    await button(page, "Apply").click();
    await link(page, lease).click();
    await button(page, "Renew").click();
    await expect(page.getByText("Renewed for 10 min")).toBeVisible();
    await link(page, "Leases").click();
    await expect(page.getByRole("row", { name: lease })).toContainText("10 min");

    await link(page, lease).click();
    await button(page, "Revoke").click();
    await expect(page.getByRole("dialog")).toContainText("deletes 1 key");
    await expectAccessible(page);
    await button(page, "Revoke lease").click();
    await expect(page.getByRole("heading", { name: "No leases" })).toBeVisible();
    expect([await kv.get("a"), await kv.get("b")].map(Boolean)).toEqual([false, true]);
});

test("a reader of one prefix sees only its names, and is offered no change", async ({ page, open, namespace }) => {
    const kv = store(namespace);
    const lease = await kv.grant();
    await kv.putAll(["team-a/db", "team-b/db"]);
    await kv.put("team-a/db", "new", { lease_id: lease });
    const grant = {
        kind: "ACCESS_KIND_KEYS",
        actions: ["ACCESS_ACTION_READ"],
        namespace,
        names: { prefix: base64("team-a/") },
    };
    await call("access/change-role", { name: namespace, create: true, add_grants: [grant] });
    const changes = page
        .locator("main :is(a, button)")
        .filter({ hasText: /New key|Edit|Delete|Attach|Change lease|Restore|Revoke|Renew/ });

    await open("keys", {}, { token: await tokenFor(namespace) });
    await expect(page.getByRole("table").getByRole("link")).toHaveText(["team-a/"]);
    await link(page, "team-a/").click();
    await expect(page.getByText("1 key")).toBeVisible();
    await expect(changes).toHaveCount(0);
    await link(page, "db").click();
    await expect(editor(page)).toContainText("new");
    await expect(changes).toHaveCount(0);
    await expectAccessible(page);
    await link(page, "History").click();
    await page.getByRole("link", { name: "created" }).click();
    await expect(page.getByText("The oldest known value")).toBeVisible();
    await expect(changes).toHaveCount(0);
    await link(page, "Value").click();
    await link(page, lease).click();
    await expect(link(page, "team-a/db")).toBeVisible();
    await expect(changes).toHaveCount(0);
});

test("pasted text keeps its bytes, and line endings are shown and switched", async ({ page, open, namespace }) => {
    const kv = store(namespace);
    await kv.put("run.sh", "#!/bin/sh\r\necho old\r\n");
    await open("keys", { key: "run.sh" });
    await expect(page.getByText("CRLF line endings")).toBeVisible();
    await link(page, "Edit").click();
    const endings = page.getByLabel("Line endings");
    await expect(endings).toHaveValue("CRLF");
    await setEditorText(editor(page), "#!/bin/sh\necho new\n");
    await expect(endings).toHaveValue("LF");
    await page.keyboard.press("ControlOrMeta+z");
    await expect(endings).toHaveValue("CRLF");

    const random = seededRandom();
    const parts = ["a", " ", "\t", "\n", "\r\n", "\r\n", "\r", "\u00a0", "\ufeff", "\u2028", "😀", "}"];
    const texts = Array.from({ length: 100 }, () =>
        Array.from({ length: 1 + random(6) }, () => parts[random(parts.length)]).join(""),
    );
    const pasteEach = (box, all) =>
        all.map((pasted) => {
            const modifier = /Mac/.test(navigator.platform) ? "metaKey" : "ctrlKey";
            box.dispatchEvent(new KeyboardEvent("keydown", { key: "a", [modifier]: true }));
            const clipboardData = new DataTransfer();
            clipboardData.setData("text/plain", pasted);
            box.dispatchEvent(new ClipboardEvent("paste", { clipboardData }));
            return box.getRootNode().host.value;
        });
    expect(await editor(page).getByRole("textbox").evaluate(pasteEach, texts)).toEqual(texts);

    await setEditorText(editor(page), "a\n");
    await page.keyboard.insertText("b\r\nc");
    await expect(editor(page)).toContainText("The pasted lines were converted to LF");
    await endings.selectOption("CRLF");
    await button(page, "Save").click();
    await expect(page.getByText("Saved run.sh")).toBeVisible();
    expect(text((await kv.get("run.sh")).value)).toBe("a\r\nb\r\nc");
});

test("Consul's and etcd's locks are shown, and a deletion says what it affects", async ({ page, open, namespace }) => {
    const kv = store(namespace);
    const dialog = page.getByRole("dialog");
    const session = JSON.parse(await consulPut(namespace, "session/create", "{}")).ID;
    await consulPut(namespace, `kv/pg/leader?acquire=${session}&flags=42`, "db-1");
    for (const lease_id of [await kv.grant(), await kv.grant()])
        await kv.put(`pg/job/${BigInt(lease_id).toString(16)}`, "", { lease_id });
    await open("locks", { tab: "keys" });
    await expect(page.locator("tbody tr")).toHaveText([/pg\/job\s+etcd\s+\d+\s+1/, /pg\/leader\s+Consul/]);
    await link(page, "pg/leader").click();
    await expect(page.locator(".facts")).toContainText(new RegExp(`${session}.*Consul flags\\s*42`, "s"));

    await link(page, "pg/").click();
    await expect(page.getByRole("table").getByRole("link")).toHaveText(["job/", "leader"]);
    await expect(page.getByText("3 keys")).toBeVisible();
    await button(page, "Delete prefix").click();
    await expect(dialog).toContainText(/3 keys.*breaks 2 locks/s);
    await button(dialog, "Cancel").click();

    await link(page, "leader").click();
    await button(page, "Delete").click();
    await expect(dialog).toContainText(/breaks 1 lock.*for up to 60 min/s);
    await kv.put("pg/leader", "db-2");
    await button(dialog, "Delete key").click();
    await expect(dialog).toContainText(/db-2.*Nothing was changed/s);
    await button(dialog, "Delete key").click();
    await expect(dialog).toBeHidden();
    expect((await call("kv/list", { namespace, prefix: base64("pg/leader") })).keys).toEqual([]);
});

test("a revocation deletes nothing that its dialog has not listed", async ({ page, open, namespace }) => {
    const kv = store(namespace);
    const lease_id = await kv.grant();
    await kv.put("first", "", { lease_id });
    await open("keys", { lease: lease_id });
    await button(page, "Revoke").click();
    const dialog = page.getByRole("dialog");
    await expect(dialog).toContainText("deletes 1 key");

    await call("locks/lock", { namespace, name: "nightly", owner: "worker", lease_id });
    await button(dialog, "Revoke lease").click();
    await expect(dialog).toContainText(/1 lock.*nightly.*confirm again/s);

    // This key arrives after the last dry run, so only the node can notice it.
    await page.route("**/lease/revoke", (route) => kv.put("late", "", { lease_id }).then(() => route.continue()), {
        times: 1,
    });
    await button(dialog, "Revoke lease").click();
    await expect(dialog).toContainText(/deletes 2 keys.*late.*confirm again/s);
    expect(await kv.get("late")).toBeDefined();
    await button(dialog, "Revoke lease").click();
    await expect(dialog).toBeHidden();
    expect(await kv.get("late")).toBeUndefined();
});

test("the revocation of a ZooKeeper session names its ephemeral znodes", async ({ page, open, namespace }) => {
    const session = await zooKeeperSession();
    const paths = ["a", "b"].map((name) => `/${namespace}-${name}`);
    for (const path of paths) await session.create(path, "", { ephemeral: true });
    await open("keys", { ns: "default", lease: String(session.id) });
    await button(page, "Revoke").click();
    await expect(page.getByRole("dialog")).toContainText(/deletes 2 ephemeral znodes.*ends 1 ZooKeeper session/s);
    await expect(page.getByRole("dialog").getByRole("listitem")).toContainText(paths);
    await session.close();
    await button(page, "Revoke lease").click();
    await expect(page.getByRole("dialog").getByRole("alert")).toHaveText(/This lease does not exist/);
});

test("a draft survives a reload, and a new key in another directory starts empty", async ({
    page,
    open,
    namespace,
}) => {
    const kv = store(namespace);
    const go = (query) => page.evaluate((hash) => (location.hash = hash), `#/keys?ns=${namespace}&${query}`);
    await kv.put("motd", "old");
    await open("keys", { key: "motd", edit: true });
    await expect(button(page, "Save")).toBeVisible();
    await setEditorText(editor(page), "unsaved");
    await go("create=true&prefix=aaa/");
    await page.getByLabel("Name", { exact: true }).fill("aaa/one");
    await setEditorText(editor(page), "first");
    await go("create=true&prefix=bbb/");
    await expect(page.getByLabel("Name", { exact: true })).toHaveValue("bbb/");
    await expect(editor(page)).not.toContainText("first");

    await page.reload();
    await go("create=true&prefix=aaa/");
    await expect(page.getByLabel("Name", { exact: true })).toHaveValue("aaa/one");
    await expect(editor(page)).toContainText("first");
    await go("key=motd&edit=true");
    await expect(page.getByText("This is your unsaved draft")).toBeVisible();
    await button(page, "Save").click();
    await expect(page.getByText("Saved motd")).toBeVisible();
    expect(text((await kv.get("motd")).value)).toBe("unsaved");
    await link(page, "Edit").click();
    await expect(button(page, "Save")).toBeVisible();
    await expect(page.getByText("This is your unsaved draft")).toBeHidden();
});
