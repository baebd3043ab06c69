import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { call, cli, endpoint } from "./cluster.js";

/** Starts three nodes with access control enforced, and returns the function that destroys them. */
export default async function startCluster() {
    const directory = await mkdtemp(join(tmpdir(), "store-console-"));
    const nodes = Number(process.env.STORE_TEST_NODES ?? 3);
    // Below the ports of all other tests and of store-testing's embedded nodes, which may run at the same time.
    process.env.STORE_TEST_PORT ??= "6400";
    Object.assign(process.env, {
        STORE_LOCAL_DIR: join(directory, "cluster"),
        STORE_CONTEXTS_FILE: join(directory, "contexts"),
        STORE_ENDPOINTS: Array.from({ length: nodes }, (_, i) => endpoint(i + 1)).join(","),
        STORE_TOKEN: "",
        // The default of 5 s assumes an idle machine.
        STORE_TIMEOUT: "60s",
        // The warm-up takes more CPU time than the start, and these tests measure no latency.
        STORE_NODE_WARM_UP: "false",
    });
    const destroy = async () => {
        await cli("cluster", "destroy", "--yes");
        await rm(directory, { recursive: true });
    };
    try {
        await cli("cluster", "start", "--nodes", String(nodes), "--base-port", process.env.STORE_TEST_PORT);
        process.env.STORE_TOKEN = (
            await call("access/create-token", { name: "admin", roles: ["administrator"] })
        ).secret;
        // The shortest lifetime is a minute, which passes while other tests run.
        const expiring = await call("access/create-token", { name: "short-lived", roles: ["reader"], ttl_ms: "60000" });
        process.env.STORE_TEST_EXPIRING_TOKEN = expiring.secret;
        await call("access/set-access-mode", { mode: "ACCESS_MODE_ENFORCE" });
        // The first command after a build creates its class archive, which no test should have to wait for.
        await cli("whoami");
    } catch (failure) {
        await destroy().catch(console.error);
        throw failure;
    }
    return destroy;
}
