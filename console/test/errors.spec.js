import { expect, test } from "./support/fixtures.js";

/** Requests that the node refuses, with the sentence for each. NS stands for the test's namespace. */
const REFUSALS = [
    ["access/login", { user: "nobody", password: "not a password" }, "The user name or the password is wrong."],
    ["access/create-token", { name: "admin", roles: ["reader"] }, /^The token "?admin"? already exists\.$/],
    ["config/get", { namespace: "NS", key: { group: "a", name: "b" } }, "The entry a/b does not exist."],
    ["access/change-role", { name: "NS" }, /^The role "?t-\w+"? does not exist\.$/],
    [
        "lease/revoke",
        { namespace: "NS", lease_id: "5" },
        "This lease does not exist. It may have expired, or been revoked.",
    ],
    ["lease/grant", { namespace: "NS", ttl_ms: "1" }, /^Store does not accept the ttl ms: 1\. It expects [^()]*\.$/],
    [
        "discovery/update-instance",
        { namespace: "NS", ref: { service: "shop", node: "a", id: "1" }, draining: true },
        "This instance is no longer registered.",
    ],
    [
        "config/publish",
        { namespace: "NS", drafts: [{ key: { group: "ref", name: "base.yaml" }, expected_version: "3" }] },
        "Nothing was changed, because ref/base.yaml has changed meanwhile.",
    ],
];

test("the node's errors become sentences", async ({ page, open, namespace }) => {
    await open("keys");
    await expect(page.getByRole("heading", { level: 1 })).toBeVisible();
    const refusal = async ([method, request]) => {
        const [{ call, token }, { sentence }] = await Promise.all(
            ["api", "errors"].map((name) => import(`/ui/core/${name}.js`)),
        );
        return call(method, JSON.parse(request), { token: method === "access/login" ? "" : token.value }).then(
            () => "accepted",
            sentence,
        );
    };
    for (const [method, request, expected] of REFUSALS) {
        const text = await page.evaluate(refusal, [method, JSON.stringify(request).replace("NS", namespace)]);
        expect.soft(text, method).toMatch(expected);
    }
});
