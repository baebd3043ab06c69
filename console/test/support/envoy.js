// Runs the Envoy that tests/install-peers installs.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { call } from "./cluster.js";

const ENVOY = join(process.env.STORE_PEERS ?? join(homedir(), ".cache/store-peers"), "envoy/bin/envoy");

/** Returns loopback addresses just above the cluster's ports. An outgoing connection could take an ephemeral port. */
export function proxyAddresses(count) {
    return Array.from({ length: count }, (_, i) => `127.0.0.1:${Number(process.env.STORE_TEST_PORT) + 50 + i}`);
}

/** Starts an Envoy with the administrator's token, and returns the function that stops it. `edit` changes its bootstrap. */
export async function startEnvoy(request, edit) {
    if (!existsSync(ENVOY)) throw new Error(`${ENVOY} is missing; run tests/install-peers envoy`);
    const bootstrap = JSON.parse((await call("xds/bootstrap", { type: "XDS_CLIENT_TYPE_ENVOY", ...request })).text);
    const [store] = bootstrap.dynamic_resources.ads_config.grpc_services;
    store.initial_metadata = [{ key: "authorization", value: `Bearer ${process.env.STORE_TOKEN}` }];
    edit(bootstrap);
    const options = ["--disable-hot-restart", "--concurrency", "1", "--log-level", "critical"];
    const envoy = spawn(ENVOY, ["--config-yaml", JSON.stringify(bootstrap), ...options], {
        stdio: ["ignore", "ignore", "inherit"],
    });
    const exited = once(envoy, "exit");
    const kill = () => envoy.kill("SIGKILL");
    process.once("exit", kill);
    return () => {
        kill();
        return exited;
    };
}
