import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { defineConfig } from "@playwright/test";

// The headless shell is Chromium without its windows and toolbars, which each test would otherwise start anew.
const chromium =
    process.env.CHROMIUM ??
    execFileSync("sh", ["-c", "command -v chromium-headless-shell || command -v chromium"], {
        encoding: "utf8",
    }).trim();

export default defineConfig({
    testDir: "test",
    outputDir: fileURLToPath(new URL("target/test-results", import.meta.url)),
    globalSetup: fileURLToPath(new URL("test/support/start-cluster.js", import.meta.url)),
    // The tests share one cluster, and some of them kill a node or change the access mode.
    workers: 1,
    forbidOnly: true,
    timeout: 120_000,
    expect: { timeout: 20_000 },
    reporter: "list",
    use: {
        viewport: { width: 1360, height: 860 },
        actionTimeout: 20_000,
        screenshot: "only-on-failure",
        launchOptions: {
            executablePath: chromium,
            // Names under .test stand for other sites. They resolve to loopback, and no other name resolves.
            args: [
                "--disable-gpu",
                "--disable-quic",
                "--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
            ],
        },
    },
});
