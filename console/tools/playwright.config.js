import { defineConfig } from "@playwright/test";
import tests from "../playwright.config.js";

// The tools use the tests' cluster, browser and fixtures.
export default defineConfig(tests, { testDir: ".", testMatch: ["screenshots.js", "measure.js"], timeout: 600_000 });
